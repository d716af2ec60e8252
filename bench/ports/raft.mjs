// The core of a Raft key-value store. It has no I/O: a host calls tick, receive, put and get, and then carries out take().
// MISTAKE in the environment switches one planted mistake on. Without it, the core is meant to be correct.
const { MISTAKE } = process.env;

const ELECTION_TICKS = 5; // a timeout is 5 to 9 ticks
const BATCH = 3; // entries in one message
const SNAPSHOT_EVERY = 20; // applied entries

export class Raft {
  // Stored.
  term = 0;
  votedFor = null;
  snapshot = { index: 0, term: 0, data: [] };
  log = []; // the entries after the snapshot
  // Volatile.
  role = "follower";
  leader = null;
  commitIndex = 0;
  applied = 0;
  data = new Map();
  #ticksLeft = 0;
  #votes = [];
  #progress = new Map(); // peer -> { next, match, round }
  #round = 0; // counts the leader's broadcasts, by which reads are confirmed
  #writes = new Map(); // index -> { term, done }
  #reads = [];
  #output = { records: [], now: [], later: [] };

  /** @param records  All that the host has stored, oldest first. */
  constructor({ id, peers, records, random }) {
    Object.assign(this, { id, peers, random, quorum: ((peers.length + 1) >> 1) + 1 });
    for (const record of records) {
      if (record.snapshot) Object.assign(this, { snapshot: record.snapshot, log: [] });
      if (record.term !== undefined) Object.assign(this, { term: record.term, votedFor: record.votedFor });
      if (record.entries) this.log.splice(record.from - this.snapshot.index - 1, Infinity, ...record.entries);
    }
    this.#restore();
    this.#storeAll();
    this.#resetTimer();
  }

  get lastIndex() {
    return this.snapshot.index + this.log.length;
  }

  entryAt(index) {
    return this.log[index - this.snapshot.index - 1];
  }

  termAt(index) {
    return index === this.snapshot.index ? this.snapshot.term : this.entryAt(index)?.term;
  }

  /**
   * The host sends `now` at once. It then stores and syncs `records`, and only then carries out `later`: messages, and
   * functions that answer clients. A record with a snapshot replaces all earlier ones.
   */
  take() {
    const output = this.#output;
    this.#output = { records: [], now: [], later: [] };
    return output;
  }

  tick() {
    if (this.role === "leader") this.#broadcast();
    else if (--this.#ticksLeft <= 0) this.#campaign();
    else if (this.role === "candidate") this.#askForVotes();
  }

  /** `done` gets { status: "ok" }, or "refused" if the write will never happen. It may also never be called. */
  put(key, value, done) {
    if (this.role !== "leader") return this.#answer(done, { status: "refused", leader: this.leader });
    this.#append(this.lastIndex + 1, [{ term: this.term, key, value }]);
    this.#writes.set(this.lastIndex, { term: this.term, done });
    this.#broadcast();
  }

  get(key, done) {
    if (this.role !== "leader") return this.#answer(done, { status: "refused", leader: this.leader });
    this.#reads.push({ key, done, round: this.#round + 1 });
    this.#broadcast();
    this.#serveReads();
  }

  receive(message) {
    if (message.term > this.term) {
      this.#follow(null);
      this.term = message.term;
      this.votedFor = null;
      this.#storeVote();
    }
    if (message.type === "vote") this.#onVote(message);
    else if (message.type === "voted") this.#onVoted(message);
    else if (message.type === "appended") this.#onAppended(message);
    else if (message.term < this.term) this.#send(message.from, { type: "appended", ok: false, round: 0 });
    else {
      this.#follow(message.from);
      this.#resetTimer();
      if (message.type === "append") this.#onAppend(message);
      else this.#onSnapshot(message);
    }
  }

  // Elections.

  #campaign() {
    this.role = "candidate";
    this.leader = null;
    this.term++;
    this.votedFor = this.id;
    this.#storeVote();
    this.#votes = [this.id];
    this.#resetTimer();
    this.#askForVotes();
  }

  #askForVotes() {
    const request = { type: "vote", lastIndex: this.lastIndex, lastTerm: this.termAt(this.lastIndex) };
    for (const peer of this.peers) if (!this.#votes.includes(peer)) this.#send(peer, request);
  }

