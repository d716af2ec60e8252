// The vote on a copy of the database. With three nodes, the digests `a a b` replace the third copy, whichever node is the primary.
// The digests `a b c`, or `a b` with the third node away, replace nothing.
import type { NodeId } from "../../ports/node.ts";

/** One node's digest of its rows, at the position of a comparison. */
export interface Ballot {
  readonly node: NodeId;
  readonly digest: string;
  /** True for a copy of an unverified copy. It repeats that one's vote, so it is not counted. */
  readonly isBorrowed: boolean;
}

export type VoteResult =
  /** No copy that answered differs from this one. */
  | { readonly outcome: "unopposed" }
  /** A majority has this node's rows. */
  | { readonly outcome: "confirmed" }
  | { readonly outcome: "outvoted"; readonly majority: readonly NodeId[] }
  | { readonly outcome: "disputed"; readonly opponents: readonly NodeId[] };

/** @param copiesCount  Nodes of the cluster that keep a copy, including those that did not answer. */
export function countVotes(own: Ballot, others: readonly Ballot[], copiesCount: number): VoteResult {
  const counted = [own, ...others].filter(({ isBorrowed }) => !isBorrowed);
  const holdersOf = (digest: string): NodeId[] =>
    counted.filter((one) => one.digest === digest).map(({ node }) => node);
  const isMajority = (nodes: readonly NodeId[]): boolean => 2 * nodes.length > copiesCount;
  if (isMajority(holdersOf(own.digest))) return { outcome: "confirmed" };
  const opponents = others.filter(({ digest }) => digest !== own.digest);
  if (opponents.length === 0) return { outcome: "unopposed" };
  const majority = opponents.map(({ digest }) => holdersOf(digest)).find(isMajority);
  if (majority !== undefined) return { outcome: "outvoted", majority };
  return { outcome: "disputed", opponents: opponents.map(({ node }) => node) };
}
