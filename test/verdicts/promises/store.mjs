// A replicated log of events, from which each member derives keys, counters and notes. Members push each event, and pull what they
// have missed. With MODE=sync, a write is acknowledged only once all members have it, so reads are fresh.
import { randomUUID } from "node:crypto";
import { appendFileSync, closeSync, existsSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

const { ID, PEERS, BUG, MODE, TOKEN, CHAT_MS } = process.env;
const peers = PEERS.split(",");
const events = new Map();

function parseLine(line) {
  try {
    return [JSON.parse(line)];
  } catch {
    return [];
  }
}
function isLoaded({ at }) {
  if (BUG === "loads-with-holes") return at % 3 !== 0;
  return BUG === "loads-only-old" ? at < 25 : BUG !== "never-loads";
}
if (existsSync("log"))
  for (const event of readFileSync("log", "utf8").split("\n").flatMap(parseLine).filter(isLoaded))
    events.set(event.id, event);
appendFileSync("log", "", { flush: true });
const folder = openSync(".", "r");
fsyncSync(folder);
closeSync(folder);

function store(event) {
  if (events.has(event.id)) return;
  // The leading line break ends a torn record.
  appendFileSync("log", `\n${JSON.stringify(event)}`, { flush: BUG !== "no-fsync" });
  events.set(event.id, event);
}

async function call(peer, path, body) {
  const options = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(600) };
  return (await fetch(`http://${peer}:8000/${path}`, options)).json();
}

async function write(fields) {
  const at = BUG === "wall-clock" ? Date.now() : Math.max(0, ...[...events.values()].map((event) => event.at)) + 1;
  const event = { ...fields, id: randomUUID(), at };
  store(event);
  const push = (peer) =>
    call(peer, "push", event).catch((error) => {
      if (BUG === "retry-twice") return call(peer, "push", { ...event, id: `${event.id} again` });
      throw error;
    });
  const pushes = Promise.allSettled(peers.map(push));
  const isCopied = MODE === undefined || (await pushes).every(({ status }) => status === "fulfilled");
  return isCopied || MODE === "best-effort" ? [200, { id: event.id }] : [503, {}];
}

function list(type, key) {
  const own = [...events.values()].filter((event) => event.type === type && event.key === (key ?? event.key));
  return own.sort((a, b) => a.at - b.at || (a.id < b.id ? -1 : 1));
}

function route(method, [kind, key], body) {
  if (kind === "push") return [200, store(body) ?? {}];
  if (kind === "pull") return [200, [...events.values()].filter(({ id }) => !body.includes(id))];
  if (method !== "GET") return write({ type: kind, key, value: body?.value });
  if (kind === "counters") return [200, { total: list(kind, key).reduce((sum, { value }) => sum + value, 0) }];
  if (kind === "notes" && key === undefined)
    return [200, list(kind).map(({ id, value }) => ({ id, value, age: Date.now() }))];
  const value = (kind === "notes" ? events.get(key) : list(kind, key).at(-1))?.value;
  return value === undefined ? [404, {}] : [200, { value, servedBy: ID }];
}

createServer(async (request, response) => {
  const path = request.url.split("/").slice(1);
  const body = await text(request).catch(() => undefined);
  if (body === undefined) return;
  const isAllowed = ["push", "pull"].includes(path[0]) || request.headers.authorization === TOKEN;
  const [status, answer] = isAllowed
    ? await route(request.method, path, body === "" ? undefined : JSON.parse(body))
    : [401, {}];
  response.writeHead(status).end(JSON.stringify(answer));
}).listen(8000);

// Messages that repair nothing.
if (CHAT_MS !== undefined)
  for (const peer of peers) setInterval(() => call(peer, "pull", [...events.keys()]).catch(() => {}), CHAT_MS);

let turn = 0;
if (BUG !== "no-repair")
  setInterval(async () => {
    const missed = await call(peers[turn++ % peers.length], "pull", [...events.keys()]).catch(() => []);
    missed.forEach(store);
  }, 3000);
