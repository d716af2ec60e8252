import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { clockOf, givenStamp, nameStamp, remoteMs, needsHlc, type GivenStamp, HLC, HLC_RECORDS } from "../hlc-view.ts";
import { ExactStamps } from "../steps/exact-stamps.ts";

/** Additional drift after a restart: the durable bound lies this far ahead of physical time. */
const SLACK_MS = 3_000;
/** Two readings of one clock, each rounded down, beside a drift that is too. */
const ROUNDING_MS = 2;
const COUNTER_MAX = 0xffff;

/** Recorded facts about one wall clock since `at`. */
interface Wall {
  readonly at: Micros;
  readonly offsetUs: number;
  readonly ppm: number;
  readonly isFrozen: boolean;
}

interface Node {
  wall: Wall;
  readonly clocks: Map<string, Clock>;
}

interface Clock {
  /** Its last stamp in this life; `undefined` before the first. */
  last: GivenStamp | undefined;
  maxOffsetMs: number;
  /** The most by which a stamp that it accepted was ahead of all wall readings in its past. */
  acceptedLeadMs: number;
}

/**
 * The readings that stamps claim to rest on are held against the world's clocks; a rejected stamp may move nothing, which the
 * next stamp of the node would show: it must follow from the last one, the wall and what was received.
 */
export const hlcDrift = defineChecker("hlc-drift", {
  invariant: "I32",
  unexercised: "no hlc used",
  title: "Stamps stay near physical time",
  headline: "A hybrid clock accepted or refused the wrong offset",
  rule: "A timestamp stays close to the wall clock.",
  details: [
    "It is never behind its node's wall clock, and at most 3 s ahead of the latest wall clock time among the events that led to it.",
    "A restart may add 1 ms, and the lead of a timestamp that the node had accepted.",
    "A node rejects a received timestamp only if it is too far ahead.",
  ],
  needs: HLC_RECORDS,
  triggers: ["point:hlc", "point:hlc.*", "state:clock", "state:process"],
  premises: needsHlc,
  create: (context) => new HlcDrift(context),
});

