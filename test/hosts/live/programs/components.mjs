// Small users of the components. USE selects one. The test copies this file into the package that has the bugs.
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { CircuitBreaker, FencingGuard, LOCK_REDIS_OPTIONS, RedisLock } from "faultline/components";

const { USE, IS_BROKEN, REDIS } = process.env;

const uses = {
  /** Calls overlap, and fail in every other second. */
  breaker() {
    const settings = { failureThreshold: 3, recoveryTimeoutMs: 500, successThreshold: 2, halfOpenCallsMax: 1 };
    const breaker = new CircuitBreaker({ name: "stock", callTimeoutMs: 2_000, ...settings });
    const ask = async () => {
      await sleep(150);
      if (Math.floor(performance.now() / 1_000) % 2 === 0) throw new Error("down");
    };
    setInterval(() => breaker.call(ask).catch(() => {}), 40);
  },

  async lock() {
    const client = new RedisLock({ redis: new Redis(`redis://${REDIS}`, LOCK_REDIS_OPTIONS).on("error", () => {}) });
    // The start of all processes stalls the machine, and so does the first script in Redis. That would leave a violation inconclusive.
    await (await client.acquire(hostname(), { ttlMs: 5_000, waitMs: 5_000 })).lock?.release();
    await sleep(1_500);
    for (;;) {
      const { lock } = await client.acquire("job", { ttlMs: 5_000, waitMs: 5_000 });
      await sleep(400);
      await lock?.release().catch(() => {});
      await sleep(100);
    }
  },

  /** The broken resource replaces its guard by an empty one. */
  resource() {
    const guard = new FencingGuard({ name: "orders", highest: 0 });
    guard.admit(7);
    (IS_BROKEN === "true" ? new FencingGuard({ name: "orders", highest: 0 }) : guard).admit(6);
  },
};

await uses[USE]();
