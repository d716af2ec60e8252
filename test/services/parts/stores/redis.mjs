import { Redis } from "ioredis";
import { TIMEOUT_MS } from "./config.mjs";
import { report } from "./log.mjs";

// A command fails when its connection is lost, and is never sent a second time.
const redis = new Redis("redis://redis", {
  commandTimeout: TIMEOUT_MS,
  maxRetriesPerRequest: 0,
  retryStrategy: () => TIMEOUT_MS / 2,
}).on("error", report);
// #if queue

const ISSUE_ONCE = `
  if redis.call("SADD", KEYS[2], ARGV[2]) == 0 then return 0 end
  return redis.call("RPUSH", KEYS[1], ARGV[1])`;
// #end
// #if fenced

const ISSUE_FENCED = `
  if tonumber(ARGV[2]) < tonumber(redis.call("GET", KEYS[2]) or "0") then return redis.error_reply("STALE token") end
  redis.call("SET", KEYS[2], ARGV[2])
  return redis.call("RPUSH", KEYS[1], ARGV[1])`;

export async function epochOf(server) {
  await redis.hsetnx("epochs", server, await redis.incr("last-epoch"));
  return Number(await redis.hget("epochs", server));
}
// #end

export function order(series, count) {
  return redis.hincrby("ordered", series, count);
}

export async function readSeries(series) {
  const [ordered, last] = await Promise.all([redis.hget("ordered", series), redis.lindex(`invoices:${series}`, -1)]);
  return { ordered: Number(ordered), issued: JSON.parse(last)?.number ?? 0 };
}

export async function issue(invoice) {
  const key = `invoices:${invoice.series}`;
  const entry = JSON.stringify({ number: invoice.number, cents: invoice.cents, issuedAt: Date.now() });
  // #if unchecked
  await redis.rpush(key, entry);
  // #end
  // #if queue
  await redis.eval(ISSUE_ONCE, 2, key, `numbers:${invoice.series}`, entry, invoice.number);
  // #end
  // #if fenced
  await redis.eval(ISSUE_FENCED, 2, key, `token:${invoice.series}`, entry, invoice.token);
  // #end
}
