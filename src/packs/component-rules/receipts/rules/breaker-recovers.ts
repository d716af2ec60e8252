import { NODES } from "../../../../lab/checkers/views/node-world.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { BREAKER_TRIGGERS, BREAKER_RECORDS, describeBreaker } from "../../circuit-breaker/breaker-view.ts";
import { ClockRates } from "../../../../lab/checkers/views/clock-rates.ts";
import type { Deadline } from "../../../../lab/checkers/views/deadlines.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { SUSPENSIONS } from "../../../../lab/checkers/views/suspensions.ts";
import { OFD_HEALTH_TRIGGERS, OfdHealth } from "../views/ofd-health.ts";
import { RECEIPT_RECORDS } from "../views/receipt-view.ts";

/** The breaker in front of the OFD, by its name. */
const NAME = "ofd";
/** Clocks that show whole ms, and what happens at one instant. */
const SLACK: Micros = 20_000;
/** Time without a call at the end of a run, after which the traffic has ended. */
const IDLE_MIN: Micros = 5_000_000;

/** One breaker of one life of a node. */
interface Watch {
  readonly node: string;
  readonly name: string;
  /** True if its dependency is an OFD, whose health is in the records. */
  readonly hasOfd: boolean;
  readonly deadline: Deadline;
  /** Integer ms of the node's clock. */
  readonly recoveryTimeoutMs: number;
  readonly callTimeoutMs: number;
  readonly callsMax: number;
  readonly successThreshold: number;
  state: string;
  since: Micros;
  /** From when on steady traffic must close it; `Infinity` while nothing asks that. */
  from: Micros;
  lastAttempt: Micros;
  lastAdmitted: Micros;
  record: number;
}

/**
 * Any other dependency counts as well while no call of it fails.
 *
 * The OFD is well for a node while it answers, no link between them is cut, and no fault disturbs bounds on time.
 * Traffic is steady while two attempts, including refused ones, are at most half a call's time limit apart. A pause, or
 * a call that says nothing about the OFD, restarts the wait. An open breaker gives refused callers a time to retry.
 * That time is at most its recovery timeout after it opened.
 */
export const breakerRecovers = defineChecker("breaker-recovers", {
  invariant: "I45",
  unexercised: "no breaker had to recover",
  title: "A breaker closes again",
  headline: "A breaker did not close after its service recovered",
  rule: "Once its dependency has recovered, a breaker with steady traffic closes within its recovery timeout plus the time of two calls.",
  takesBound: true,
  isAboutComponents: true,
  needs: BREAKER_RECORDS,
  triggers: [...BREAKER_TRIGGERS, ...OFD_HEALTH_TRIGGERS, "state:clock"],
  create: (context) => new BreakerRecovers(context),
});

