// A job that asks once. Its epochs are in a database that takes 2.5 s to wake up.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { EpochBook, RedisLock } from "faultline/components";
import { createIoRedis, restartRedis, waitFor } from "../../deployment.mjs";

const book = new EpochBook();
const redis = createIoRedis();
const lock = new RedisLock({ redis, epochOf: (serverId) => delay(2500).then(() => book.epochOf(serverId)) });

async function runJob() {
  await waitFor("the connection", () => redis.ping());
  const got = await lock.acquire("nightly");
  assert.equal(got.outcome, "granted", got.error);
  await got.lock.release();
  return got.lock.fencing;
}

const first = await runJob();
await restartRedis();
assert.ok((await runJob()) > first);
process.exit(0);
