// How a service fared in one incident: a row of the search's table. Plain data.
import type { Micros } from "../../trace/record.ts";
import type { Metrics } from "../../trace/metrics.ts";

export interface IncidentCost {
  /** The attempts of `http` clients until the service was back to normal, and those that failed. Absent without such clients. */
  readonly requests?: number;
  readonly failed?: number;
  /** From the end of the faults until the last work was back. Absent if it was not, and for a service without regular work. */
  readonly normalAfter?: Micros;
  /** If it was not back: the time for which the run waited. */
  readonly abnormalFor?: Micros;
  /** Absent in a search of an earlier version. */
  readonly metrics?: Metrics;
}

/** From the verdict that says least to the one that says most. */
export const INCIDENT_VERDICTS = ["not-tried", "passed", "inconclusive", "warned", "failed"] as const;
export type IncidentVerdict = (typeof INCIDENT_VERDICTS)[number];

export interface IncidentOutcome extends IncidentCost {
  readonly verdict: IncidentVerdict;
  /** Absent for a pass. */
  readonly reason?: string;
  readonly seed: string;
}

export function compareVerdicts(a: IncidentVerdict, b: IncidentVerdict): number {
  return INCIDENT_VERDICTS.indexOf(a) - INCIDENT_VERDICTS.indexOf(b);
}
