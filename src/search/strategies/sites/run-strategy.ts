import type { SearchFamily } from "../../../sim/faults/actions.ts";
import type { Micros } from "../../../trace/record.ts";
import type { SearchAction } from "../../../runner/faults/actions.ts";

/** The choices of one run that precede it. */
export interface RunStrategy {
  readonly family: SearchFamily;
  /** The actions of its follow-up faults. */
  readonly actions: readonly SearchAction[];
  /** By site, and by the number of the step in the window. */
  readonly targets: ReadonlyMap<string, ReadonlyMap<number, SearchAction>>;
  readonly followUpsMax: number;
  /** Chance that a candidate step gets a follow-up fault, and the share of the sites whose steps are candidates. */
  readonly followUpPpm: number;
  readonly followedSitesPpm: number;
  readonly window: readonly [Micros, Micros];
  readonly healedBy: Micros;
  /** Length of its first fault, which outlasts a timer; 0 in a run with short faults. */
  readonly long: Micros;
  /** True if that timer is the program's own. */
  readonly isLongKnown: boolean;
  /** Time by which clients must go on for longer, so that the planned steps happen. */
  readonly moreLoad?: Micros;
  /** The faults that follow a planned one. Those that wait for another node or for an end come once, in this order. */
  readonly next?: readonly NextFault[];
  /** True if every site that the survey did not see is a candidate, also before any fault. */
  readonly hitsNewSites?: boolean;
}

/**
 * - `same-step`: at each planned step too.
 * - `same-site`: at the first step that another node makes at the site of the first fault. It ends just before that fault does.
 * - `takeover`: at a step of the lock's latest holder, once that is not the node of the previous fault.
 * - `fault-ended`: at a step of the lock's latest holder, once the previous fault has ended.
 * - `reconnect`: after each planned reset, at a step of the client's reconnect. It is any of the strategy's actions.
 */
export type NextFault =
  | { readonly when: "same-step" | "same-site" | "takeover" | "fault-ended"; readonly action: SearchAction }
  | { readonly when: "reconnect" };

/** True for a fault that hits the holder of a lock. */
export function isAtHolder({ when }: NextFault): boolean {
  return when === "takeover" || when === "fault-ended";
}
