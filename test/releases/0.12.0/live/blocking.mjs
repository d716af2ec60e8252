// The holder of a lock waits 4 s for a job, on the client of node-redis that the lock uses too.
import assert from "node:assert/strict";
import { RedisLock } from "faultline/components";
import { connectNodeRedis, restartRedis, WAIT_MS } from "../../deployment.mjs";

const redis = await connectNodeRedis();
const lock = new RedisLock({ redis });

async function consume() {
  const got = await lock.acquire("consumer", { ttlMs: 30_000, waitMs: WAIT_MS });
  assert.equal(got.outcome, "granted", got.error);
  // The extension waits behind the BLPOP, and times out.
  const [job] = await Promise.all([redis.blPop("jobs", 4), got.lock.extend()]);
  assert.equal(job, null);
  assert.ok(got.lock.isHeld());
  assert.equal(await got.lock.release(), "released");
}

await consume();
await restartRedis();
await consume();
process.exit(0);
