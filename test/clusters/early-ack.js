// Raft over TCP, with a set as its state machine.
// The bug: a follower acknowledges entries before it has synced them, and syncs once a second.
import { isFixed, isMajority, openLog, openTcp, peers, Refusal, self, serve } from "./kit.js";

const disk = openLog();
let term = 0;
let votedFor = null;
const entries = [{ term: 0 }];
for (const record of disk.records) {
  if (record.entries === undefined) ({ term, votedFor } = record);
  else entries.splice(record.at, Infinity, ...record.entries);
}

let role = "follower";
let votes = new Set();
let followers = new Map();
let applied = 0;
let electionTimer;
const elements = new Set();
const waiting = new Map();

function enterTerm(next, vote) {
  term = next;
  votedFor = vote;
  disk.save({ term, votedFor });
}

function store(at, fresh) {
  entries.splice(at, Infinity, ...fresh);
  disk.write({ at, entries: fresh });
  if (isFixed || role === "leader") disk.sync();
}

function awaitLeader() {
  clearTimeout(electionTimer);
  electionTimer = setTimeout(campaign, 500 + Math.random() * 500);
}

function campaign() {
  awaitLeader();
  if (role === "leader") return;
  role = "candidate";
  enterTerm(term + 1, self);
  votes = new Set([self]);
  for (const peer of peers) send(peer, { type: "ask-vote", term, last: [entries.at(-1).term, entries.length] });
}

function replicate() {
  for (const [peer, { next }] of role === "leader" ? followers : []) {
    const batch = entries.slice(next, next + 50);
    send(peer, { type: "append", term, at: next, before: entries[next - 1].term, batch, commit: applied });
  }
}

function propose(command) {
  if (role !== "leader") throw new Refusal("not the leader");
  store(entries.length, [{ term, ...command }]);
  replicate();
  return new Promise((resolve) => waiting.set(entries.at(-1), resolve));
}

function applyUpTo(index) {
  while (applied < index) {
    const entry = entries[++applied];
    if (entry.add !== undefined) elements.add(entry.add);
    elements.delete(entry.remove);
    waiting.get(entry)?.();
    waiting.delete(entry);
  }
}

const handlers = {
  "ask-vote"({ from, last }) {
    const isCurrent = (last[0] - entries.at(-1).term || last[1] - entries.length) >= 0;
    if (!isCurrent || (votedFor ?? from) !== from) return;
    enterTerm(term, from);
    awaitLeader();
    send(from, { type: "vote", term });
  },
  vote({ from }) {
    if (role !== "candidate" || !isMajority(votes.add(from).size)) return;
    role = "leader";
    followers = new Map(peers.map((peer) => [peer, { next: entries.length, stored: 0 }]));
    console.log(`leader of term ${term}`);
    void propose({});
  },
  append({ from, at, before, batch, commit }) {
    role = "follower";
    awaitLeader();
    if (entries[at - 1]?.term !== before) return send(from, { type: "mismatch", term, next: applied + 1 });
    const known = batch.findIndex((entry, i) => entries[at + i]?.term !== entry.term);
    if (known >= 0) store(at + known, batch.slice(known));
    applyUpTo(Math.min(commit, at + batch.length - 1));
    send(from, { type: "stored", term, index: at + batch.length - 1 });
  },
  mismatch({ from, next }) {
    if (role === "leader") followers.get(from).next = Math.min(next, entries.length);
  },
  stored({ from, index }) {
    if (role !== "leader") return;
    followers.set(from, { next: index + 1, stored: Math.max(index, followers.get(from).stored) });
    const copies = 1 + [...followers.values()].filter(({ stored }) => stored >= index).length;
    if (isMajority(copies) && entries[index].term === term) applyUpTo(index);
  },
};

const send = openTcp((message) => {
  if (message.term > term) {
    role = "follower";
    enterTerm(message.term, null);
  }
  if (message.term === term) handlers[message.type](message);
  else if (message.type === "append") send(message.from, { type: "mismatch", term, next: 1 });
});

awaitLeader();
setInterval(replicate, 100);
setInterval(disk.sync, 1000);
serve({ add: (add) => propose({ add }), remove: (remove) => propose({ remove }), read: () => [...elements] });
