// Start here. An *incident* is something that every service meets in production, such as a restart of its database.
//
// An example. Two workers share a lock in Redis:
//
// 1. `list-incidents.ts` makes a fixed list from the survey: four incidents of Redis, and four of the lock's holder.
// 2. `incident-seeds.ts` gives them seeds of their own, such as `incidents-1`, among the first runs of the search.
// 3. `rounds.ts` plays the incidents of a seed in one run. Each is a *round*: its faults, and the wait until the service is back to
//    normal. `open-end.ts` keeps the load and the run going for that long.
// 4. If that run does not pass, `incident-search.ts` plays its rounds apart, to see which one is to blame.
import type { Plain } from "../../../trace/plain.ts";
import type { Micros } from "../../../trace/record.ts";
import type { Site } from "../../../runner/survey/survey.ts";

/** A fault without its start. */
export type FaultDraft = { readonly kind: string } & Readonly<Record<string, Plain>>;

/** What the plan of a search stores of an incident. */
export interface PlannedIncident {
  /** Such as `restart db`. */
  readonly id: string;
  /** Such as `db restarts in 5 s`. */
  readonly title: string;
  /** Absent with an obstacle. */
  readonly seed?: string;
  /** Why it cannot be tried, as a clause. */
  readonly obstacle?: string;
}

export interface Incident extends Omit<PlannedIncident, "seed"> {
  /** The nodes of which it hits one. */
  readonly nodes: readonly string[];
  /** The sites at which it may begin, the most telling first. */
  readonly sites: readonly Site[];
  /** True if its victim must hold a lock, or have the role of a leader. */
  readonly isAtHolder?: boolean;
  readonly length: Micros;
  readonly draftFaults: (victim: string) => readonly FaultDraft[];
  /** For its `length`, so many new connections of each client to the victim are reset at their first step. */
  readonly reconnectResets?: number;
  /** `first`: it hits the start-up, and its faults have their own `at`. `last`: its fault never ends. */
  readonly position?: "first" | "last";
}
