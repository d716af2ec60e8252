// A peer of a key-value store with its own election. The leader sends its whole state to the peers that lack it.
// It is the peer of `test/costs/peers`, without the switches for mistakes.
import { channel } from "node:diagnostics_channel";
import { BEAT_MS, CALL_MS, listen, load, save, sleep } from "./kit.mjs";
import { openLinks } from "./links.mjs";

const { ID, PEERS, ELECTION, STANDBY, TELL, TRANSPORT } = process.env;
/** A peer that has heard a leader supports no other one for this long. */
const PROMISE_MS = 1500;
const LEASE_MS = 0.8 * PROMISE_MS;
const STEP_DOWN_MS = ELECTION === "lease" ? LEASE_MS : 2 * PROMISE_MS;
const QUEUE_MS = 1500;

const peers = PEERS.split(",");
const size = peers.length + 1;
const quorum = Math.floor(size / 2) + 1;
const now = () => performance.now();
const leaseClock = () => performance.now();

let { term, state } = load({ term: 0, state: { term: 0, seq: 0, data: {} } });
let heardAt = now();
let leader, committed, campaign, campaignAt;
let lastId = 0;
/** By peer: its latest acknowledgement. */
const acks = new Map();
/** By id: the replications and the forwarded requests that are open. */
const rounds = new Map();
const forwarded = new Map();

const leads = () => leader === ID;
const isNewer = (a, b) => a.term > b.term || (a.term === b.term && a.seq > b.seq);
const countAcks = (ms) => 1 + [...acks.values()].filter(({ at }) => leaseClock() - at < ms).length;
const countNeeded = () => quorum;
const hasQuorum = (ms) => countAcks(ms) >= countNeeded();
const hearsLeader = () => (leads() ? hasQuorum(LEASE_MS) : now() - heardAt < PROMISE_MS);
const outranks = (id) => ELECTION === "bully" && leader !== undefined && id > leader;
const supports = (id) => !hearsLeader() || outranks(id);
const readsAlone = () => ELECTION === "lease" && hasQuorum(LEASE_MS);

const sendNote = openLinks(TRANSPORT, onNote);
const send = (to, note) => sendNote(to, { from: ID, term, ...note });

function persist() {
  save({ term, state });
}

function tell(role) {
  if (TELL === "role") channel("faultline:role").publish(role);
  if (TELL === "term") channel("faultline:role").publish({ value: role, term });
}

function setLeader(id) {
  if (leads() !== (id === ID)) tell(id === ID ? "leader" : "follower");
  leader = id;
  if (leads()) return;
  committed = undefined;
  campaign = undefined;
  for (const { resolve } of rounds.values()) resolve(false);
  rounds.clear();
}

function postponeCampaign() {
  const turn = ELECTION === "bully" ? peers.filter((peer) => peer > ID).length / size : Math.random();
  campaignAt = now() + PROMISE_MS + 50 + turn * 600;
}

/** Resolves with true once a quorum has the present state, and still follows this leader. */
function replicate() {
  return new Promise((resolve) => {
    const id = ++lastId;
    rounds.set(id, { resolve, state, agreed: new Set([ID]), until: now() + CALL_MS });
    for (const peer of peers)
      send(peer, { type: "beat", id, at: leaseClock(), state: acks.get(peer)?.seq === state.seq ? undefined : state });
    settle(id);
  });
}

function settle(id) {
  const round = rounds.get(id);
  if (round.agreed.size < countNeeded()) return;
  if (committed === undefined || isNewer(round.state, committed)) committed = round.state;
  rounds.delete(id);
  round.resolve(true);
}

/** A poll asks whether a vote would succeed, and changes nothing. */
function ask(type) {
  if (type === "vote") {
    term += 1;
    persist();
    setLeader(undefined);
  }
  campaign = { id: ++lastId, type, at: leaseClock(), agreed: new Set([ID]), best: state };
  for (const peer of peers) send(peer, { type, id: campaign.id });
  postponeCampaign();
  if (type === "poll") campaignAt -= PROMISE_MS - BEAT_MS;
}

