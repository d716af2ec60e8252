// Start here. An *incident* is something that every service meets in production, such as a restart of its database.
//
// An example. Two workers share a lock in Redis:
//
// 1. `incident-base.ts` gives the scenario a load that goes on, and no faults.
// 2. `list/list-incidents.ts` applies tables of incidents to its survey, and gets "redis is down".
//    `choose-incidents.ts` applies the key `incidents`.
// 3. Each run of an incident is a *timing*, which `timings.ts` spreads over the work. Its seed names both: `incident.redis-is-down.3`.
// 4. `incident-run.ts` makes that run. `player.ts` starts the faults, `round-watch.ts` waits until the service is back to normal, and `open-end.ts`
//    keeps the load going for that long. The run is then written down as an ordinary scenario.
//
// The folder `suite` runs all timings for `faultline run`. A search runs the first of each, through `incident-runs.ts`.
import type { IncidentRemedies } from "../../lab/pack/incident-kind.ts";
import type { LeaderEvidence } from "../../topology/leadership.ts";
import type { OwnIncident } from "../../lab/scenario/suite-schema.ts";
import type { Site } from "../../survey/survey.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import type { Step } from "../../trace/calls/step.ts";

/** A fault without its start. With the duration `startsAfter`, it begins that much later than its incident. */
export type FaultDraft = { readonly kind: string } & Readonly<Record<string, Plain>>;

/** Faults that prepare an incident. Its own faults wait for their call only after these have ended. */
export interface Prelude {
  readonly faults: readonly FaultDraft[];
  /** The least time between their end and the incident's own faults. */
  readonly pause: Micros;
}

/** A way in which a single call can fail. */
export interface CallWay {
  /** Continues the name of a call: `loses its answer`. */
  readonly name: string;
  readonly phase: "before" | "after";
  readonly fault: FaultDraft;
  /** Default: it fits every call. */
  readonly fits?: (step: Step) => boolean;
}

export interface Incident {
  /** Its key in `sweep.json`, such as `restart db`. */
  readonly id: string;
  /** Such as `db restarts`. It has nothing that a change of the code would move, such as a length or a role. */
  readonly name: string;
  /** The names of incidents that its target would have in its place, if the target could be killed or could not. */
  readonly replaces?: readonly string[] | undefined;
  /** The group of nodes that it is about; empty if that is not one. */
  readonly target: string;
  /** Such as `db restarts in 5 s`. */
  readonly describe: (length: string) => string;
  /** Why it cannot be tried, as a clause. */
  readonly obstacle?: string;
  /** True if no work uses its target. Idle connections may still show a failure, but a pass says nothing. */
  readonly isUnused?: boolean;
  /** The nodes of which it hits one. */
  readonly nodes: readonly string[];
  /** The sites at which it may begin, the most telling first. */
  readonly sites: readonly Site[];
  /** True if its victim must hold a lock, or have the role of a leader. */
  readonly isAtHolder?: boolean;
  /** Its victim is the leader of these nodes. */
  readonly leader?: {
    readonly nodes: readonly string[];
    readonly evidence: LeaderEvidence;
    /** The time of a failover; absent if the survey has seen none. */
    readonly failover: Micros | undefined;
  };
  /** True if its faults leave the leader a majority, so that it should stay in office. */
  readonly sparesLeader?: boolean | undefined;
  /** True if its timings take its nodes in turn as their victims. Each begins just before a call of its victim, if it has sites. */
  readonly takesTurns?: boolean | undefined;
  /** True if its fault should last until the other nodes have reacted to it. */
  readonly awaitsReaction?: boolean | undefined;
  /** True if it tells most before a write, and not after one. */
  readonly strikesBefore?: boolean;
  /** That of its first timing. */
  readonly length: Micros;
  /** If its length varies over its timings: the longest one. */
  readonly lengthMax?: Micros | undefined;
  /** @param length  As a scenario writes it. */
  readonly draftFaults: (victim: string, length: string, timing?: number) => readonly FaultDraft[];
  /** @param timing  From 1. */
  readonly draftPrelude?: (timing: number, length: string) => Prelude | undefined;
  /** Its faults act on one call, after the effect of that call. They hit up to so many calls in a row. */
  readonly hitCalls?: number | undefined;
  /** In place of its own faults, it breaks each of its sites in each of these ways. */
  readonly ways?: readonly CallWay[] | undefined;
  /** The ids of the only breaks to make. */
  readonly onlyBreaks?: readonly string[] | undefined;
  /** The keys of the sites that earlier runs of its row have dealt with. */
  readonly finishedSites?: readonly string[] | undefined;
  /** If its target is a dependency: the nodes that call it. */
  readonly users?: readonly string[];
  /** The time for which its first timing goes on after the faults, since their harm may come late. */
  readonly watch?: Micros | undefined;
  /** True if its faults need the victim's name, and cannot use a role such as `caller`. */
  readonly namesVictim?: boolean | undefined;
  /** The index of the entry of `nodes` that needs a machine for an extra replica. */
  readonly surgingGroup?: number | undefined;
  /** For its `length`, so many new connections of each client to the victim are reset at their first step. */
  readonly reconnectResets?: number | undefined;
  /** `first`: it hits the start-up, and its faults have their own `at`. `last`: its fault never ends. */
  readonly position?: "first" | "last" | undefined;
  /** True if a search tries it among its first runs. */
  readonly isEarly?: boolean | undefined;
  /** True if services start while it lasts. */
  readonly restartsUsers?: boolean | undefined;
  readonly timingsMax?: number | undefined;
  /** The first that fits a failure is shown. */
  readonly remedies?: readonly IncidentRemedies[];
  /** The reason why a team may never meet it, as a clause. */
  readonly unless?: string | undefined;
  /** Each timing draws its faults as a storm. See `storms.ts`. */
  readonly isStorm?: true;
  /** Of an incident that the scenario adds: its entry there. */
  readonly own?: OwnIncident;
}

/** What the plan of a search or a suite stores of an incident. Version 0.9 has only `id`, `title`, `seed` and `obstacle`. */
export interface PlannedIncident extends Partial<
  Pick<Incident, "name" | "target" | "obstacle" | "isUnused" | "nodes" | "length">
> {
  readonly id: string;
  readonly title: string;
  /** The seed of a search that runs it, such as `incidents-1`. Absent with an obstacle. */
  readonly seed?: string;
  /** The kinds of its faults, if any moment of the work may be its start. */
  readonly kinds?: readonly string[];
}

/** `30.3 s`, or `30.3 to 45.3 s` */
export function formatLength(length: Micros, lengthMax?: Micros): string {
  return `${length / 1_000_000}${lengthMax === undefined ? "" : ` to ${lengthMax / 1_000_000}`} s`;
}
