// One program for each of Maelstrom's workloads. It keeps all its data in one value of a service, which it changes by compare-and-set.
// STORE names that service, or `local` for the node's own memory. BUG selects a mutant.
import { createInterface } from "node:readline";

const { KIND, STORE = "lin-kv", BUG } = process.env;
const waiting = new Map();
let self;
const local = {};
let lastId = 0;

const copy = (value) => JSON.parse(JSON.stringify(value));
const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));

function call(dest, body) {
  send(dest, { ...body, msg_id: ++lastId });
  return new Promise((resolve) => waiting.set(lastId, resolve));
}

async function transact(change) {
  if (STORE === "local") return change(local);
  for (;;) {
    const { value: from = {} } = await call(STORE, { type: "read", key: "data" });
    const to = copy(from);
    const result = change(to);
    if (JSON.stringify(from) === JSON.stringify(to)) return result;
    const request =
      BUG === "blind" ? { type: "write", value: to } : { type: "cas", from, to, create_if_not_exists: true };
    if ((await call(STORE, { ...request, key: "data" })).type !== "error") return result;
  }
}

const error = (code) => ({ type: "error", code });
const isDropped = (value) => BUG === "drops-zero" && !value;
const mapValues = (object, map) => Object.fromEntries(Object.entries(object).map(([k, v]) => [k, map(v, k)]));

function runStep(data, [f, key, value]) {
  if (f === "r") return [f, key, copy(data[key] ?? null)];
  data[key] = f === "w" ? value : [...(data[key] ?? []), value];
  return [f, key, value];
}

const handlers = {
  broadcast: (data, { message }) => void (isDropped(message) || (data.set ??= []).push(message)),
  add: (data, { element, delta }) => void (data.set ??= []).push(element ?? delta),
  read(data, { key }) {
    const { set = [] } = data;
    if (KIND === "lin-kv") return key in data ? { value: data[key] } : error(20);
    if (KIND.endsWith("counter")) return { value: set.reduce((sum, delta) => sum + delta, 0) };
    return KIND === "broadcast" ? { messages: set } : { value: set };
  },
  write: (data, { key, value }) => void (isDropped(value) || (data[key] = value)),
  cas(data, { key, from, to }) {
    if (BUG === "cas-creates") data[key] ??= from;
    if (data[key] !== from) return error(key in data ? 22 : 20);
    data[key] = to;
  },
  generate: (data) => ({ id: [(data.id = (data.id ?? 0) + 1)] }),
  txn: (data, { txn }) => ({ txn: txn.map((step) => runStep(data, step)) }),
  send(data, { key, msg }) {
    const log = (data[key] ??= []);
    const offset = 10 * log.length;
    log.push([offset, msg]);
    if (BUG === "repeats" && msg % 10 === 0) log.push([offset + 10, msg]);
    if (BUG === "forgets" && msg % 10 === 0) log.at(-1)[0] = -1;
    return { offset };
  },
  poll(data, { offsets }) {
    const skipped = BUG === "skips" && process.uptime() < 1 ? 1 : 0;
    const find = (from, key) => (data[key] ?? []).filter(([offset]) => offset >= from).slice(skipped, 20);
    const reverse = (records) => (BUG === "reverses" && process.uptime() < 1 ? records.reverse() : records);
    const msgs = mapValues(mapValues(offsets, find), reverse);
    return { msgs: BUG === "mixes-keys" ? mapValues(msgs, () => Object.values(msgs).flat()) : msgs };
  },
  commit_offsets: (data, { offsets }) => void Object.assign((data.committed ??= {}), offsets),
  list_committed_offsets: ({ committed = {} }) => ({
    offsets: mapValues(committed, (offset) => (BUG === "commits-ahead" ? offset + 50 : offset)),
  }),
};

async function answer(body) {
  if (body.type === "init") self = body.node_id;
  if (body.type === "topology") console.error(JSON.stringify(body.topology));
  if (body.type === "echo") return { echo: body.echo, ...(BUG === "wrong-type" && { type: "read_ok" }) };
  // Reads are stale for up to a second.
  if (BUG === "caches" && body.type === "read")
    return (local[Math.floor(process.uptime())] ??= transact((data) => handlers.read(data, body)));
  return body.type in handlers ? transact((data) => handlers[body.type](data, body)) : {};
}

for await (const line of createInterface({ input: process.stdin })) {
  const { src, body } = JSON.parse(line);
  if (body.in_reply_to !== undefined) waiting.get(body.in_reply_to)(body);
  else void answer(body).then((result) => send(src, { type: `${body.type}_ok`, ...result, in_reply_to: body.msg_id }));
}
