// The judge that both simulators share: figure 3 of the Raft paper, and that a read sees all that was committed before it.
import assert from "node:assert/strict";

/** The invariants of one run. Each method throws if one is broken. */
export class Invariants {
  steps = 0;
  /** By term. */
  #leaders = new Map();
  /** By index: the term of the entry, and the term in which it was committed. */
  #committed = [];
  #writes = 0;

  /** Lets `act` make one step of a core. @returns the core's output. */
  step(raft, act) {
    const { term, commitIndex } = raft;
    this.steps++;
    act(raft);
    assert(raft.term >= term && raft.commitIndex >= commitIndex, "a term or a commit index fell");
    assert(raft.commitIndex <= raft.lastIndex, "a committed entry left the log");
    for (let index = Math.max(commitIndex + 1, raft.snapshot.index); index <= raft.commitIndex; index++) {
      const entry = (this.#committed[index] ??= { term: raft.termAt(index), committedIn: raft.term });
      assert(entry.term === raft.termAt(index), "two entries are committed at one index");
    }
    if (raft.role === "leader" && this.#leaders.get(raft.term) !== raft.id) this.#checkNewLeader(raft);
    return raft.take();
  }

  /** One request of a client, which is a write or a read in turn. */
  request = (raft) => {
    if (this.steps % 2 === 0) return raft.put("key", ++this.#writes, () => {});
    const latest = this.#committed.length - 1;
    raft.get("key", ({ status }) =>
      assert(status !== "ok" || raft.applied >= latest, "a read missed a committed entry"),
    );
  };

  #checkNewLeader(raft) {
    assert(!this.#leaders.has(raft.term), "two leaders in one term");
    this.#leaders.set(raft.term, raft.id);
    this.#committed.forEach(({ term, committedIn }, index) => {
      const isDue = committedIn <= raft.term && index >= raft.snapshot.index;
      assert(!isDue || raft.termAt(index) === term, "a leader lacks a committed entry");
    });
  }
}
