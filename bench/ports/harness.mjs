// The rival: a hand-written simulator of Raft's core. Its network and its disks are arrays, and it records nothing.
import { Raft } from "./raft.mjs";
import { createRandom, END_MS, LATE_MS, STORM_MS, TICK_MS } from "./storm.mjs";

class World {
  #now = 0;
  /** One list of events for each millisecond. */
  #queue = Array.from({ length: END_MS });
  #nodes = new Map();
  #cut;
  #storm;
  #random;
  #invariants;

  constructor({ seed, ids, storm, invariants }) {
    this.#storm = storm;
    this.#random = createRandom(-seed);
    this.#invariants = invariants;
    for (const id of ids) this.#nodes.set(id, { id, peers: ids.filter((peer) => peer !== id), disk: [] });
    for (const node of this.#nodes.values()) this.#start(node);
    for (const cut of storm.cuts) {
      this.#after(cut.at, () => (this.#cut = cut));
      this.#after(cut.at + cut.length, () => (this.#cut = undefined));
    }
    for (const { at, length, node } of storm.crashes) {
      this.#after(at, () => this.#crash(this.#nodes.get(node)));
      this.#after(at + length, () => this.#start(this.#nodes.get(node)));
    }
  }

  run() {
    for (; this.#now < END_MS; this.#now++) for (const event of this.#queue[this.#now] ?? []) event();
  }

  #after(delayMs, event) {
    const at = this.#now + Math.max(1, Math.floor(delayMs));
    if (at < END_MS) (this.#queue[at] ??= []).push(event);
  }

  #happens(fault) {
    return this.#now < STORM_MS && this.#random() * 100 < this.#storm.percents[fault];
  }

  #isCut({ from, to }) {
    const { node, shape } = this.#cut ?? {};
    return (from === node && shape !== "deaf") || (to === node && shape !== "mute");
  }

  #send = (message) => {
    if (this.#isCut(message) || this.#happens("loss")) return;
    for (let copies = this.#happens("duplicate") ? 2 : 1; copies > 0; copies--) {
      const jitterMs = this.#now < STORM_MS ? this.#random() * this.#storm.jitterMs : 0;
      const deliver = () => this.#step(this.#nodes.get(message.to), (raft) => raft.receive(message));
      this.#after(1 + jitterMs + (this.#happens("reorder") ? LATE_MS : 0), deliver);
    }
  };

  #start(node) {
    const raft = new Raft({ id: node.id, peers: node.peers, records: node.disk, random: this.#random });
    Object.assign(node, { raft, waiting: [], unsynced: [], isSyncing: false });
    const every = (periodMs, act) =>
      this.#after(periodMs, () => {
        if (node.raft !== raft) return;
        this.#step(node, act);
        every(periodMs, act);
      });
    every(TICK_MS, () => raft.tick());
    every(this.#storm.requestMs, this.#invariants.request);
  }

  #crash(node) {
    this.#store(node, node.unsynced.slice(0, Math.floor(this.#random() * (node.unsynced.length + 1))));
    node.raft = undefined;
  }

  #step(node, act) {
    if (node.raft === undefined) return;
    const output = this.#invariants.step(node.raft, act);
    output.now.forEach(this.#send);
    node.waiting.push(output);
    if (!node.isSyncing) this.#sync(node);
  }

  #sync(node) {
    const { raft } = node;
    const outputs = node.waiting.splice(0);
    const finish = () => {
      if (node.raft !== raft) return;
      this.#store(node, node.unsynced.splice(0));
      node.isSyncing = false;
      for (const { later } of outputs)
        for (const effect of later)
          if (typeof effect === "function") effect();
          else this.#send(effect);
      if (node.waiting.length > 0) this.#sync(node);
    };
    node.unsynced = outputs.flatMap(({ records }) => records);
    node.isSyncing = true;
    if (node.unsynced.length > 0) this.#after(this.#storm.syncMs, finish);
    else finish();
  }

  #store(node, records) {
    for (const record of records)
      if (record.snapshot === undefined) node.disk.push(record);
      else node.disk = [record];
  }
}

/** @returns the message of the broken invariant, if there is one. */
export function runSeed(setting) {
  try {
    new World(setting).run();
    return undefined;
  } catch (error) {
    return error.message;
  }
}
