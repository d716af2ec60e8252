// Lost and repeated work in words, for a run and for a table of incidents.

export const WORK_METRICS: readonly string[] = ["lost", "repeated"];

/** Work that a run has lost or repeated at one call. */
export interface WorkCount {
  readonly metric: "lost" | "repeated";
  /** Its name in the metric. */
  readonly work?: string;
  /** Such as `36 of 44 accepted orders never reached pay POST /charges`. */
  readonly text: string;
  /** If the count was learned: the entry of `checks` that would fail on it, in YAML. */
  readonly check?: string;
  /** One of the ids that were lost or repeated. */
  readonly example?: string;
  /** True if another unit of this flow took more than five minutes to arrive. */
  readonly hasLateUnit?: true;
}

/** True if these counts of one flow show that its missing units stay lost, however long a run waits for them. */
export function isLossProven(counts: readonly WorkCount[]): boolean {
  return counts.length > 0 && counts.every(({ metric, hasLateUnit }) => metric === "lost" && hasLateUnit !== true);
}