class HlcDrift implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #hlc;
  readonly #nodes = new Map<string, Node>();
  /** Wall time of a correct clock at the start of the run, ms, as the first reading shows it. */
  #epochMs: number | undefined;
  #slackMs = SLACK_MS;

  constructor(context: CheckerContext) {
    this.#context = context;
    context.views.addStep(new ExactStamps(context));
    this.#hlc = context.views.of(HLC);
  }

  on(record: TraceRecord): void {
    if (record.kind === "state" && record.origin === "world") this.#onWorld(record);
    else if (record.kind !== "point") return;
    else if (record.name === "hlc") this.#onStamp(record);
    else if (record.name === "hlc.reject") this.#onReject(record);
    else if (record.name === "hlc.open")
      Object.assign(this.#clock(record), { last: undefined, maxOffsetMs: intOf(record.fields["maxOffsetMs"]) });
  }

  #onWorld(record: StateRecord): void {
    const node = this.#node(record.node);
    if (record.key === "clock") {
      const { fields } = record;
      node.wall = {
        at: record.time,
        offsetUs: Number(fields["offsetUs"] ?? 0),
        ppm: Number(fields["ppm"] ?? 0) + Number(fields["smearPpm"] ?? 0),
        isFrozen: fields["frozen"] === true,
      };
    } else if (record.value === "down") {
      const clocks = [...node.clocks.values()];
      for (const clock of clocks) clock.last = undefined;
      const leadMs = clocks.reduce((most, { acceptedLeadMs }) => Math.max(most, acceptedLeadMs), 0);
      // A bound also keeps its distance from received stamps, and the next life must start 1 ms above it.
      this.#slackMs = Math.max(this.#slackMs, SLACK_MS + leadMs) + 1;
    }
  }

  #onStamp(record: PointRecord): void {
    const clock = this.#clock(record);
    const given = givenStamp(record);
    const wallMs = intOf(record.fields["wallMs"]);
    this.#context.judged();
    const pastMs = this.#hlc.before(record.node).wallMs;
    // A clock that has refused a jump of its wall clock goes by an estimate.
    const isRefused = record.fields["isWallRefused"] === true;
    const trueMs = isRefused ? wallMs : this.#wallOf(this.#node(record.node).wall, record.time, wallMs);
    const aheadMs = remoteMs(record) - intOf(record.fields["referenceMs"]);
    if (given.ms > pastMs + this.#slackMs) {
      this.#violated(record, {
        what: `issued the stamp ${nameStamp(given)}, ${given.ms - pastMs} ms past the largest wall reading in its causal past`,
        expected: `at most ${pastMs + this.#slackMs}`,
        observed: String(given.ms),
      });
    } else if (Math.abs(trueMs - wallMs) > ROUNDING_MS) {
      this.#violated(record, {
        what: `stamped by a wall reading of ${wallMs} while its wall clock showed ${trueMs}`,
        expected: String(trueMs),
        observed: String(wallMs),
      });
    } else if (given.ms < wallMs) {
      this.#violated(record, {
        what: `issued the stamp ${nameStamp(given)} while its wall clock showed ${wallMs}`,
        expected: `at least ${wallMs}`,
        observed: String(given.ms),
      });
    } else if (clock.maxOffsetMs >= 0 && aheadMs > clock.maxOffsetMs) {
      this.#violated(record, {
        what: `took the stamp ${textOf(record.fields["remote"])}, which is ${aheadMs} ms ahead`,
        expected: `a rejection beyond ${clock.maxOffsetMs} ms`,
        observed: nameStamp(given),
      });
    } else this.#judgeSource(record, clock, given);
    clock.last = given;
    clock.acceptedLeadMs = Math.max(clock.acceptedLeadMs, remoteMs(record) - pastMs);
  }

  /** Nothing but the last stamp, the wall and a received stamp may have led to this one. */
  #judgeSource(record: PointRecord, clock: Clock, given: GivenStamp): void {
    const { last } = clock;
    if (last === undefined) return;
    const sources = Math.max(last.ms, intOf(record.fields["wallMs"]), remoteMs(record));
    // A full counter carries: its own, or that of the stamp received.
    const isCarry = given.ms === sources + 1 && given.counter === 0 && this.#isFull(record, last, sources);
    if (given.ms <= sources || isCarry) return;
    this.#violated(record, {
      what: `issued the stamp ${nameStamp(given)}, which follows from nothing: last ${nameStamp(last)}, wall ${intOf(record.fields["wallMs"])}`,
      expected: `at most ${sources}`,
      observed: String(given.ms),
    });
  }

  #isFull(record: PointRecord, last: GivenStamp, ms: number): boolean {
    const isOwn = last.ms === ms && last.counter === COUNTER_MAX;
    return isOwn || (remoteMs(record) === ms && textOf(record.fields["remote"]).slice(12, 16) === "ffff");
  }

  #onReject(record: PointRecord): void {
    const { last, maxOffsetMs } = this.#clock(record);
    const { wall } = this.#node(record.node);
    if (last === undefined || record.fields["isWallRefused"] === true) return;
    const { fields } = record;
    this.#context.judged();
    const aheadMs = remoteMs(record) - this.#wallOf(wall, record.time, last.ms);
    if (aheadMs <= maxOffsetMs - ROUNDING_MS) {
      const where = aheadMs < 0 ? `${-aheadMs} ms behind` : `${aheadMs} ms ahead of`;
      this.#violated(record, {
        what: `rejected the stamp ${textOf(fields["remote"])}, which is ${where} its wall clock`,
        expected: `a rejection only beyond ${maxOffsetMs} ms ahead`,
        observed: "a valid stamp refused",
      });
      return;
    }
    if (intOf(fields["ms"]) === last.ms && intOf(fields["counter"]) === last.counter) return;
    const now = { ms: intOf(fields["ms"]), counter: intOf(fields["counter"]) };
    this.#violated(record, {
      what: `rejected the stamp ${textOf(fields["remote"])}, and its clock moved from ${nameStamp(last)} to ${nameStamp(now)}`,
      expected: nameStamp(last),
      observed: nameStamp(now),
    });
  }

  /** Reading of the wall clock. The first reading of a run fixes its start in calendar time. */
  #wallOf(wall: Wall, time: Micros, claimedMs: number): number {
    const since = time - wall.at;
    const errorUs = wall.isFrozen ? wall.offsetUs - since : wall.offsetUs + Math.floor((since / 1_000_000) * wall.ppm);
    const shownMs = Math.floor((time + errorUs) / 1_000);
    this.#epochMs ??= claimedMs - shownMs;
    return this.#epochMs + shownMs;
  }

  #violated(record: PointRecord, found: { what: string; expected: string; observed: string }): void {
    const { last } = this.#clock(record);
    this.#context.violated({
      record: record.id,
      time: record.time,
      nodes: [record.node],
      message: `${record.node} ${found.what}, at ${formatSeconds(record.time)}`,
      expected: found.expected,
      observed: found.observed,
      ...(last === undefined ? {} : { related: [last.record] }),
    });
  }

  #node(id: string): Node {
    const node = this.#nodes.get(id) ?? { wall: { at: 0, offsetUs: 0, ppm: 0, isFrozen: false }, clocks: new Map() };
    this.#nodes.set(id, node);
    return node;
  }

  #clock(record: PointRecord): Clock {
    const { clocks } = this.#node(record.node);
    const name = clockOf(record);
    const clock = clocks.get(name) ?? { last: undefined, maxOffsetMs: -1, acceptedLeadMs: 0 };
    clocks.set(name, clock);
    return clock;
  }
}
