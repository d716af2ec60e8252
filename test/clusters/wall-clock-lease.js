// Paxos over UDP. The leader answers reads from its own copy for as long as it has a lease from a majority.
// The bug: the leader measures its lease by the wall clock.
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { createQueue, isFixed, isMajority, openLog, openUdp, peers, self } from "./kit.js";

const LEASE_MS = 1000;
const leaseClock = isFixed ? () => performance.now() : () => Date.now();
const log = openLog();
let state = log.records.at(-1) ?? { promised: 0, version: [0, 0], data: {} };
/** A process does not know which lease it granted before its start. */
let granted = { to: null, until: performance.now() + LEASE_MS };
let leading;
let highestBallot = state.promised;
let lastCall = 0;
const calls = new Map();
const compare = (a, b) => a[0] - b[0] || a[1] - b[1];

function change(changes) {
  state = { ...state, ...changes };
  log.save(state);
}

function vote({ type, from, ballot, version, data }) {
  const isLeased = granted.to !== from && performance.now() < granted.until;
  const isRefused = type === "prepare" ? isLeased || ballot <= state.promised : ballot < state.promised;
  if (isRefused) return { promised: state.promised };
  if (ballot > state.promised) change({ promised: ballot });
  if (type === "accept") granted = { to: from, until: performance.now() + LEASE_MS };
  if (type === "accept" && compare(version, state.version) > 0) change({ version, data });
  return { ...state, isGranted: true };
}

const send = openUdp((message) => {
  if (message.type !== "vote") return send(message.from, { type: "vote", id: message.id, ...vote(message) });
  highestBallot = Math.max(highestBallot, message.promised);
  calls.get(message.id)?.(message);
});

function askMajority(message) {
  const id = `${message.ballot}-${++lastCall}-${performance.now()}`;
  const votes = new Map([[self, vote({ ...message, from: self })]]);
  return new Promise((resolve, reject) => {
    if (!votes.get(self).isGranted) return reject(new Error("deposed"));
    calls.set(id, (answer) => {
      if (answer.isGranted) votes.set(answer.from, answer);
      if (isMajority(votes.size)) resolve([...votes.values()]);
    });
    for (const peer of peers) send(peer, { ...message, id });
    setTimeout(() => reject(new Error("no majority")), 200);
  }).finally(() => calls.delete(id));
}

/** Stores data at a majority, which also renews the lease. */
async function commit(term, data) {
  const askedAt = leaseClock();
  if (data !== term.proposed) term.count++;
  term.proposed = data;
  await askMajority({ type: "accept", ballot: term.ballot, version: [term.ballot, term.count], data });
  term.data = data;
  term.leaseEnd = askedAt + LEASE_MS * 0.8;
}

async function campaign() {
  const rank = [self, ...peers].sort().indexOf(self);
  const ballot = (Math.floor(Math.max(highestBallot, state.promised) / 10) + 1) * 10 + rank;
  const votes = await askMajority({ type: "prepare", ballot });
  const term = { ballot, count: 0 };
  await commit(term, votes.sort((a, b) => compare(b.version, a.version))[0].data);
  leading = term;
  console.log(`leading with ballot ${ballot}`);
}

const inTurn = createQueue();
const hasLease = () => leading !== undefined && leaseClock() < leading.leaseEnd;

async function tick() {
  if (hasLease()) await inTurn(() => commit(leading, leading.proposed)).catch(() => {});
  else if (performance.now() > granted.until) await inTurn(campaign).catch(() => {});
  setTimeout(tick, 100 + Math.random() * 200);
}
void tick();

createServer(async (request, response) => {
  const key = request.url.slice(1);
  try {
    const body = await text(request);
    if (!hasLease()) return response.writeHead(421).end("{}");
    if (request.method === "GET") return response.end(JSON.stringify({ value: leading.data[key] ?? null }));
    const term = leading;
    await inTurn(() => commit(term, { ...term.proposed, [key]: JSON.parse(body).value }));
    response.end("{}");
  } catch {
    response.writeHead(503).end("{}");
  }
}).listen(8000);