  #onVote({ from, term, lastIndex, lastTerm }) {
    const ownTerm = this.termAt(this.lastIndex);
    const isCurrent = lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.lastIndex);
    const granted = term === this.term && (this.votedFor ?? from) === from && isCurrent;
    if (granted) {
      this.votedFor = from;
      this.#storeVote();
      this.#resetTimer();
    }
    this.#send(from, { type: "voted", granted });
  }

  #onVoted({ from, term, granted }) {
    if (this.role !== "candidate" || !granted) return;
    if (term !== this.term && MISTAKE !== "old-vote-counted") return;

    if (this.#votes.includes(from) && MISTAKE !== "vote-counted-twice") return;
    this.#votes.push(from);
    if (this.#votes.length < this.quorum) return;
    this.role = "leader";
    this.leader = this.id;
    this.#progress = new Map(this.peers.map((peer) => [peer, { next: this.lastIndex + 1, match: 0, round: 0 }]));
    this.#append(this.lastIndex + 1, [{ term: this.term }]);
    this.#broadcast();
  }

  #follow(leader) {
    this.role = "follower";
    this.leader = leader;
    for (const { done } of this.#reads.splice(0)) this.#answer(done, { status: "refused", leader });
  }

  #resetTimer() {
    this.#ticksLeft = ELECTION_TICKS + Math.floor(this.random() * ELECTION_TICKS);
  }

  // The leader.

  #broadcast() {
    this.#round++;
    for (const peer of this.peers) this.#replicate(peer);
  }

  /** It does not wait for answers: `next` moves on at once, and a refusal takes it back. */
  #replicate(peer) {
    const progress = this.#progress.get(peer);
    const { snapshot, commitIndex } = this;
    const round = this.#round;
    if (progress.next <= snapshot.index) {
      this.#send(peer, { type: "snapshot", snapshot, round });
      progress.next = snapshot.index + 1;
      return;
    }
    const prev = progress.next - 1;
    const entries = this.log.slice(prev - snapshot.index, prev - snapshot.index + BATCH);
    this.#send(peer, { type: "append", prev, prevTerm: this.termAt(prev), entries, commitIndex, round });
    progress.next += entries.length;
  }

  #onAppended({ from, term, ok, index, round }) {
    if (this.role !== "leader" || term !== this.term || index === undefined) return;
    const progress = this.#progress.get(from);
    progress.round = Math.max(progress.round, round);
    if (ok) {
      progress.match = Math.max(progress.match, MISTAKE === "match-from-length" ? this.lastIndex : index);
      progress.next = Math.max(progress.next, index + 1);
      this.#advanceCommit();
      if (progress.next <= this.lastIndex) this.#replicate(from);
    } else {
      progress.next = Math.min(progress.next, index + 1);
      this.#replicate(from);
    }
    this.#serveReads();
  }

  /** The highest value that a majority has reached. The leader itself has reached any. */
  #reached(field) {
    const values = Array.from(this.#progress.values(), (progress) => progress[field]);
    return values.sort((a, b) => b - a)[this.quorum - 2];
  }

  #advanceCommit() {
    const index = this.#reached("match");
    if (this.termAt(index) === this.term) this.#commit(index);
  }

  #serveReads() {
    if (this.#reads.length === 0) return;
    if (this.termAt(this.commitIndex) !== this.term && MISTAKE !== "read-before-noop") return;

    const confirmed = MISTAKE === "read-unconfirmed" ? Infinity : this.#reached("round");
    while (this.#reads[0]?.round <= confirmed) {
      const { key, done } = this.#reads.shift();
      this.#answer(done, { status: "ok", value: this.data.get(key) ?? null });
    }
  }

  // The follower.

  #onAppend({ from, prev, prevTerm, entries, commitIndex, round }) {
    if (prev < this.snapshot.index) return this.#acknowledge(from, this.snapshot.index, round);
    if (this.termAt(prev) !== prevTerm) {
      // The leader should go on after the end of this log, or before the whole term that does not match.
      let index = Math.min(prev - 1, this.lastIndex);
      while (index > this.commitIndex && this.termAt(index) === this.termAt(prev)) index--;
      return this.#send(from, { type: "appended", ok: false, index, round });
    }
    const known =
      MISTAKE === "late-append-truncates" ? 0 : entries.findIndex(({ term }, i) => this.termAt(prev + 1 + i) !== term);
    if (known >= 0 && entries.length > 0) this.#append(prev + 1 + known, entries.slice(known));

    const lastNew = prev + entries.length;
    this.#commit(Math.min(commitIndex, lastNew));
    this.#acknowledge(from, lastNew, round);
  }

  #onSnapshot({ from, snapshot, round }) {
    const isKnown = snapshot.index <= this.commitIndex || this.termAt(snapshot.index) === snapshot.term;
    if (isKnown && MISTAKE !== "stale-snapshot") this.#commit(snapshot.index);
    else {
      this.snapshot = snapshot;
      this.log = [];
      this.#restore();
      this.#storeAll();
    }
    this.#acknowledge(from, snapshot.index, round);
  }

  #acknowledge(to, index, round) {
    this.#send(to, { type: "appended", ok: true, index, round });
  }

  // The log and the data.

  #append(from, entries) {
    this.log.splice(from - this.snapshot.index - 1, Infinity, ...entries);
    this.#output.records.push({ from, entries });
  }

  #commit(index) {
    if (index <= this.commitIndex) return;
    this.commitIndex = index;
    while (this.applied < index) {
      const { term, key, value } = this.entryAt(++this.applied);
      if (key !== undefined) this.data.set(key, value);
      const write = this.#writes.get(this.applied);
      if (write === undefined) continue;
      this.#writes.delete(this.applied);
      const isOwn = write.term === term;
      this.#answer(write.done, isOwn ? { status: "ok" } : { status: "refused", leader: this.leader });
    }
    if (this.applied - this.snapshot.index < SNAPSHOT_EVERY) return;
    const snapshot = { index, term: this.termAt(index), data: [...this.data] };
    this.log = this.log.slice(index - this.snapshot.index);
    this.snapshot = snapshot;
    this.#storeAll();
  }

  #restore() {
    this.data = new Map(this.snapshot.data);
    this.commitIndex = this.applied = this.snapshot.index;
    this.#writes.clear();
  }

  #vote() {
    return { term: this.term, votedFor: this.votedFor };
  }

  #storeVote() {
    this.#output.records.push(this.#vote());
  }

  #storeAll() {
    const { snapshot, log } = this;
    this.#output.records = [{ snapshot, ...this.#vote(), from: snapshot.index + 1, entries: [...log] }];
  }

  #send(to, message, when = "later") {
    this.#output[when].push({ ...message, from: this.id, to, term: this.term });
  }

  #answer(done, answer) {
    this.#output.later.push(() => done(answer));
  }
}
