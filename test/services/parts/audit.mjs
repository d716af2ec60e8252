// No part of the service. Just before the run ends, it reads the store's own data, and prints the harm that they show.
import { setTimeout as sleep } from "node:timers/promises";
// #if redis
import { Redis } from "ioredis";
// #end
// #if sql
import pg from "pg";
// #end
import { ACCOUNTS } from "./config.mjs";

const { AT_MS, RECENT_MS, REFUSALS_MAX } = process.env;

/** For each series: how many invoices were ordered, and those that were issued, in order. */
const series = Object.fromEntries(ACCOUNTS.map((account) => [account.series, { ordered: 0, invoices: [] }]));
/** For each client: how many of its requests the ledger answered with 503. */
const refusals = {};

console.log("waiting");
await sleep(Number(AT_MS));
// #if sql
const db = new pg.Client("postgres://postgres@db/billing").on("error", () => {});
await db.connect();
for (const row of (await db.query("SELECT * FROM series")).rows) series[row.name].ordered = row.ordered;
for (const row of (await db.query("SELECT series, number, issued_at FROM invoices ORDER BY issued_at")).rows)
  series[row.series].invoices.push({ number: row.number, issuedAt: row.issued_at.getTime() });
await db.end();
// #end
// #if redis
const redis = new Redis("redis://redis");
for (const [name, found] of Object.entries(series)) {
  found.ordered = Number(await redis.hget("ordered", name));
  found.invoices = (await redis.lrange(`invoices:${name}`, 0, -1)).map((entry) => JSON.parse(entry));
}
redis.disconnect();
// #end
// #if ledger
const exported = await (await fetch("http://ledger/export")).json();
Object.assign(series, exported.series);
Object.assign(refusals, exported.refusals);
// #end

const isRecent = ({ issuedAt }) => issuedAt > Date.now() - Number(RECENT_MS);
const harms = new Set();
const counts = { lost: 0, repeated: 0 };

for (const { ordered, invoices } of Object.values(series)) {
  const numbers = new Set();
  const repeated = new Set();
  for (const invoice of invoices) {
    if (numbers.has(invoice.number)) harms.add(isRecent(invoice) ? "doubled" : "repeated");
    (numbers.has(invoice.number) ? repeated : numbers).add(invoice.number);
  }
  counts.repeated += repeated.size;
  // A gap among the recent numbers may still be filled.
  const settled = Math.max(0, ...invoices.filter((invoice) => !isRecent(invoice)).map(({ number }) => number));
  counts.lost += settled - [...numbers].filter((number) => number <= settled).length;
  if (counts.lost > 0) harms.add("lost");
  if (!numbers.has(ordered) && ordered > 0 && !invoices.some(isRecent)) harms.add("stopped");
}
if (Object.values(refusals).some((count) => count > Number(REFUSALS_MAX))) harms.add("flooded");

console.log(`harm: ${JSON.stringify([...harms].sort())}`);
if (process.env.PRINTS_COUNTS) console.log(`counts: ${JSON.stringify(counts)}`);
// A rule might excuse a service for a process that has ended.
setInterval(() => {}, 3_600_000);
