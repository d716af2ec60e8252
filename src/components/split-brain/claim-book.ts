import type { Caches } from "../../ports/caches.ts";
import { NodeMap } from "../../ports/node-map.ts";
import type { NodeId } from "../../ports/node.ts";

/** Claim of a node: its term, and if it leads that term. */
export interface Claim {
  readonly term: number;
  readonly leads: boolean;
}

/** Two nodes that both claim to lead; `stale` has the lower term. */
export interface DualLeader {
  readonly stale: NodeId;
  readonly staleTerm: number;
  readonly other: NodeId;
  readonly otherTerm: number;
}

/** Older than every claim, and not leading. */
const NO_CLAIM = -2;

const termOf = (packed: number): number => Math.floor(packed / 2);
const isLeading = (packed: number): boolean => packed % 2 === 1;

/**
 * The last claim of every member. A claim stands until its claimant makes another: a peer that became unreachable as the leader
 * is still taken to lead (litefs-py takes it not to, which hides exactly the split it should show).
 */
export class ClaimBook {
  /** Each claim as one number: twice its term, and one more if it leads. */
  readonly #claims: NodeMap<number>;
  /** Standing claims to lead. */
  #leaders = 0;

  constructor(caches?: Caches) {
    this.#claims = new NodeMap(caches);
  }

  /** Takes a claim. One of an older term than the last is late, and ignored. */
  heard(node: NodeId, claim: Claim): void {
    const known = this.#claims.get(node) ?? NO_CLAIM;
    const packed = 2 * claim.term + (claim.leads ? 1 : 0);
    if (packed === known || claim.term < termOf(known)) return;
    this.#leaders += Number(isLeading(packed)) - Number(isLeading(known));
    this.#claims.set(node, packed);
  }

  /** The two standing claims of the lowest and the highest term; `undefined` while at most one node claims to lead. */
  dualLeader(): DualLeader | undefined {
    if (this.#leaders < 2) return undefined;
    let stale: NodeId | undefined;
    let other: NodeId | undefined;
    let staleTerm = Infinity;
    let otherTerm = -1;
    for (const node of this.#claims.nodes) {
      const packed = this.#claims.get(node) ?? NO_CLAIM;
      if (!isLeading(packed)) continue;
      const term = termOf(packed);
      if (term < staleTerm) {
        stale = node;
        staleTerm = term;
      }
      // Of two claims to one term (which must not happen) the first is taken for stale, the last for the other.
      if (term >= otherTerm) {
        other = node;
        otherTerm = term;
      }
    }
    if (stale === undefined || other === undefined || stale === other) return undefined;
    return { stale, staleTerm, other, otherTerm };
  }
}
