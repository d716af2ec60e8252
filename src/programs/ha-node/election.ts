import type { SplitBrainDetectedError } from "../../ports/errors.ts";
import type { RaftLeaderElectionPort } from "../../ports/leader-election.ts";
import type { NodeId } from "../../ports/node.ts";
import type { RaftNode, RaftOptions } from "../../components/raft/raft-node.ts";
import type { StoreBackend } from "./store-backend.ts";

/** Election as an `ha-node` uses it. {@link RaftNode} has all of it; the optional members are for elections by votes. */
export type Election = Pick<
  RaftNode,
  | "term"
  | "leader"
  | "isLeader"
  | "hasLease"
  | "isReady"
  | "needs"
  | "diskWriteMs"
  | "isDiskFull"
  | "open"
  | "isTransferring"
  | "transferTo"
  | "reconfigure"
> &
  Partial<
    Pick<
      RaftNode,
      | "receive"
      | "flush"
      | "demote"
      | "holdDown"
      | "recheck"
      | "measureDisk"
      | "voters"
      | "awaitedPeers"
      | "notePeerTerm"
    >
  > & {
    /** Reason why the last request for a lease failed. */
    readonly refusal?: string | undefined;
  };

/** Functions of a node that its election and its store call. */
export interface ElectionHost extends ElectionHooks {
  isReachable(peer: NodeId): boolean;
  isHolding(): boolean;
  /** True if this node may write now. */
  mayWrite(): boolean;
  /** The store must return to the history of the other nodes and cannot. */
  onStuck(error: SplitBrainDetectedError): void;
}

/** Those that an election calls, whichever it is. */
export type ElectionHooks = Required<
  Pick<RaftOptions, "mayCampaign" | "isTransferTarget" | "onRoleChange" | "onLeaseChange" | "onReady">
>;

/** The election and the store of a configuration. They are made together, because a store may be in the election's log. */
export interface ElectionParts {
  readonly election: Election;
  readonly port: RaftLeaderElectionPort;
  readonly store: StoreBackend;
}
