// What each release of Faultline has changed about the rows of a suite. An upgrade alone must not turn a build red, so accepted results
// store the revision that measured them, and whatever has changed since then only warns until `--update`.
import { matchesName } from "./incidents/choose-incidents.ts";
import type { Cost, PlannedRow } from "./suite.ts";

export interface Revision {
  /** The metrics that it adds, or whose definition or timing it changes. */
  readonly metrics: readonly string[];
  /** The names of the built-in incidents that it adds or changes, in which `*` is any text. */
  readonly incidents: readonly string[];
  /** True if it changes every row of a scenario in which a service runs as a command. */
  readonly changesCommandServices?: true;
  /** True if its incidents no longer wait for a whole turn of the slowest job. */
  readonly beginsSooner?: true;
}

/** Append an entry for each such change. Version 1 of the accepted results has revision 0, which precedes them all. */
export const REVISIONS: readonly Revision[] = [
  {
    metrics: ["downtime", "recovery", "wait", "extra-delay", "failed-calls", "handover", "overlap"],
    incidents: [
      "* is deployed",
      "* is cut from *",
      "* is paused briefly",
      "* never answers some calls",
      "a clock of * jumps and is corrected",
      "clients give up",
    ],
    changesCommandServices: true,
  },
  { metrics: [], incidents: [], beginsSooner: true },
];

export const REVISION = REVISIONS.length;

/** The metrics that two revisions measure in different ways. */
export function listRedefinedMetrics(first = 0, second = 0, revisions = REVISIONS): string[] {
  return revisions.slice(Math.min(first, second), Math.max(first, second)).flatMap(({ metrics }) => metrics);
}

/** An accepted row keeps its timings until `--update`, as it keeps its length. Its results then stay comparable after an upgrade. */
export function waitsWholeTurn({ revision = 0 }: Cost): boolean {
  return REVISIONS.slice(revision).some(({ beginsSooner }) => beginsSooner);
}

/** True for a row that was added or changed after this revision. */
export function isRevisedSince(
  { name, faults, hasCommandService }: PlannedRow,
  revision: number,
  revisions = REVISIONS,
): boolean {
  const later = revisions.slice(revision);
  if (hasCommandService && later.some(({ changesCommandServices }) => changesCommandServices)) return true;
  const patterns = later.flatMap(({ incidents }) => incidents);
  return faults === undefined && patterns.some((pattern) => matchesName(name, pattern));
}
