// A store for every workload. The first node keeps the data and logs each request before it answers; the others forward to it.
// BUG selects a mutant.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { send } from "./connection.js";

const { BUG, ID, PRIMARY = "db1", DELAY_MS = 0, SCALE = 1 } = process.env;
const isPrimary = ID === PRIMARY || ID === "db" || BUG === "split";
const data = { values: {}, set: new Set(), count: 0, balances: [], queue: [], holder: 0, token: 0, lists: {} };
let requests = 0;
let readsSinceAdd = 0;
let gets = 0;

const operations = {
  // As if every second read went to a copy that never received a write.
  get: (key) => (BUG === "empty-copy" && ++gets % 2 === 0 ? null : (data.values[key] ?? null)),
  put: (key, value) => void (data.values[key] = value),
  cas(key, expected, value) {
    const matches = data.values[key] === expected || BUG === "blind-cas";
    if (matches) data.values[key] = value;
    return matches;
  },
  del: (key) => void (BUG === "keeps-deleted" || delete data.values[key]),
  add(element) {
    readsSinceAdd = 0;
    data.set.add(element);
  },
  remove: (element) => void (BUG === "keeps-deleted" || data.set.delete(element)),
  // As if each read went to one of several copies, of which one has a hole.
  elements: () => [...data.set].slice(BUG === "bad-copy" && [2, 3].includes(++readsSinceAdd % 8) ? 1 : 0),
  increment: (amount) => (data.count += BUG === "repeats" && requests % 20 === 0 ? 2 * amount : amount),
  count: () => data.count,
  accounts: (balances) => void (data.balances = balances),
  balances: () => data.balances,
  change: (account, amount) => (data.balances[account] += amount),
  transfer(from, to, amount) {
    if (data.balances[from] < amount) return false;
    if (BUG === "drops-transfers" && from === 0 && amount === 7) return true;
    data.balances[from] -= amount;
    if (BUG !== "keeps-money") data.balances[to] += amount;
    return true;
  },
  enqueue: (value) => data.queue.push(value),
  dequeue: () =>
    ((BUG === "repeats" && requests % 20 === 0) || (BUG === "peeks" && requests % 2 === 0)
      ? data.queue[0]
      : data.queue.shift()) ?? null,
  acquire(now) {
    if (data.holder !== 0 && now < data.expiry) return false;
    data.expiry = now + 500 * SCALE;
    return (data.holder = ++data.token);
  },
  renew(now, token) {
    if (data.holder !== token || now >= data.expiry) return false;
    data.expiry = now + 500 * SCALE;
    return true;
  },
  publish: (topic, value) => (data.lists[topic] ??= []).push(value) - 1,
  poll: (topic, offset) => [...(data.lists[topic] ?? []).entries()].slice(offset),
  commit: (topic, offset) => void (data.values[topic] = Math.max(offset, data.values[topic] ?? 0)),
  release: (token) => void (data.holder === token && (data.holder = 0)),
  transaction: (steps) =>
    steps.map(([f, key, value]) => {
      const list = (data.lists[key] ??= []);
      if (f === "append") list.push(value);
      return [f, key, f === "r" ? [...list] : value];
    }),
};

const lines = existsSync("log") && BUG !== "forgets" ? readFileSync("log", "utf8").split("\n").slice(0, -1) : [];
for (const [name, ...parameters] of lines.map((line) => JSON.parse(line))) operations[name](...parameters);
const isReadOnly = BUG === "read-only-after-restart" && existsSync("log");
const log = openSync("log", "a");
if (process.env.SYNCS_FOLDER) fsyncSync(openSync(".", "r"));

async function answer(call) {
  if (BUG === "no-forwarding" && !isPrimary) return [421, "not the leader"];
  if (BUG === "refuses" || (isReadOnly && ["add", "remove"].includes(call[0]))) return [503, "refused"];
  if (DELAY_MS > 0) await sleep(Number(DELAY_MS));
  if (!isPrimary) return [200, JSON.stringify(await send(PRIMARY, ...call))];
  const [name, ...parameters] = ["acquire", "renew"].includes(call[0]) ? call.toSpliced(1, 0, Date.now()) : call;
  requests++;
  appendFileSync(log, `${JSON.stringify([name, ...parameters])}\n`);
  fsyncSync(log);
  return [200, JSON.stringify(operations[name](...parameters) ?? null)];
}

createServer(async (request, response) => {
  const [status, body] = await json(request)
    .then(answer)
    .catch(() => [503, "no answer from db1"]);
  response.writeHead(status).end(body);
}).listen(3000);
