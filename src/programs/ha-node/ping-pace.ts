import type { ResolvedHaNodeConfig } from "./config.ts";

/** Pings of a follower in one heartbeat, above which its peers take turns. */
const PINGS_MAX = 100;
/** Longest rest in a small group, in heartbeats. A dead peer is taken for healthy during a rest. */
const REST_MAX = 3;

/** Frequency of a node's pings. They grow with the square of the nodes, and are most messages of an idle group. */
export interface PingPace {
  /** Heartbeats in which a follower pings each peer at most once. */
  readonly turns: number;
  /** Time from an acknowledged ping to the next one; 0 for no rest. */
  readonly restMs: number;
  /** Age at which a peer's claim has missed three pings. */
  readonly claimAgeMsMax: number;
}

/**
 * Pings are at most half of ET apart. The detector's window is 1.5·ET, so a peer stays available through a silence of
 * ET, as a leader does for Raft.
 */
export function pingPaceOf(config: ResolvedHaNodeConfig, peersCount: number): PingPace {
  const { detector, election, electionTimeoutMs, heartbeatMs } = config;
  const most = detector === "fixed" ? Math.max(1, Math.floor(electionTimeoutMs / (2 * heartbeatMs))) : 1;
  const turns = Math.max(1, Math.min(Math.ceil(peersCount / PINGS_MAX), most));
  // Without Raft, pings are the only heartbeats of a leader.
  const apart = election === "raft" && turns === 1 ? Math.min(REST_MAX, most) : turns;
  return { turns, restMs: apart > turns ? apart * heartbeatMs : 0, claimAgeMsMax: (apart + 2 * turns) * heartbeatMs };
}
