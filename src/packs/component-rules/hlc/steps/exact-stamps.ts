import { declaresComponent } from "../../../../lab/checkers/facts.ts";
import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { ClockRates } from "../../../../lab/checkers/views/clock-rates.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import { reportStep } from "../../../../lab/checkers/wrong-step.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../../trace/record.ts";
import { clockOf, type GivenStamp, givenStamp, nameStamp, remoteMs } from "../hlc-view.ts";

const ROUNDING_MS = 3;

/** One life of a clock. */
interface Clock {
  last: GivenStamp | undefined;
  /** The reading of its wall clock that was furthest ahead. */
  wallMs: number;
  readAt: Micros;
  hasJumped: boolean;
}

/** The counter begins again with each millisecond, so that it never runs full. A wall clock that was set back makes no peer look too far ahead. */
export class ExactStamps implements TraceListener {
  readonly triggers = ["point:hlc", "point:hlc.*", "state:process", "state:clock"];
  readonly #context: CheckerContext;
  readonly #rates = new ClockRates();
  /** By node and name, for the nodes whose clocks are this package's. */
  readonly #clocks: Map<string, Map<string, Clock>>;

  constructor(context: CheckerContext) {
    this.#context = context;
    const nodes = context.run.nodes.filter((node) => declaresComponent(node, "hlc"));
    this.#clocks = new Map(nodes.map(({ id }) => [id, new Map<string, Clock>()]));
  }

  on(record: TraceRecord): void {
    if (record.kind === "point") this.#onPoint(record);
    else if (record.kind === "state" && record.key === "clock") this.#rates.change(record);
    else if (record.kind === "state" && record.value === "down") this.#clocks.get(record.node)?.clear();
  }

  #onPoint(record: PointRecord): void {
    const { node, name, fields } = record;
    if ("isDurable" in fields && !this.#clocks.has(node)) this.#clocks.set(node, new Map());
    const clocks = this.#clocks.get(node);
    if (clocks === undefined) return;
    const isNew = name === "hlc.trust" || fields["isDurable"] === false;
    const clock = (isNew ? undefined : clocks.get(clockOf(record))) ?? newClock();
    clocks.set(clockOf(record), clock);
    if (name === "hlc") this.#onStamp(clock, record);
    else if (name === "hlc.jump") clock.hasJumped = true;
    else if (name === "hlc.reject" && clock.hasJumped) this.#onReject(clock, record);
  }

  #onStamp(clock: Clock, record: PointRecord): void {
    const { last } = clock;
    const stamp = givenStamp(record);
    const wallMs = intOf(record.fields["wallMs"]);
    clock.last = stamp;
    if (wallMs >= this.#unsteppedMs(clock, record)) {
      clock.wallMs = wallMs;
      clock.readAt = record.time;
    }
    if (last === undefined || stamp.counter === 0 || stamp.ms === last.ms || stamp.ms === remoteMs(record)) return;
    reportStep(this.#context, record, {
      did: `issued the stamp ${nameStamp(stamp)}`,
      although: "no earlier stamp had that millisecond",
      expected: "the counter 0",
    });
  }

  #onReject(clock: Clock, record: PointRecord): void {
    const maxOffsetMs = intOf(record.fields["maxOffsetMs"]);
    const aheadMs = remoteMs(record) - this.#unsteppedMs(clock, record);
    // A step back by a tenth of the offset is taken for a correction.
    if (aheadMs > 0.9 * maxOffsetMs - ROUNDING_MS) return;
    reportStep(this.#context, record, {
      did: `rejected the stamp ${textOf(record.fields["remote"])}`,
      although: "it is too far ahead only of a wall clock that was set back",
      expected: `a rejection only beyond ${maxOffsetMs} ms`,
    });
  }

  /** The least that its wall clock would show without any step back. */
  #unsteppedMs({ wallMs, readAt }: Clock, { node, time }: PointRecord): number {
    return wallMs + ((time - readAt) / 1_000) * (1 + this.#rates.slowest(node, readAt) / 1_000_000);
  }
}

function newClock(): Clock {
  return { last: undefined, wallMs: -Infinity, readAt: 0, hasJumped: false };
}
