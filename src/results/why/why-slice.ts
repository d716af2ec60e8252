import type { Micros, RecordId } from "../../trace/record.ts";

/**
 * Role of a record in a failure. `decisive`: the verdict names it, or its handling wrote the violating record. `cause`:
 * it is on the causal chain. `fault`: an action of the scenario. `missing`: a lost message whose absence explains the
 * failure.
 */
export type WhyRole = "decisive" | "cause" | "fault" | "missing";

export interface WhyRecord {
  readonly index: RecordId;
  readonly role: WhyRole;
  /** Its relation to the record that it explains, in a few words. */
  readonly because: string;
  /** The record of the slice it led to; −1 for the violating record and what the verdict names beside it. */
  readonly explains: RecordId;
}

/** A fault in a slice. */
export interface WhyFault {
  readonly id: string;
  readonly kind: string;
  /** True if it is on the violation's causal chain; otherwise it was only active at that time. */
  readonly isOnTheWay: boolean;
}

/** Why a rule was broken: at most {@link WHY_RECORDS_MAX} records, from the violation back to the faults. Plain data. */
export interface WhySlice {
  readonly violation: RecordId;
  /** When the rule was broken, which for a deadline is later than any record of it. */
  readonly time: Micros;
  /** In the order of the run. */
  readonly records: readonly WhyRecord[];
  /** In the order of their starts. */
  readonly faults: readonly WhyFault[];
  /** Number of relevant records that did not fit. */
  readonly left: number;
}

export const WHY_RECORDS_MAX = 40;
