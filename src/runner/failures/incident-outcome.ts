// How a service fared in one timing of an incident. Plain data.
import type { Micros } from "../../trace/record.ts";
import type { Metrics } from "../../results/metrics.ts";
import type { WorkCount } from "../../results/work-counts.ts";
import type { OutageChart } from "../../report/suite/suite-model.ts";
import type { StormFacts } from "../../results/storms.ts";

/** One call that a row has broken in one way. */
export interface BrokenCall {
  /** Equal in all runs of the same code. */
  readonly id: string;
  /** Its pattern: `shop -> erp POST /vouchers`. */
  readonly call: string;
  /** The lines of the project that have made it, from the innermost. */
  readonly lines: readonly string[];
  /** Continues the name of the call: `loses its answer`. */
  readonly way: string;
}

export interface CallBreaks {
  readonly done: readonly BrokenCall[];
  /** The sites whose call did not come again in time. */
  readonly missed: readonly string[];
  /** If several runs have made them: those of the run that the row shows. */
  readonly shown?: readonly BrokenCall[];
  /** Present if a further run must break the other sites: the keys of the sites that it leaves out. */
  readonly finished?: readonly string[];
}

export interface IncidentCost {
  /** Of a storm, which has no other cost. */
  readonly storm?: StormFacts;
  /** Of a member's fault: whether another node has reacted to it. */
  readonly hasReaction?: boolean;
  /** Of a row that breaks single calls. */
  readonly breaks?: CallBreaks;
  /** The attempts of `http` clients until the service was back to normal, and those that failed. Absent without such clients. */
  readonly requests?: number;
  readonly failed?: number;
  /** From the end of the faults until the last work was back. Absent if it was not, and for a service without regular work. */
  readonly normalAfter?: Micros;
  /** If it was not back: the time for which the run waited. */
  readonly abnormalFor?: Micros;
  /** And what was not back, as clauses. */
  readonly abnormal?: readonly string[];
  /** Absent in a search of an earlier version. */
  readonly metrics?: Metrics;
}

/** From the verdict that says least to the one that says most. */
export const INCIDENT_VERDICTS = ["not-tried", "not-exercised", "passed", "inconclusive", "warned", "failed"] as const;
export type IncidentVerdict = (typeof INCIDENT_VERDICTS)[number];

export interface IncidentOutcome extends IncidentCost {
  readonly verdict: IncidentVerdict;
  /** Absent for a pass. */
  readonly reason?: string;
  /** For a failure or a warning: the usual remedy, and the way to leave the incident out. */
  readonly advice?: readonly string[];
  readonly seed: string;
  /** In a search, whose `seed` stands for several runs: the number of the timing. */
  readonly timing?: number;
  /** True if the run had failed before its fault began. It then says nothing about the incident. */
  readonly isEarlyFailure?: true;
  /** In a search: true if all its failures are known. */
  readonly isKnown?: true;
  readonly chart?: OutageChart;
  /** What is behind `lost` and `repeated`, where they are not 0. Absent unless the run was one of a service. */
  readonly workCounts?: readonly WorkCount[] | undefined;
}

export function compareVerdicts(a: IncidentVerdict, b: IncidentVerdict): number {
  return INCIDENT_VERDICTS.indexOf(a) - INCIDENT_VERDICTS.indexOf(b);
}
