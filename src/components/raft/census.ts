// A member that starts without a log is either a founder of a new group, or has lost the disk with its promises. It cannot tell which,
// so it asks its peers, and neither votes nor campaigns meanwhile.
//
// Why it must not simply vote: A and B commit an entry that C lacks. A is cut off, and B starts with an empty disk. If B votes for C,
// then C leads without that entry.
import type { NodeId } from "../../ports/node.ts";
import type { Observer } from "../../ports/observer.ts";
import type { RaftMessage } from "./raft-messages.ts";

export type CensusResult =
  /** No founder has an entry. `term` is the highest of theirs, in which this member may have voted on a lost disk. */
  | { readonly kind: "new-group"; readonly term: number }
  /** The group has had a leader, so this member may have acknowledged entries that it no longer has. */
  | { readonly kind: "running-group" };

export interface CensusOptions {
  /** The other founders that count in a quorum. */
  readonly founders: readonly NodeId[];
  readonly observer: Observer;
  ask(founder: NodeId): void;
  /** Called once. */
  onResult(result: CensusResult): void;
}

/** Finds out whether a group has had a leader. One peer can say that it has, and only all founders together that it has not. */
export class Census {
  readonly #options: CensusOptions;
  readonly #awaited: Set<NodeId>;
  #term = 0;
  #isStarted = false;
  #hasAsked = false;

  constructor(options: CensusOptions) {
    this.#options = options;
    this.#awaited = new Set(options.founders);
  }

  /** The founders that have not been heard. */
  get awaited(): readonly NodeId[] {
    return [...this.#awaited];
  }

  start(): void {
    this.#isStarted = true;
    this.#endIfComplete();
  }

  /** Asks the founders that have not been heard. A member does so in place of each campaign. */
  ask(): void {
    if (this.#awaited.size === 0) return;
    if (!this.#hasAsked) this.#options.observer.point("raft.census", { result: "waiting" });
    this.#hasAsked = true;
    for (const founder of this.#awaited) this.#options.ask(founder);
  }

  /** Notes a peer that has no entry. It may be called before {@link start}. */
  noteEmpty(peer: NodeId, term: number): void {
    this.#awaited.delete(peer);
    this.#term = Math.max(this.#term, term);
    this.#endIfComplete();
  }

  /** Learns what a message shows of its sender's log. */
  receive(from: NodeId, message: RaftMessage): void {
    switch (message.type) {
      case "raft.heartbeat":
      case "raft.append":
      case "raft.install":
        return this.#end({ kind: "running-group" });
      case "raft.census":
      case "raft.census-reply":
      case "raft.pre-vote":
      case "raft.vote":
        if (message.lastIndex > 0) return this.#end({ kind: "running-group" });
        // A pre-vote names the term after that of its sender.
        this.noteEmpty(from, message.type === "raft.pre-vote" ? message.term - 1 : message.term);
        // The sender is about to campaign, and needs this member's vote.
        if (!this.#hasAsked) this.ask();
        return;
      default:
    }
  }

  #endIfComplete(): void {
    if (this.#isStarted && this.#awaited.size === 0) this.#end({ kind: "new-group", term: this.#term });
  }

  #end(result: CensusResult): void {
    if (this.#hasAsked || result.kind === "running-group")
      this.#options.observer.point("raft.census", { result: result.kind });
    this.#options.onResult(result);
  }
}
