import { Redis } from "ioredis";
import { LEASE_MS, TIMEOUT_MS } from "./config.mjs";
import { report } from "./log.mjs";

const RENEW = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('pexpire', KEYS[1], ARGV[2]) or 0";
const DELETE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0";

const redis = new Redis("redis://locks", { commandTimeout: TIMEOUT_MS, enableOfflineQueue: false }).on("error", report);
await new Promise((resolve) => redis.once("ready", resolve));

export async function take(key, owner) {
  return (await redis.set(key, owner, "PX", LEASE_MS, "NX")) === "OK";
}

export async function renew(key, owner) {
  return (await redis.eval(RENEW, 1, key, owner, LEASE_MS)) === 1;
}

export async function giveUp(key, owner) {
  await redis.eval(DELETE, 1, key, owner);
}
