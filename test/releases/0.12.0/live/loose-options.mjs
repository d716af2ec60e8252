// Settings as they come from the environment and from a calculation.
import assert from "node:assert/strict";
import { CircuitBreaker, FencingGuard, HlcClock, RedisLock } from "faultline/components";
import { createIoRedis, restartRedis, WAIT_MS } from "../../deployment.mjs";

const redis = createIoRedis();
const breaker = new CircuitBreaker();
const hlc = new HlcClock();
const guard = new FencingGuard({ highest: 0 });
const locks = [{ timeoutMs: 1500.5 }, { timeoutMs: "1000" }, { retryMs: 0 }].map(
  (options) => new RedisLock({ redis, ...options }),
);

/** All ask at once, so two of them wait. */
function writeWithEach() {
  const writes = locks.map(async (lock) => {
    const above = guard.highest();
    const got = await lock.acquire("settings", { waitMs: WAIT_MS, above });
    assert.equal(got.outcome, "granted", got.error);
    assert.ok(guard.admit(got.lock.fencing));
    assert.equal(await breaker.call(() => redis.set("written", String(hlc.now().ms))), "OK");
    assert.equal(await got.lock.release(), "released");
  });
  return Promise.all(writes);
}

await writeWithEach();
await restartRedis();
await writeWithEach();
process.exit(0);
