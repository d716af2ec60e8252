import type { NodeId } from "../../ports/node.ts";
import { isQuorum, type Identity, type QuorumPolicy } from "./quorum-policy.ts";

/** One attempt to be elected: who has granted what was asked. */
export class Campaign {
  readonly stage: "pre-vote" | "vote";
  /** The term that is campaigned for. */
  readonly term: number;
  /** Number of the transfer by whose order it is; `undefined` for one of the member's own accord. */
  readonly transfer: number | undefined;
  readonly #policy: QuorumPolicy;
  /** Disks from which each node granted it. */
  readonly #granted = new Map<NodeId, readonly string[]>();
  #isWon = false;

  constructor(options: Pick<Campaign, "stage" | "term" | "transfer"> & { policy: QuorumPolicy }) {
    this.stage = options.stage;
    this.term = options.term;
    this.transfer = options.transfer;
    this.#policy = options.policy;
  }

  /** Counts each voter once, and no other node. @returns true if this vote completed the quorum. */
  grant({ id, disk }: Identity): boolean {
    this.#granted.set(id, [...(this.#granted.get(id) ?? []), disk]);
    if (this.#isWon) return false;
    this.#isWon = isQuorum(this.#policy, (voter) => this.#has(voter));
    return this.#isWon;
  }

  /** Voters that granted it, in their order in the policy. */
  grantedBy(): readonly NodeId[] {
    return [...new Set(this.#policy.voters.filter((voter) => this.#has(voter)).map(({ id }) => id))];
  }

  #has({ id, disk }: Identity): boolean {
    return this.#granted.get(id)?.includes(disk) === true;
  }
}