function lead({ best, agreed, at }) {
  state = { ...best, term, seq: 0 };
  persist();
  acks.clear();
  for (const peer of agreed) if (peer !== ID) acks.set(peer, { at });
  campaign = undefined;
  setLeader(ID);
  void replicate();
}

const handlers = {
  poll: ({ from, id }) => supports(from) && send(from, { type: "yes", id }),
  vote({ from, id }, isNewTerm) {
    if (!isNewTerm) return;
    heardAt = now();
    postponeCampaign();
    send(from, { type: "yes", id, state });
  },
  yes(note) {
    if (campaign?.id !== note.id) return;
    if (note.state !== undefined && isNewer(note.state, campaign.best)) campaign.best = note.state;
    if (campaign.agreed.add(note.from).size < quorum) return;
    if (campaign.type === "poll") ask("vote");
    else if (note.term === term) lead(campaign);
  },
  beat(note) {
    if (note.term < term) return send(note.from, { type: "stale" });
    setLeader(note.from);
    heardAt = now();
    postponeCampaign();
    if (note.state !== undefined && isNewer(note.state, state)) {
      state = note.state;
      persist();
    }
    send(note.from, { type: "ack", id: note.id, at: note.at, stateTerm: state.term, seq: state.seq });
    if (outranks(ID)) ask("poll");
  },
  ack({ from, id, at, stateTerm, seq, term: theirs }) {
    if (!leads() || theirs !== term) return;
    if (stateTerm !== term) return void acks.delete(from);
    acks.set(from, { at, seq });
    if (!(seq >= rounds.get(id)?.state.seq)) return;
    rounds.get(id).agreed.add(from);
    settle(id);
  },
  forward: async ({ from, id, key, value }) => send(from, { type: "answer", id, answer: await serve(key, value) }),
  answer: ({ id, answer }) => forwarded.get(id)?.resolve(answer),
};

function onNote(note) {
  if (note.type === "vote" && !supports(note.from)) return;
  const isNewTerm = note.term > term && note.type !== "poll";
  if (isNewTerm) {
    term = note.term;
    persist();
    setLeader(undefined);
  }
  void handlers[note.type]?.(note, isNewTerm);
}

async function serve(key, value) {
  if (!leads() || committed === undefined) return [STANDBY === "misdirected" ? 421 : 503, "not the leader"];
  if (value === undefined) {
    const isAlone = readsAlone();
    const stored = (isAlone ? committed : state).data[key];
    return isAlone || (await replicate()) ? [200, stored ?? null] : [504, "no quorum"];
  }
  state = { ...state, seq: state.seq + 1, data: { ...state.data, [key]: value } };
  persist();
  return (await replicate()) ? [200, value] : [504, "no quorum"];
}

function forward(key, value) {
  const id = ++lastId;
  send(leader, { type: "forward", id, key, value });
  const answered = new Promise((resolve) => forwarded.set(id, { resolve, until: now() + CALL_MS }));
  return answered.finally(() => forwarded.delete(id));
}

async function route(key, value) {
  const knowsLeader = () => leader !== undefined && hearsLeader();
  const until = now() + (STANDBY === "queue" ? QUEUE_MS : 0);
  while (!leads() && !knowsLeader() && now() < until) await sleep(100);
  if (leads() || !knowsLeader()) return serve(key, value);
  if (STANDBY === "redirect") return [307, leader];
  return STANDBY === "forward" || STANDBY === "queue" ? forward(key, value) : serve(key, value);
}

function tick() {
  for (const [id, { resolve, until }] of rounds) if (now() > until && rounds.delete(id)) resolve(false);
  for (const { resolve, until } of forwarded.values()) if (now() > until) resolve([504, "the leader did not answer"]);
  if (leads() && !hasQuorum(STEP_DOWN_MS)) {
    setLeader(undefined);
    postponeCampaign();
  }
  if (leads()) void replicate();
  else if (now() >= campaignAt) ask("poll");
}

tell("follower");
listen(route);
postponeCampaign();
for (;;) {
  await sleep(leads() ? BEAT_MS : Math.max(1, Math.min(BEAT_MS, campaignAt - now())));
  tick();
}
