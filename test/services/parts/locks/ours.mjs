import { LOCK_REDIS_OPTIONS, RedisLock } from "faultline/components";
import { Redis } from "ioredis";
// #if lock-for-each-account
import { LEASE_MS } from "./config.mjs";
// #end
import { report } from "./log.mjs";
// #if fenced
import { epochOf } from "./store.mjs";
// #end

const redis = new Redis("redis://locks", LOCK_REDIS_OPTIONS).on("error", report);
await new Promise((resolve) => redis.once("ready", resolve));

export const locks = new RedisLock({
  redis,
  // #if fenced
  epochOf,
  // #end
});
// #if lock-for-each-account

export async function withLock(key, work) {
  const { outcome, lock } = await locks.acquire(key, { ttlMs: LEASE_MS });
  if (outcome !== "granted") return outcome;
  try {
    await work({ token: lock.fencing, isHeld: () => lock.isHeld() });
    return "done";
  } finally {
    await lock.release();
  }
}
// #end
