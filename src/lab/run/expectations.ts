import type { Micros, RecordId, TraceRecord } from "../../trace/record.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { formatSeconds, parseDuration } from "../../text/units.ts";
import type { ExpectSpec } from "../scenario/model.ts";
import { parseMoment } from "../scenario/targets.ts";
import { ExpectJudge, windowText, type JudgedExpect } from "./state-expectations.ts";
import type { TargetNames } from "./expect-targets.ts";
import { formatMeasurement, METRIC_UNITS, type Metrics } from "../../results/metrics.ts";
import { plural } from "../../text/words.ts";

/** Counts the requests that were due in a span, and that clients did not send because they waited in vain. */
type CountSkipped = (span: { readonly from: Micros; readonly to: Micros }) => number;

export interface Measured {
  readonly metrics: Metrics;
  /** True if a fault has acted. */
  readonly hasFaults: boolean;
  /** Absent in a run that can have no fault. */
  readonly countSkipped?: CountSkipped | undefined;
}

/** Every expectation of a scenario, each with the judge of its sort. */
export class Expectations {
  readonly listeners: readonly TraceListener[];
  readonly #specs: readonly ExpectSpec[];
  readonly #ofStates: ExpectJudge;
  /** In the order of the expectations; `undefined` for one of another sort. */
  readonly #ofSuccess: readonly (SuccessJudge | undefined)[];

  constructor(expects: readonly ExpectSpec[], nodes: TargetNames, programKeys?: readonly string[]) {
    this.#specs = expects;
    this.#ofStates = new ExpectJudge(
      expects.filter((spec) => spec.state !== undefined),
      nodes,
      programKeys,
    );
    this.#ofSuccess = expects.map((spec) => (spec.succeed !== undefined ? new SuccessJudge(spec) : undefined));
    this.listeners = [this.#ofStates, ...this.#ofSuccess.filter((judge) => judge !== undefined)];
  }

  /** One outcome an expectation, in their order. Call it once, at the end of the run. */
  finish(endTime: Micros, measured: Measured = { metrics: {}, hasFaults: false }): JudgedExpect[] {
    const ofStates = this.#ofStates.finish(endTime);
    return this.#specs.map((spec, i) =>
      spec.metric === undefined
        ? (this.#ofSuccess[i]?.finish(endTime, measured.countSkipped) ?? (ofStates.shift() as JudgedExpect))
        : judgeLimit({ name: spec.metric, max: spec.max ?? 0 }, measured, endTime),
    );
  }
}

function judgeLimit(
  { name, max }: { readonly name: string; readonly max: number | string },
  { metrics, hasFaults }: Measured,
  at: Micros,
): JudgedExpect {
  const text = `${name} is at most ${max}`;
  const undecided = (reason: string): JudgedExpect => ({
    undecided: true,
    outcome: { text, held: false, undecided: true, at, reason },
  });
  const holds = (measured: string): JudgedExpect => ({ undecided: false, outcome: { text, held: true, at, measured } });
  const measurement = metrics[name];
  // A search and a sweep also run the scenario without faults.
  if (measurement === undefined && !hasFaults) return holds("no fault acted");
  if (measurement?.isIdle === true) return holds("there was none");
  if (measurement === undefined && !(name in METRIC_UNITS))
    return undecided(
      `${name} was not measured, because the run has no events of the component or rule that measures it.`,
    );
  if (measurement === undefined)
    return undecided(
      ["lost", "repeated", "delay", "extra-delay"].includes(name)
        ? `${name} was not counted. It needs distinctive ids, or the check ${name === "repeated" ? "at-most-once" : "leads-to"}.`
        : `${name} was not measured. unserved and wait need a workload, downtime a workload or regular work, and recovery also a fault that ends.`,
    );
  const measured = `it was ${formatMeasurement(measurement)}${measurement.of === undefined ? "" : `, for ${measurement.of}`}`;
  const held = measurement.value <= (typeof max === "number" ? max : (parseDuration(max) ?? 0));
  if (held && measurement.isOpen === true)
    return undecided(`The outage had not ended when the run did; ${measured}. Let the run last longer.`);
  return {
    undecided: false,
    outcome: { text, held, at, measured, ...(!held && { reason: `I${measured.slice(1)}.`, exceeded: name }) },
  };
}

/** Judges how many of the operations that clients begin in a window end ok. */
class SuccessJudge implements TraceListener {
  readonly triggers = ["fault", "invoke", "complete"];
  readonly #spec: ExpectSpec;
  #from: Micros = -1;
  #until: Micros = -1;
  #begun = 0;
  #ok = 0;
  readonly #open = new Set<RecordId>();

  constructor(spec: ExpectSpec) {
    this.#spec = spec;
    if (spec.after !== undefined) return;
    this.#from = 0;
    this.#until = spec.by ?? Infinity;
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") {
      const moment = this.#spec.after === undefined ? undefined : parseMoment(this.#spec.after);
      if (this.#from >= 0 || moment?.fault !== record.fault || moment.phase !== record.phase) return;
      this.#from = record.time;
      this.#until = record.time + (this.#spec.within ?? Infinity);
    } else if (record.kind === "invoke") {
      if (this.#from < 0 || record.time > this.#until) return;
      this.#begun++;
      this.#open.add(record.id);
    } else if (record.kind === "complete" && this.#open.delete(record.invoke) && record.outcome === "ok") {
      this.#ok++;
    }
  }

  /** Call it once, at the end of the run. */
  finish(endTime: Micros, countSkipped: CountSkipped | undefined): JudgedExpect {
    const wanted = this.#spec.succeed ?? 0;
    const text = `${String(wanted / 10_000)}% of the operations begun${windowText(this.#spec)} succeed`;
    if (this.#from < 0 || this.#begun === 0) {
      const reason = this.#from < 0 ? `${this.#spec.after ?? ""} never came.` : "No operation began in the window.";
      return { undecided: true, outcome: { text, held: false, undecided: true, at: endTime, reason } };
    }
    if (this.#until === Infinity) this.#until = endTime;
    const at = Math.min(this.#until, endTime);
    // A client that hangs begins few operations, so an outage would hardly lower their share of successes.
    const skipped = countSkipped?.({ from: this.#from, to: at }) ?? 0;
    // In integers: of 3 operations 2 are not two thirds of a million.
    const held = this.#ok * 1_000_000 >= (this.#begun + skipped) * wanted;
    const isCut = endTime < this.#until;
    const waiting = skipped === 0 ? "" : `, and waiting clients skipped ${plural(skipped, "more operation")}`;
    const measured = `${String(this.#ok)} of ${String(this.#begun)} did${waiting}`;
    if (isCut) {
      const reason = `The run ended at ${formatSeconds(endTime)}, before the end of the expectation's time window.`;
      return { undecided: true, outcome: { text, held: false, undecided: true, at, measured, reason } };
    }
    return { undecided: false, outcome: { text, held, at, measured, ...(held ? {} : { reason: `${measured}.` }) } };
  }
}
