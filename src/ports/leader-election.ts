import type { NodeId } from "./node.ts";

/** Leader election with the names of litefs-py. */
export interface LeaderElectionPort {
  isLeaderElected(): boolean;
  /** Asks to be elected; idempotent, never forced. */
  electAsLeader(): void;
  /** Really steps down: drops the lease and does not campaign for a while. Nothing happens on a node that does not lead. */
  demoteFromLeader(): void;
}

/** {@link LeaderElectionPort} of a Raft group. */
export interface RaftLeaderElectionPort extends LeaderElectionPort {
  getClusterMembers(): readonly NodeId[];
  isMemberInCluster(node: string): boolean;
  /** Seconds. */
  getElectionTimeout(): number;
  /** Seconds. */
  getHeartbeatInterval(): number;
  isQuorumReached(): boolean;
}

/**
 * What the split-brain detector and the fence need of an election. An election of your own needs the first four members. All of them
 * must answer at once, so an adapter for an asynchronous election keeps its last answer.
 */
export interface Election {
  /** Number of this node's leadership, from 1 to 2^53 − 1, larger than that of every earlier leadership of any node. */
  readonly epoch: number | bigint;
  /** True while this node is the leader. */
  isLeaderElected(): boolean;
  /** For a leader: no other node can have been elected. For any other node: it can reach those that decide. */
  isQuorumReached(): boolean;
  /** Steps down, so that `isLeaderElected` is false at once. Nothing happens on a node that does not lead. */
  demoteFromLeader(): void;
  /** False while a new leader must not write yet. Default true. */
  isReady?(): boolean;
  /**
   * Calls `listener` whenever an answer may have changed, which saves the wait for the next poll. @returns a function
   * that removes the listener.
   */
  onChange?(listener: () => void): () => void;
  /** The node has come back from a split, and should not campaign for this time. */
  holdDown?(durationMs: number): void;
  /** The fence of this node opens only for a larger epoch. */
  requireEpochAbove?(epoch: number): void;
  /** True once this node has left the election for good. A watch then ends, and reports no split-brain. Default false. */
  readonly isClosed?: boolean;
  /** Set by the elections of this package, which publish their role themselves. */
  readonly kind?: "raft" | "lock";
  /** The key of a lock. */
  readonly key?: string;
  /** The default for that option of `watch`. */
  readonly electionTimeoutMs?: number;
}
