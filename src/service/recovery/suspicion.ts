// What the steps of an inquiry share: the judged run, its times and its controls.
import type { Micros } from "../../trace/record.ts";
import type { Violation } from "../../results/verdict.ts";
import { findLastSuccess, type WorkState } from "../regular/normal.ts";
import type { RegularWork } from "../regular/regular-work.ts";
import type { SuccessLog } from "../regular/success-log.ts";
import type { Span } from "../regular/tally.ts";
import type { OtherRuns, ProbeResult } from "../../lab/checkers/other-runs.ts";
import type { Circumstances } from "./circumstances.ts";
import { measureWork, type Observation } from "./probes.ts";
import { GAPS, TIMES } from "../times.ts";
import type { OutageMeter } from "../outages/meter.ts";
import { findGapMax, measureSharedControl } from "./control.ts";

/** The two ways in which work may stay abnormal. Each has a rule. */
export type Symptom = "stopped" | "doubled";

export type Conclusion =
  /** `isSymptom`: what an outage has left behind, as at a balancer, may be its cause. */
  | { readonly type: "failure"; readonly violation: Violation; readonly isSymptom?: true }
  | { readonly type: "warning"; readonly message: string }
  | { readonly type: "unchecked"; readonly reason: string; readonly work?: RegularWork | undefined };

export class Suspicion {
  readonly runs: OtherRuns;
  readonly log: SuccessLog;
  readonly endTime: Micros;
  /** The regular work of the baseline. */
  readonly all: readonly RegularWork[];
  readonly circumstances: Circumstances;
  /** The names of the rules that take part. */
  readonly rules: Partial<Record<Symptom, string>>;
  /** What the long run has shown since, by the id of the work. */
  laterStates: Readonly<Record<string, WorkState>> = {};
  /** True if {@link laterStates} will only be known after the verdicts. */
  isPending = false;
  readonly meter: OutageMeter;

  constructor(parts: Pick<Suspicion, "runs" | "log" | "endTime" | "all" | "circumstances" | "rules" | "meter">) {
    this.meter = parts.meter;
    this.runs = parts.runs;
    this.rules = parts.rules;
    this.log = parts.log;
    this.endTime = parts.endTime;
    this.all = parts.all;
    this.circumstances = parts.circumstances;
  }

  /** The limit that the scenario states for an outage. */
  get bound(): Micros | undefined {
    return this.log.run.bounds[this.rules.stopped ?? ""]?.bound;
  }

  noteLater({ states, history }: Observation): void {
    this.laterStates = { ...this.laterStates, ...states };
    if (history !== undefined) this.meter.later.work = history;
  }

  /** See {@link OtherRuns.confirmedRules}. */
  isConfirmed(symptom: Symptom): boolean {
    return this.runs.confirmedRules.includes(this.rules[symptom] ?? "");
  }

  /** The time from the end of the faults to a success, without the part in which no client asked for the work. */
  measureOutage(work: RegularWork, success: Micros): Micros {
    const healedAt = this.circumstances.findHealedAt(work);
    const loadEnd = Math.max(healedAt, this.log.load?.to ?? 0);
    const idle = work.needsLoad && success > this.endTime ? this.endTime - loadEnd : 0;
    return Math.max(0, success - healedAt - idle);
  }

  isLate(work: RegularWork, success: Micros | undefined): boolean {
    return success !== undefined && this.measureOutage(work, success) > this.#findOutageMax(work);
  }

  #findOutageMax({ gapMax }: RegularWork): Micros {
    return this.bound === undefined ? TIMES.outage + GAPS * gapMax : Math.max(this.bound, 2 * gapMax);
  }

  /** The end of the first, short continuation. By then, correct work is nearly always back. */
  findGlanceEnd(suspects: readonly RegularWork[]): Micros {
    return Math.max(this.endTime, ...suspects.map((work) => this.#findExpiry(work))) + findGlanceLength(suspects);
  }

  /**
   * A run that goes on for long after its faults, as that of an incident does, already contains the short continuation.
   *
   * @returns that last part of the run, if this work was due and silent throughout it.
   */
  findOwnGlance(suspects: readonly RegularWork[]): Span | undefined {
    const { log, endTime } = this;
    const loadEnd = suspects.some(({ needsLoad }) => needsLoad) ? (log.load?.to ?? endTime) : endTime;
    const from = loadEnd - findGlanceLength(suspects);
    const isSilent = suspects.every((work) => Math.max(this.#findExpiry(work), findLastSuccess(work, log)) <= from);
    return isSilent ? { from, to: endTime } : undefined;
  }

  /** The time at which the back-off of clients and the leases from before the fault have run out. */
  #findExpiry(work: RegularWork): Micros {
    const { circumstances } = this;
    const lease = Math.min(TIMES.outage, circumstances.leaseMax);
    return circumstances.findHealedAt(work) + circumstances.findBackoff(work) + lease;
  }

  /** @param period  {@link OtherRuns.probeSharedControl} */
  probeSharedControl(period = findGapMax(this.all)): Promise<ProbeResult<RegularWork[]>> {
    return this.runs.probeSharedControl(measureSharedControl(this.all), period);
  }

  peekSharedControl(): RegularWork[] | undefined {
    return this.runs.peekSharedControl(measureSharedControl(this.all), findGapMax(this.all));
  }

  probeControl(): Promise<ProbeResult<RegularWork[]>> {
    const { lead, length } = TIMES.control;
    return this.runs.probeControl(
      measureWork({ from: this.endTime, lead, length: length + GAPS * findGapMax(this.all) }),
    );
  }
}

function findGlanceLength(suspects: readonly RegularWork[]): Micros {
  return TIMES.patience + GAPS * findGapMax(suspects);
}
