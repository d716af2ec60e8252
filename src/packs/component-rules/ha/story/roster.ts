import { formatEpoch } from "../../../../text/tokens.ts";

/** Last recorded states of a node; they end with its process. */
export interface NodeFacts {
  role: string;
  /** −1 for a program without terms. */
  term: number;
  /** True if it leads by holding a lock. Its term is then a fencing token, and there is no quorum. */
  isByLock: boolean;
  /** True for an `Election` of the program's own, which calls its terms epochs. */
  isOwnElection?: boolean;
  leader: string;
  coordinator: string;
  fence: string;
  isDown: boolean;
  /** True if it ever recorded its leader. */
  reportsLeader: boolean;
}

const NOTHING = { role: "", leader: "", coordinator: "", fence: "" };

/** Current roles of all nodes, according to their states. */
export class Roster {
  readonly #nodes = new Map<string, NodeFacts>();

  of(node: string): NodeFacts {
    let facts = this.#nodes.get(node);
    if (facts === undefined) {
      facts = { ...NOTHING, term: -1, isByLock: false, isDown: false, reportsLeader: false };
      this.#nodes.set(node, facts);
    }
    return facts;
  }

  [Symbol.iterator](): IterableIterator<[string, NodeFacts]> {
    return this.#nodes[Symbol.iterator]();
  }

  /** The leader of the newest term, `""` for none; a paused or isolated node may believe that it still leads. */
  leader(): string {
    let found = "";
    let term = -2;
    for (const [node, facts] of this.#nodes) {
      if (facts.role !== "leader" || facts.isDown || facts.term <= term) continue;
      found = node;
      term = facts.term;
    }
    return found;
  }

  /** True if any node recorded a role. */
  hasRoles(): boolean {
    const roles = [...this.#nodes.values()].map(({ role }) => role);
    // The pack of a database writes the story lines of its own roles.
    return roles.some((role) => role !== "") && !roles.some((role) => /^(primary|secondary|replica)$/.test(role));
  }

  /** ` term 3`, or nothing for a program that has no terms. */
  ofTerm(node: string, word: string): string {
    const { term, isByLock, isOwnElection = false } = this.of(node);
    return term < 0 || isByLock ? "" : `${isOwnElection ? word.replace("term", "epoch") : word} ${formatEpoch(term)}`;
  }

  /** The node's process ended. */
  down(node: string): void {
    Object.assign(this.of(node), NOTHING, { isDown: true });
  }
}
