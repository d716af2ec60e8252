// A server of the chain. Writes enter at the head and flow to the tail, which answers reads while it has a lease.
// The log of a member is always a prefix of its predecessor's.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { openJournal } from "../journal.mjs";
import { call, serve } from "../rpc.mjs";

const { ID } = process.env;
const HEARTBEAT_MS = 2_000;
/** Shorter than the master's session. */
const LEASE_MS = 8_000;
const CALL_MS = 3_000;

let config = { epoch: 0, chain: [], joining: null };
let leaseUntil = 0;
let caughtUpIn = 0;
let since, journal;
let log = [];
/** The length of the successor's log, as far as it is known in this epoch. */
let successorLength = 0;

const position = () => config.chain.findIndex(({ id }) => id === ID);

function adopt(next) {
  config = next;
  successorLength = 0;
  const member = config.chain[position()];
  if (member === undefined || member.since === since) return;
  // A server that joins again starts with an empty log, since its old one may have writes that the chain never got.
  since = member.since;
  journal = openJournal(`chain-${since}.log`);
  log = journal.recovered;
}

function append(entries) {
  if (entries.length === 0) return;
  journal.append(entries);
  log = log.concat(entries);
}

/** Resolves when the tail has all that this server's log has now. */
async function passOn() {
  const { epoch, chain } = config;
  if (position() < 0) throw new Error("not a member");
  const successor = chain[position() + 1];
  if (successor === undefined) return;
  const request = { type: "replicate", epoch, from: successorLength, entries: log.slice(successorLength) };
  const length = await call(successor.id, request, CALL_MS);
  if (config.epoch === epoch) successorLength = Math.max(successorLength, length);
}

serve({
  async replicate({ epoch, from, entries }) {
    if (epoch !== config.epoch) throw new Error("another epoch");
    if (from > log.length) throw new Error("a gap in the log");
    append(entries.slice(log.length - from));
    caughtUpIn = epoch;
    await passOn();
    return from + entries.length;
  },
  async write({ key, value }) {
    if (position() !== 0) throw new Error("not the head");
    append([{ key, value }]);
    await passOn();
    return { value };
  },
  read({ key }) {
    if (config.chain.at(-1)?.id !== ID || config.joining === ID) throw new Error("not the tail");
    const value = log.findLast((entry) => entry.key === key)?.value;
    if (performance.now() >= leaseUntil) throw new Error("no lease");
    return { value };
  },
});

async function route(request) {
  const key = request.url.split("/").at(-1);
  if (config.epoch === 0) throw new Error("no chain yet");
  if (request.method === "GET") return call(config.chain.at(-1).id, { type: "read", key }, CALL_MS);
  const { value } = await json(request);
  return call(config.chain[0].id, { type: "write", key, value }, CALL_MS);
}

async function sendHeartbeat() {
  const sentAt = performance.now();
  const next = await call("master", { type: "heartbeat", id: ID, caughtUpIn }, HEARTBEAT_MS);
  if (next.epoch < config.epoch) return;
  if (next.epoch > config.epoch) adopt(next);
  leaseUntil = Math.max(leaseUntil, sentAt + LEASE_MS);
  // This fills a new tail, and completes writes that a failure has interrupted.
  if (position() === 0) await passOn();
}

const beat = () => sendHeartbeat().catch((error) => console.log(`heartbeat: ${error.message}`));
setInterval(beat, HEARTBEAT_MS);
await beat();

createServer((request, response) => {
  response.setHeader("content-type", "application/json");
  route(request).then(
    (result) => response.end(JSON.stringify(result)),
    (error) => response.writeHead(503).end(JSON.stringify({ error: error.message })),
  );
}).listen(8000);
