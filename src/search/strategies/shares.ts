// The division of a search: every share of its runs, and every probability within a run. Stored seeds depend on these values.
import { hashText } from "../../data/hash.ts";
import type { Standing } from "../../model/clusters.ts";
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

/** For long-lived clients, most bugs lie in a reconnect, which every reset brings about. */
// prettier-ignore
export const FAMILY_CYCLE_WITH_SESSIONS: readonly SearchFamily[] = [
  "losses", "losses", "delays", "pauses", "losses", "partitions", "collisions", "losses", "kills", "mixed",
  "losses", "errors", "clocks", "deployments", "losses", "pauses", "power-loss", "mixed", "timers", "no-faults",
];

/** One run in every `everyNthRun`, from the run with the index `firstRun` on. */
export interface Share {
  readonly everyNthRun: number;
  readonly firstRun: number;
}

/** Each counts the runs of one family, unless its comment says otherwise. */
export const SHARES = {
  /** Resets the connections of long-lived clients, and then the next ones too. */
  reconnect: { everyNthRun: 2, firstRun: 1 },
  /** Takes one error path again and again. */
  leak: { everyNthRun: 3, firstRun: 1 },
  /** Cuts the power of a server during a call. */
  powerLossInFlight: { everyNthRun: 2, firstRun: 0 },
  /** Pauses a process between a read and its write. */
  staleRead: { everyNthRun: 3, firstRun: 1 },
  /** Cuts a member of a replicated server from the others. */
  failover: { everyNthRun: 2, firstRun: 0 },
  /** Holds a protected write back until another node has taken over. */
  staleWrite: { everyNthRun: 3, firstRun: 0 },
  /** The same, and the resource restarts before the write arrives. */
  staleWriteAfterRestart: { everyNthRun: 4, firstRun: 1 },
  /** Restarts a resource while a lock has two holders. */
  restartUnderTwoHolders: { everyNthRun: 4, firstRun: 2 },
  /** Makes the server of a lock lose it, under one holder after the other. */
  lostLocks: { everyNthRun: 2, firstRun: 0 },
  /** Hangs the disk of a node that has just taken over. */
  stuckLeader: { everyNthRun: 6, firstRun: 2 },
  /** Lets writes overtake contested calls. */
  race: { everyNthRun: 2, firstRun: 1 },
  /** Of the family `delays`: the clients also collide. */
  delaysWithCollisions: { everyNthRun: 4, firstRun: 1 },
  /** Of the family `timers`: the calls that late timers make get faults. The other runs have even latencies. */
  faultsAtLateTimers: { everyNthRun: 2, firstRun: 1 },
  /** Of the passes through all collisions: every link has the same latency. */
  evenLatency: { everyNthRun: 2, firstRun: 0 },
  /** Of the runs of the nemesis after its opening: the load goes on after the last episode, for as long as the scenario says. */
  fullLoad: { everyNthRun: 5, firstRun: 4 },
  /** Of the runs of the nemesis on a group with operations or an upgrade: the run begins with none of those. */
  withoutOperation: { everyNthRun: 8, firstRun: 7 },
  /** Of all seeds: the stack starts without its snapshot. A prime, so that these runs fall on all families in turn. */
  firstStart: { everyNthRun: 11, firstRun: 7 },
  /** Of the numbered seeds of a service: a few of its incidents in a row, at random calls. */
  incidents: { everyNthRun: 7, firstRun: 0 },
  incidentsAfterCostlyStartUp: { everyNthRun: 3, firstRun: 0 },
} as const satisfies Record<string, Share>;

/** The incidents in such a run. */
export const COMBINED_INCIDENTS = 4;

/** By this seed, each family has had a run. */
export const RANDOM_INCIDENTS_FROM = 18;

/**
 * The numbered seeds before the first run with listed incidents, and before each later one. Clients race in the first few. Incidents that
 * are not early wait until `late` numbered seeds have run.
 */
export const RUNS_BEFORE_INCIDENTS = {
  usual: { first: 0, later: 1, late: 0 },
  withRaces: { first: 3, later: 3, late: RANDOM_INCIDENTS_FROM },
} as const;

