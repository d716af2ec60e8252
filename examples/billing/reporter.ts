// Sends a report of three pages whenever it gets the lock. It uses only a lock and a breaker.
import { setTimeout as sleep } from "node:timers/promises";
import { CircuitBreaker, LOCK_REDIS_OPTIONS, RedisLock } from "faultline/components";
import { Redis } from "ioredis";

const redis = new Redis("redis://redis", LOCK_REDIS_OPTIONS).on("error", () => {});
const lock = new RedisLock({ redis });
const breaker = new CircuitBreaker({
  name: "archive",
  failureThreshold: 2,
  callTimeoutMs: 300,
  recoveryTimeoutMs: 1000,
});

async function sendReport(token: bigint, lockLost: AbortSignal): Promise<void> {
  for (const page of [1, 2, 3]) {
    lockLost.throwIfAborted();
    await breaker.call(async (signal) => {
      const body = JSON.stringify({ page, token: String(token) });
      const response = await fetch("http://archive/pages", { method: "POST", body, signal });
      if (!response.ok) throw new Error(`The archive answered ${response.status}.`);
    });
    await sleep(200);
  }
}

for (;;) {
  await lock.using("report", { ttlMs: 1000 }, sendReport).catch((error: Error) => console.log(error.message));
  await sleep(300);
}
