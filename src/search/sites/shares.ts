// The division of a search: every share of its runs, and every probability within a run. Stored seeds depend on these values.
import type { SearchFamily } from "../../sim/faults/actions.ts";

/** The seeds 1, 2, … take these families in turn: each once from mild to harsh, then those that find most. */
// prettier-ignore
export const FAMILY_CYCLE: readonly SearchFamily[] = [
  "no-faults", "collisions", "delays", "losses", "errors", "pauses", "partitions", "clocks", "deployments", "kills",
  "power-loss", "mixed", "delays", "losses", "kills", "mixed", "delays", "pauses", "kills", "mixed",
  "no-faults", "timers", "delays", "losses", "kills", "mixed", "timers",
];

/** Where clients can collide, races come first: more than a third of the runs have collisions or delays alone. */
// prettier-ignore
export const FAMILY_CYCLE_WITH_COLLISIONS: readonly SearchFamily[] = [
  "collisions", "delays", "losses", "collisions", "pauses", "errors", "delays", "kills", "collisions", "partitions",
  "clocks", "deployments", "delays", "power-loss", "mixed", "collisions", "timers", "losses", "delays", "kills",
  "mixed", "collisions", "pauses", "losses", "delays", "kills", "errors", "mixed", "no-faults", "delays",
  "timers", "power-loss",
];

/** One run in every `everyNthRun`, from the run with the index `firstRun` on. */
export interface Share {
  readonly everyNthRun: number;
  readonly firstRun: number;
}

/** Each counts the runs of one family, unless its comment says otherwise. */
export const SHARES = {
  /** Takes one error path again and again. */
  leak: { everyNthRun: 3, firstRun: 1 },
  /** Cuts the power of a server during a call. */
  powerLossInFlight: { everyNthRun: 2, firstRun: 0 },
  /** Pauses a process between a read and its write. */
  staleRead: { everyNthRun: 3, firstRun: 1 },
  /** Cuts a member of a replicated server from the others. */
  failover: { everyNthRun: 2, firstRun: 0 },
  /** Lets writes overtake contested calls. */
  race: { everyNthRun: 2, firstRun: 1 },
  /** Of the family `delays`: the clients also collide. */
  delaysWithCollisions: { everyNthRun: 4, firstRun: 1 },
  /** Of the family `timers`: the calls that late timers make get faults. The other runs have even latencies. */
  faultsAtLateTimers: { everyNthRun: 2, firstRun: 1 },
  /** Of the passes through all collisions: every link has the same latency. */
  evenLatency: { everyNthRun: 2, firstRun: 0 },
  /** Of all seeds: the stack starts without its snapshot. A prime, so that these runs fall on all families in turn. */
  firstStart: { everyNthRun: 11, firstRun: 7 },
} as const satisfies Record<string, Share>;

export function isInShare(run: number, { everyNthRun, firstRun }: Share): boolean {
  return run % everyNthRun === firstRun;
}

/** The index of a run among those of its share. */
export function indexInShare(run: number, { everyNthRun }: Share): number {
  return Math.floor(run / everyNthRun);
}

/** Probabilities in parts per million. */
export const CHANCES_PPM = {
  /** A run of the family `pauses` has a fault that outlasts a timer. */
  longPause: 666_666,
  /** The same in the other families. */
  longFault: 250_000,
  /** That timer is one of the program, and not a usual lease. */
  ownTimer: 666_666,
  /** In such a run, a fault after the first one is long too. */
  laterLongFault: 250_000,
  /** A retry or a step of a recovery gets a follow-up fault. */
  followUp: 333_333,
  followUpWithPlan: 500_000,
  /** The steps of a site are candidates for follow-up faults. */
  followedSite: 1_000_000,
  /** A plan's faults lead to many new sites. If all got follow-up faults, the first would leave nothing for the rare ones. */
  followedSiteWithPlan: 250_000,
  /** A follow-up fault repeats the last action: a kill in the recovery from a kill, or a retry that is lost too. */
  repeatAction: 750_000,
  /** A clock steps forward, and not back. */
  clockForward: 500_000,
} as const;

/** In a run that mixes families, these are twice as likely as the others. They are most often combined in one bug. */
export const FAVOURED_IN_MIXES: readonly SearchFamily[] = ["delays", "losses", "kills"];
