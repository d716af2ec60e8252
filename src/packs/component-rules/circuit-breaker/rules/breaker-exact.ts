import { FreshBreakers } from "../steps/fresh-breakers.ts";
import type { PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { BREAKER_TRIGGERS, describeBreaker, type BreakerState, BREAKERS, BREAKER_RECORDS } from "../breaker-view.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { CallLimits } from "../steps/call-limits.ts";
import { ProtectedCalls } from "../steps/protected-calls.ts";
import { ClockRates } from "../../../../lab/checkers/views/clock-rates.ts";
import { SUSPENSIONS } from "../../../../lab/checkers/views/suspensions.ts";

/** Settings of a breaker; 0 if unknown. */
interface Limits {
  readonly failureThreshold: number;
  readonly successThreshold: number;
  readonly recoveryTimeoutMs: number;
  /** Opens at a run of failures; with a window the moment of opening is not judged. */
  readonly isConsecutive: boolean;
}

interface Count {
  readonly limits: Limits;
  failures: number;
  successes: number;
  /** The state that must come next, and why; `""` while it must stay. */
  due: "" | "open" | "closed";
  dueRecord: number;
}

/** One ms, for clocks that show whole ones. */
const ROUNDING_US = 1_000;

/**
 * Counts the results independently. A result counts if the breaker did not change its state between the call and the
 * result. The breaker's own generation number is ignored. The recovery timeout runs on its node's clock, at the rate
 * that the simulated world recorded.
 */
export const breakerExact = defineChecker("breaker-exact", {
  invariant: "I29",
  unexercised: "no breaker used",
  title: "Breakers change when they should",
  headline: "A breaker changed its state at the wrong moment",
  rule: "A breaker times out, opens, probes and closes exactly when its settings say so.",
  details: [
    "It sees every call and its true result.",
    "It ignores the result of a call that began before its last change of state.",
    "A program does not create a new breaker for each call.",
  ],
  needs: BREAKER_RECORDS,
  triggers: [...BREAKER_TRIGGERS, "state:clock", "state:process"],
  create: (context) => new BreakerExact(context),
});

class BreakerExact implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #suspensions;
  readonly #breakers;
  readonly #counts = new Map<string, Count>();
  readonly #rates = new ClockRates();
  readonly #fresh: FreshBreakers;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#suspensions = context.views.of(SUSPENSIONS);
    context.views.addStep(new CallLimits(context));
    context.views.addStep(new ProtectedCalls(context));
    this.#breakers = context.views.of(BREAKERS);
    this.#fresh = new FreshBreakers(context);
  }

  end(): void {
    this.#fresh.end();
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state" && record.kind !== "point") return;
    if (record.origin === "world") {
      if (record.kind === "state") this.#onWorld(record);
      return;
    }
    if (record.kind === "point") this.#fresh.on(record);
    const breaker = this.#breakers.of(record);
    const key = keyOf(breaker);
    if (record.kind === "point" && record.name === "breaker.config") this.#counts.set(key, newCount(record));
    const count = this.#counts.get(key);
    if (count === undefined) return;
    if (record.kind === "state") this.#onState(record, breaker, count);
    else if (this.#isDone(record, breaker, count)) this.#onPoint(record, breaker, count);
  }

  /** A life that ends owes nothing. */
  #onWorld(record: StateRecord): void {
    if (record.key === "clock") {
      this.#rates.change(record);
    } else if (record.value === "down") {
      for (const key of [...this.#counts.keys()]) if (key.startsWith(`${record.node}/`)) this.#counts.delete(key);
    }
  }

  /** True if the expected state was reached before this record. */
  #isDone(record: PointRecord, breaker: BreakerState, count: Count): boolean {
    if (count.due === "") return true;
    this.#violated(record, breaker, {
      what: `stayed ${breaker.state} though ${reasonOf(count)}`,
      expected: count.due,
      observed: breaker.state,
      related: [count.dueRecord],
    });
    return false;
  }

  #onPoint(record: PointRecord, breaker: BreakerState, count: Count): void {
    if (record.name === "breaker.refuse") this.#onRefusal(record, breaker, count);
    if (record.name !== "breaker.result") return;
    const call = breaker.calls.get(intOf(record.fields["id"]));
    this.#context.judged();
    if (call?.era !== breaker.era) return;
    const result = textOf(record.fields["result"]);
    if (result === "ignored") return;
    const isFailure = result !== "success";
    if (breaker.state === "closed") {
      count.failures = isFailure ? count.failures + 1 : 0;
      if (count.limits.isConsecutive && count.failures >= count.limits.failureThreshold) owe(count, "open", record);
    } else if (breaker.state === "half-open") {
      if (isFailure) owe(count, "open", record);
      else if (++count.successes >= count.limits.successThreshold) owe(count, "closed", record);
    }
  }

  #onRefusal(record: PointRecord, breaker: BreakerState, count: Count): void {
    const { recoveryTimeoutMs } = count.limits;
    this.#context.judged();
    const openFor = record.time - breaker.since;
    const isOver =
      breaker.state === "open" && openFor >= this.#longest(record.node, recoveryTimeoutMs, breaker.since) + ROUNDING_US;
    if (breaker.state !== "closed" && !isOver) return;
    const what =
      breaker.state === "closed"
        ? "refused a call while closed"
        : `refused a call ${formatSeconds(openFor)} after it opened`;
    const expected = breaker.state === "closed" ? "a call" : `a probe after ${recoveryTimeoutMs} ms`;
    this.#violated(record, breaker, { what, expected, observed: "a refusal", related: [breaker.record] });
  }

  #onState(record: StateRecord, breaker: BreakerState, count: Count): void {
    const { due, dueRecord } = count;
    const isManual = record.fields["isManual"] === true;
    const wrong = isManual || breaker.state === "" ? undefined : this.#wrongEdge(record, breaker, count);
    count.failures = 0;
    count.successes = 0;
    count.due = "";
    this.#context.judged();
    if (wrong === undefined) return;
    this.#violated(record, breaker, {
      what: `${breaker.state === record.value ? `became ${record.value} again` : `went from ${breaker.state} to ${record.value}`}: ${wrong}`,
      expected: due === "" ? breaker.state : due,
      observed: record.value,
      related: due === "" ? [breaker.record] : [dueRecord],
    });
  }

  #wrongEdge(record: StateRecord, breaker: BreakerState, count: Count): string | undefined {
    if (breaker.state === "open") {
      const { recoveryTimeoutMs } = count.limits;
      const openFor = record.time - breaker.since;
      if (openFor >= this.#shortest(record.node, recoveryTimeoutMs, breaker.since) - ROUNDING_US) return undefined;
      return `it was open for ${formatSeconds(openFor)} only`;
    }
    if (count.due === record.value) return undefined;
    if (breaker.state === "closed" && !count.limits.isConsecutive) return undefined;
    return count.due === "" ? counted(breaker, count) : reasonOf(count);
  }

  #longest(node: string, ms: number, since: number): number {
    const awake = Math.ceil((ms * 1_000 * 1_000_000) / (1_000_000 + this.#rates.slowest(node, since)));
    return awake + this.#suspensions.measure(node, since);
  }
  #shortest(node: string, ms: number, since: number): number {
    return Math.floor((ms * 1_000 * 1_000_000) / (1_000_000 + this.#rates.fastest(node, since)));
  }

  #violated(
    record: StateRecord | PointRecord,
    breaker: BreakerState,
    found: { what: string; expected: string; observed: string; related: readonly number[] },
  ): void {
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${describeBreaker(breaker)} ${found.what}, at ${formatSeconds(record.time)}`,
      expected: found.expected,
      observed: found.observed,
      related: found.related.filter((id) => id >= 0),
    });
  }
}

function newCount(record: PointRecord): Count {
  const { fields } = record;
  const limits: Limits = {
    failureThreshold: intOf(fields["failureThreshold"]),
    successThreshold: intOf(fields["successThreshold"]),
    recoveryTimeoutMs: intOf(fields["recoveryTimeoutMs"]),
    isConsecutive: textOf(fields["mode"]) === "consecutive",
  };
  return { limits, failures: 0, successes: 0, due: "", dueRecord: -1 };
}

function owe(count: Count, state: "open" | "closed", record: PointRecord): void {
  count.due = state;
  count.dueRecord = record.id;
}

function reasonOf({ due, failures, successes }: Count): string {
  if (due === "closed") return `${successes} probes in a row had succeeded`;
  return failures > 0 ? `${failures} calls in a row had failed` : "a probe had failed";
}

function counted({ state }: BreakerState, { failures, successes }: Count): string {
  return state === "closed"
    ? `${failures} calls in a row had failed`
    : `${successes} probes in a row had succeeded, none had failed`;
}

function keyOf({ node, name }: BreakerState): string {
  return `${node}/${name}`;
}
