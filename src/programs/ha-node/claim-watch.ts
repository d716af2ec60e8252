import type { Caches } from "../../ports/caches.ts";
import type { NodeId } from "../../ports/node.ts";
import type { Observer } from "../../ports/observer.ts";
import { ClaimBook, type Claim, type DualLeader } from "../../components/split-brain/claim-book.ts";
import type { Election } from "./election.ts";

/** Watches who claims to lead, this node among them, and reports two that do so at a time. */
export class ClaimWatch {
  readonly #id: NodeId;
  readonly #election: Election;
  readonly #observer: Observer;
  readonly #book: ClaimBook;
  #reported: DualLeader | undefined;

  constructor(options: {
    readonly id: NodeId;
    readonly election: Election;
    readonly observer: Observer;
    readonly caches?: Caches | undefined;
  }) {
    this.#book = new ClaimBook(options.caches);
    this.#id = options.id;
    this.#election = options.election;
    this.#observer = options.observer;
  }

  /** The two that claim to lead, if there are two. */
  get dualLeader(): DualLeader | undefined {
    return this.#book.dualLeader();
  }
  /** True if this node leads, and another one claims to lead a newer term. */
  get isOutdated(): boolean {
    return this.#election.isLeader && this.dualLeader?.stale === this.#id;
  }

  heard(node: NodeId, claim: Claim): void {
    this.#book.heard(node, claim);
  }
  noteOwn(): void {
    this.#book.heard(this.#id, { term: this.#election.term, leads: this.#election.isLeader });
  }

  /** Reports two leadership claims, once for each pair of nodes. */
  observe(): void {
    this.noteOwn();
    const dual = this.dualLeader;
    if (isSamePair(dual, this.#reported)) return;
    this.#reported = dual;
    if (dual === undefined) return;
    const { stale, staleTerm, other, otherTerm } = dual;
    this.#observer.point("stale-leadership", {
      reason: "dual-leader",
      node: stale,
      term: staleTerm,
      other,
      otherTerm,
    });
  }
}

function isSamePair(a: DualLeader | undefined, b: DualLeader | undefined): boolean {
  return (
    a?.stale === b?.stale && a?.staleTerm === b?.staleTerm && a?.other === b?.other && a?.otherTerm === b?.otherTerm
  );
}