class BreakerRecovers implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #suspensions;
  readonly #health: OfdHealth;
  /** Requested at once, so that it receives every record. */
  readonly #deadlines;
  readonly #rates = new ClockRates();
  readonly #nodes;
  /** By node and name. */
  readonly #watches = new Map<string, Watch>();
  readonly #unclosed = new Set<Watch>();

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#suspensions = context.views.of(SUSPENSIONS);
    this.#health = new OfdHealth(context);
    this.#nodes = context.views.of(NODES);
    this.#deadlines = context.views.timetable({ triggers: [...RECEIPT_RECORDS, ...BREAKER_RECORDS] });
  }

  on(record: TraceRecord): void {
    this.#health.on(record);
    if (record.kind === "state" && record.origin === "world") this.#onWorld(record);
    else if (record.kind === "state" && record.key.startsWith("breaker")) this.#onState(record);
    else if (record.kind === "point") this.#onPoint(record);
    for (const watch of this.#unclosed) {
      this.#update(watch, record.time);
      if (watch.state === "closed") this.#unclosed.delete(watch);
    }
  }

  /** Only calls can close a breaker, so a longer run would decide nothing about one that gets no more. */
  end(endTime: Micros): void {
    if (this.#context.isListed) return;
    for (const watch of this.#unclosed) {
      if (watch.deadline.due === Infinity || watch.hasOfd || endTime - watch.lastAttempt < IDLE_MIN) continue;
      watch.deadline.cancel();
      this.#context.unchecked(`whether ${describeBreaker(watch)} closes, because it got no further calls`);
    }
  }

  #onWorld(record: StateRecord): void {
    if (record.key === "clock") this.#rates.change(record);
    if (record.key !== "process" || record.value !== "down") return;
    for (const [key, watch] of this.#watches) if (watch.node === record.node) this.#forget(key);
  }

  #forget(key: string): void {
    const watch = this.#watches.get(key);
    if (watch === undefined) return;
    watch.deadline.cancel();
    this.#unclosed.delete(watch);
    this.#watches.delete(key);
  }

  #onState(record: StateRecord): void {
    const watch = this.#watches.get(`${record.node} ${record.key.slice("breaker>".length)}`);
    if (watch === undefined) return;
    this.#unclosed.add(watch);
    const wasAwaited = watch.from !== Infinity;
    if (record.value === "closed" && wasAwaited) this.#context.judged();
    // A breaker that leaves the half-open state starts a new wait; a probe is already under way.
    if (record.value !== "half-open") watch.from = Infinity;
    else watch.lastAdmitted = record.time;
    watch.state = record.value;
    watch.since = record.time;
    watch.record = record.id;
  }

  #onPoint(record: PointRecord): void {
    if (record.name === "breaker.config") this.#begin(record);
    const watch = this.#watches.get(`${record.node} ${textOf(record.fields["name"])}`);
    if (watch === undefined) return;
    if (record.name === "breaker.refuse" && watch.state === "half-open") this.#onRefusedProbe(watch, record);
    if (record.name === "breaker.refuse" && watch.state === "open") this.#onRefused(watch, record);
    if (record.name === "breaker.call") watch.lastAdmitted = record.time;
    if (record.name === "breaker.call" || record.name === "breaker.refuse") this.#onAttempt(watch, record.time);
    else if (textOf(record.fields["result"]) === "ignored" && watch.from !== Infinity) this.#await(watch, record.time);
  }

  #begin({ node, fields, time }: PointRecord): void {
    const name = textOf(fields["name"]);
    this.#forget(`${node} ${name}`);
    // The breaker of another library may have no time limit.
    if (intOf(fields["callTimeoutMs"]) <= 0) return;
    const watch: Watch = {
      node,
      name,
      hasOfd: name === NAME && this.#health.ofds.length > 0,
      deadline: this.#context.awaits(
        this.#deadlines.create((due) => this.#onDue(watch, due)),
        `the breaker of ${node} to close`,
      ),
      recoveryTimeoutMs: intOf(fields["recoveryTimeoutMs"]),
      callTimeoutMs: intOf(fields["callTimeoutMs"]),
      callsMax: intOf(fields["halfOpenCallsMax"]),
      successThreshold: intOf(fields["successThreshold"]),
      state: "",
      since: time,
      from: Infinity,
      lastAttempt: -Infinity,
      lastAdmitted: -Infinity,
      record: -1,
    };
    this.#watches.set(`${node} ${name}`, watch);
  }

  #update(watch: Watch, now: Micros): void {
    const isWell = watch.hasOfd
      ? this.#health.isWellFor(watch.node)
      : this.#nodes.runningSince(watch.node) !== Infinity;
    const isOwed = watch.state !== "" && watch.state !== "closed" && isWell;
    if (!isOwed) {
      watch.from = Infinity;
      watch.deadline.cancel();
    } else if (watch.from === Infinity) {
      const over = watch.state === "open" ? watch.since + this.#longest(watch, watch.recoveryTimeoutMs) : now;
      this.#await(watch, Math.max(now, over));
    }
  }

  #await(watch: Watch, from: Micros): void {
    watch.from = from;
    // Steady traffic may leave half a time limit before each probe. The OFD answers so soon that two calls have room for it.
    const calls = watch.hasOfd ? Math.max(2, watch.successThreshold) : Math.ceil(1.5 * watch.successThreshold);
    watch.deadline.arm(from + this.#context.bound(calls * this.#longest(watch, watch.callTimeoutMs)) + SLACK);
  }

  #onAttempt(watch: Watch, now: Micros): void {
    if (now >= watch.from && !this.#isSteady(watch, now)) this.#await(watch, now);
    watch.lastAttempt = now;
  }

  #isSteady(watch: Watch, now: Micros): boolean {
    const limit = this.#longest(watch, watch.callTimeoutMs) - this.#suspensions.measure(watch.node, watch.since);
    return now - Math.max(watch.from, watch.lastAttempt) <= limit / 2;
  }

  #onDue(watch: Watch, due: Micros): void {
    // Without traffic it waits for the next attempt.
    if (!this.#isSteady(watch, due)) return;
    this.#context.judged();
    this.#context.violated({
      record: watch.record,
      time: due,
      nodes: [watch.node],
      message: `${describeBreaker(watch)} is still ${watch.state} at ${formatSeconds(due)}, though it was called steadily and ${watch.hasOfd ? "the OFD well" : "no call failed"} since ${formatSeconds(watch.from)}`,
      expected: "closed",
      observed: `${watch.state} since ${formatSeconds(watch.since)}`,
    });
  }

  #onRefused(watch: Watch, record: PointRecord): void {
    const retryAfterMs = Number(record.fields["retryAfterMs"] ?? 0);
    const end = watch.since + this.#longest(watch, watch.recoveryTimeoutMs);
    const retryAfter = (1_000 * retryAfterMs * 1_000_000) / (1_000_000 + this.#rates.fastest(watch.node, watch.since));
    if (retryAfterMs === 0 || record.time + retryAfter <= end + SLACK) return;
    this.#context.judged();
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [watch.node],
      message: `${describeBreaker(watch)}, open since ${formatSeconds(watch.since)}, refused a call at ${formatSeconds(record.time)} for ${retryAfterMs} ms more, though its recovery timeout ends at ${formatSeconds(end)}`,
      expected: `a probe from ${formatSeconds(end)} on`,
      observed: `a refusal for ${retryAfterMs} ms`,
      related: [watch.record],
    });
  }

  #onRefusedProbe(watch: Watch, record: PointRecord): void {
    this.#context.judged();
    const closedFor = record.time - watch.lastAdmitted;
    const limit = watch.callsMax * this.#longest(watch, watch.callTimeoutMs) + SLACK;
    if (closedFor <= limit) return;
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [watch.node],
      message: `${describeBreaker(watch)}, half-open, refused a call at ${formatSeconds(record.time)}, ${formatSeconds(closedFor)} after it last let one through`,
      expected: `a probe within ${formatSeconds(limit)}`,
      observed: "a refusal",
      related: [watch.record],
    });
  }

  /** The longest true time that so many ms of its node's clock may have taken. */
  #longest({ node, since }: Watch, ms: number): Micros {
    const awake = Math.ceil((ms * 1_000 * 1_000_000) / (1_000_000 + this.#rates.slowest(node, since)));
    return awake + this.#suspensions.measure(node, since);
  }
}
