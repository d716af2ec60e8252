import { Redis } from "ioredis";
import { Mutex } from "redis-semaphore";
import { LEASE_MS } from "./config.mjs";
import { report } from "./log.mjs";

const redis = new Redis("redis://locks", { commandTimeout: LEASE_MS / 4, enableOfflineQueue: false }).on(
  "error",
  report,
);
await new Promise((resolve) => redis.once("ready", resolve));

// The library does not catch the error of a refresh, which its next one repeats.
process.on("unhandledRejection", report);

export async function withLock(key, work) {
  const lost = new AbortController();
  const mutex = new Mutex(redis, key, {
    lockTimeout: LEASE_MS,
    refreshInterval: LEASE_MS / 3,
    acquireAttemptsLimit: 1,
    onLockLost: () => lost.abort(),
  });
  const isGranted = await mutex.tryAcquire().catch(report);
  if (!isGranted) return isGranted === false ? "busy" : "unavailable";
  try {
    await work({ signal: lost.signal, isHeld: () => mutex.isAcquired });
    return "done";
  } finally {
    await mutex.release().catch(report);
  }
}