export function isInShare(run: number, { everyNthRun, firstRun }: Share): boolean {
  return run % everyNthRun === firstRun;
}

/** The index of a run among those of its share. */
export function indexInShare(run: number, { everyNthRun }: Share): number {
  return Math.floor(run / everyNthRun);
}

/** A tactic finds its bug in one run, where storms need several. So the first few tactics come before any storm. */
export const RUNS_BEFORE_STORMS = 10;

/**
 * Gives every second run of a cluster under test to a storm.
 *
 * @param run  The number of its seed, from 1.
 * @returns its number among the other runs; `undefined` for a storm.
 */
export function skipStorms(run: number): number | undefined {
  const later = run - RUNS_BEFORE_STORMS;
  if (later <= 0) return run;
  return later % 2 === 1 ? undefined : RUNS_BEFORE_STORMS + later / 2;
}

/** Own nodes that were not taken for a cluster get storms too: after a whole cycle of families, about one run in `of`. */
export const UNGUESSED_STORMS = { opening: FAMILY_CYCLE_WITH_COLLISIONS.length, of: 5 } as const;

/** A hash spreads those storms, since a fixed period would take the same families out of each cycle. */
export function isUnguessedStorm(run: number): boolean {
  return run > UNGUESSED_STORMS.opening && (hashText(`storm/${run}`)[0] >>> 0) % UNGUESSED_STORMS.of === 0;
}

/** The further runs of a storm that has reached a `sometimes` first. */
export const STORM_BRANCHES = 4;

/** @returns the seed of the storm before this one; `undefined` for the first storm, and for a seed that is no number. */
export function findEarlierStorm(seed: string): string | undefined {
  const earlier = Number(seed) - 2;
  return earlier > RUNS_BEFORE_STORMS ? String(earlier) : undefined;
}

/** The runs of the nemesis: the first `opening` seeds, and then `runs` of every `of`. The search at sites has the others. */
export interface NemesisShare {
  readonly opening: number;
  readonly runs: number;
  readonly of: number;
}

/** By the part that the cluster has in its scenario. */
export const NEMESIS_SHARES = {
  subject: { opening: 10, runs: 4, of: 5 },
  part: { opening: 0, runs: 1, of: 4 },
  /** Random plans and the nemesis each find bugs that the other misses. */
  "built-in": { opening: 0, runs: 1, of: 2 },
} as const satisfies Record<Standing, NemesisShare>;

/**
 * Gives a run to one of the two searches.
 *
 * @param run  The number of its seed, from 1.
 * @returns its number among the runs of that search, from 1.
 */
export function assignRun(run: number, { opening, runs, of }: NemesisShare): { isNemesis: boolean; number: number } {
  if (run <= opening) return { isNemesis: run > 0, number: run };
  const cycles = Math.floor((run - opening - 1) / of);
  const position = (run - opening - 1) % of;
  const others = of - runs;
  if (position < others) return { isNemesis: false, number: cycles * others + position + 1 };
  return { isNemesis: true, number: opening + cycles * runs + position - others + 1 };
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
  /** All disks are slow during an episode of the nemesis. */
  slowDisks: 200_000,
  /** All links between members delay their messages during an episode; or lose or repeat them, if those are datagrams. */
  noise: 100_000,
  datagramNoise: 300_000,
  /** After an episode, a minority stays away while the others must serve the clients. */
  minorityStaysAway: 150_000,
  /** That minority begins with the last victim. */
  victimStaysAway: 500_000,
  /** A node that is cut from its peers also loses its clients. */
  cutIncludesClients: 120_000,
  /** A cut in one direction, a flap or a hold affects all peers of its victim, and not only some. */
  allPeers: 600_000,
  /** An unusual step is the trigger for which a move waits. */
  reaction: 200_000,
  /** A step of the disk after a restart is the trigger for which a move waits. */
  recoveryStep: 400_000,
} as const;

/** In a run that mixes families, these are twice as likely as the others. They are most often combined in one bug. */
export const FAVOURED_IN_MIXES: readonly SearchFamily[] = ["delays", "losses", "kills"];
