// The language of tactics. A tactic is a list of moves, and a move has a trigger, a victim, a fault and a length.
// Where a move has a list, the seed picks one entry.
import type { MoveFault } from "./faults.ts";

/** The moment of a move. Most are relative to the move before it. */
export type Trigger =
  /** The same moment as the move before. */
  | "now"
  /** Any time while the fault before it lasts. */
  | "during"
  /** The end of the fault before it. */
  | "healing"
  /** The victim has just answered a write. */
  | "acknowledgement"
  /** A client is about to ask a follower for a read. */
  | "follower-read"
  /** A node has sent a message to one peer, and is about to send it to another. */
  | "broadcast"
  /** A usual step of a random kind: a message, a sync, a printed line or a change of state. */
  | "step"
  /** A change of a file or a sync, of a random kind. */
  | "disk-step"
  /** A sync is about to begin, and covers a write that crosses a page boundary. */
  | "sync-across-pages"
  /** One of the first such steps that a victim of the move before makes after its restart. */
  | "disk-recovery"
  /** An unusual step, which the fault before it has brought about. */
  | "reaction"
  /** An unusual step after the end of that fault. */
  | "recovery"
  /** The first answered write after the end of that fault. */
  | "served"
  /** A node that was no victim of the move before begins to send to its peers as a leader does. */
  | "election"
  /** Another node has begun to lead. */
  | "takeover";

/** Without a known leader, a random peer stands in for it. */
export type Victim =
  | "leader"
  | "follower"
  | "followers"
  /** The leader and enough followers to make a majority. */
  | "majority"
  | "all"
  | "any"
  /** The victims of the move before. */
  | "same"
  /** A peer that was no victim of the move before. */
  | "other"
  /** All peers that were no victims of the move before. */
  | "others"
  /** The peer after the first victim of the move before, in the order of the scenario. */
  | "next"
  /** One of the victims of the move before. */
  | "one-of-same"
  /** The node that makes the step of the trigger, and the node to which it goes. */
  | "sender"
  | "receiver";

/**
 * Lengths are measured against the time in which the cluster replaces its leader. `first-writes` ends when the new leader has served a
 * few writes. `compaction` also outlasts the replacement of the cluster's files.
 */
export type Length = "instant" | "shorter" | "equal" | "first-writes" | "longer" | "longest" | "compaction";

type Choice<Value> = Value | readonly Value[];

export interface MoveChoices {
  readonly trigger?: Choice<Trigger>;
  readonly victim: Choice<Victim>;
  readonly fault: Choice<MoveFault>;
  /** `as-before` is the length of the move before. */
  readonly length: Choice<Length> | "as-before";
}

export interface Tactic {
  /** Its key in the statistics of a search. */
  readonly name: string;
  /** For the summary of a search; default: its name. */
  readonly title?: string;
  /** Its turns in one pass through all tactics; default 1. */
  readonly turns?: number;
  /** True if it is only for a cluster that is the subject of its scenario. */
  readonly needsSubject?: boolean;
  /** True if it is only for a group of three or more beside other members, which may choose its leader. */
  readonly needsCoordinator?: boolean;
  /** True if it is only for a cluster whose survey saw the others replace the leader, and serve writes without it. */
  readonly needsFailover?: boolean;
  /** True if it comes early in a cluster that replaces no leader. The bugs of those lie between the steps of one request. */
  readonly suitsLeaderless?: boolean;
  /** Present if it has runs of its own. Returns their number of episodes, where a member has so many links. */
  readonly countEpisodes?: (links: number) => number;
  /** True if its runs begin before the files of the first boot are on the disks. */
  readonly isAtBootstrap?: boolean;
  /** True if it uses the commands of an operator. It then comes before the other tactics of a run, and has no runs of its own. */
  readonly isOperation?: boolean;
  /** True if no tactic with an operator may precede it. */
  readonly excludesOperations?: boolean;
  /** True if an episode waits until the earlier victims answer writes again. A former leader may take seconds to reconnect. */
  readonly awaitsVictims?: boolean;
  /** True if its victims are right to stay down, so that the cluster need not serve without another member. */
  readonly mayStopVictims?: boolean;
  readonly moves: readonly MoveChoices[];
}
