import type { NodeId } from "../../ports/node.ts";
import type { Election, RaftLeaderElectionPort } from "../../ports/leader-election.ts";
import type { RaftNode } from "./raft-node.ts";

/**
 * Adapts a {@link RaftNode} as an election for the split-brain detector, with the interface `RaftLeaderElectionPort` of
 * litefs-py. `demoteFromLeader` steps down, and `isQuorumReached` counts only acknowledged round trips. Times are in
 * seconds, as in litefs-py.
 */
export class RaftLeaderElection implements RaftLeaderElectionPort, Election {
  readonly kind = "raft";
  readonly #raft: RaftNode;
  readonly #isReachable: (peer: NodeId) => boolean;
  readonly #isHolding: () => boolean;

  /**
   * @param isReachable  True if a peer recently answered a round trip, according to the failure detector. Default: always.
   * @param isHolding    True after a pause of this node, while it reports no peer down. Default: never.
   */
  constructor(options: { raft: RaftNode; isReachable?: (peer: NodeId) => boolean; isHolding?: () => boolean }) {
    this.#raft = options.raft;
    this.#isReachable = options.isReachable ?? (() => true);
    this.#isHolding = options.isHolding ?? (() => false);
  }

  get epoch(): number {
    return this.#raft.term;
  }
  get electionTimeoutMs(): number {
    return this.#raft.config.electionTimeoutMs;
  }
  isReady(): boolean {
    return this.#raft.hasLease && this.#raft.isReady;
  }
  onChange(listener: () => void): () => void {
    return this.#raft.onChange(listener);
  }
  holdDown(durationMs: number): void {
    this.#raft.holdDown(durationMs);
  }
  isLeaderElected(): boolean {
    return this.#raft.isLeader;
  }
  /** Asks for an election; idempotent, never forced: it is refused while the others have a live leader. */
  electAsLeader(): void {
    this.#raft.requestElection();
  }
  demoteFromLeader(): void {
    this.#raft.demote("demoted through the leader-election port");
  }
  getClusterMembers(): readonly NodeId[] {
    return this.#raft.voters;
  }
  isMemberInCluster(node: string): boolean {
    return this.#raft.voters.includes(node);
  }
  /** Seconds. */
  getElectionTimeout(): number {
    return this.#raft.config.electionTimeoutMs / 1_000;
  }
  /** Seconds. */
  getHeartbeatInterval(): number {
    return this.#raft.config.heartbeatMs / 1_000;
  }
  /**
   * For a leader: a quorum acknowledged it within its lease. For any other node: a leader's message arrived within ET,
   * and a quorum answers round trips, including this node if it is a voter.
   */
  isQuorumReached(): boolean {
    if (this.#raft.isLeader) return this.#raft.isQuorumAcked;
    if (!this.#raft.hearsLeader && !this.#isHolding()) return false;
    return this.#raft.isQuorum((id) => id === this.#raft.id || this.#isReachable(id));
  }
}
