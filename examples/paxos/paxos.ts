// The core of Paxos for three nodes, with one mistake. It has no clock and no network.
export type Message = { type: string; ballot: number; value: string; acceptedIn: number };

/** One node's part in the choice of one value. It answers a message with at most one message. */
export class Paxos {
  chosen: string | undefined;
  #promised = 0;
  #accepted = { acceptedIn: 0, value: "" };
  #proposal = { ballot: 0, acceptedIn: 0, value: "", voters: new Set<string>() };
  #votes = new Map<number, Set<string>>();

  /** No two proposals may have the same ballot. */
  propose(ballot: number, value: string): Message {
    this.#proposal = { ballot, acceptedIn: 0, value, voters: new Set() };
    return { type: "prepare", ballot, acceptedIn: 0, value: "" };
  }

  receive(from: string, { type, ballot, value, acceptedIn }: Message): Message | undefined {
    const proposal = this.#proposal;
    if (type === "prepare" && ballot > this.#promised) {
      this.#promised = ballot;
      return { type: "promise", ballot, ...this.#accepted };
    }
    if (type === "promise" && ballot === proposal.ballot && proposal.voters.size < 2) {
      if (acceptedIn > 0) Object.assign(proposal, { acceptedIn, value });
      if (proposal.voters.add(from).size === 2) return { type: "accept", ballot, acceptedIn: 0, value: proposal.value };
    }
    if (type === "accept" && ballot >= this.#promised) {
      this.#promised = ballot;
      this.#accepted = { acceptedIn: ballot, value };
      return { type: "accepted", ballot, ...this.#accepted };
    }
    if (type === "accepted" && this.#votes.getOrInsert(ballot, new Set()).add(from).size === 2) this.chosen = value;
    return undefined;
  }
}
