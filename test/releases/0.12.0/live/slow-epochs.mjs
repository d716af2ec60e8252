// A job that asks once. Its epochs are in a database that takes 2.5 s to wake up.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { EpochBook, RedisLock } from "faultline/components/lock";
import { createIoRedis, restartRedis, waitFor } from "../../deployment.mjs";

const book = new EpochBook();
const redis = createIoRedis();
const lock = new RedisLock({ redis, epochOf: (serverId) => delay(2500).then(() => book.epochOf(serverId)) });

async function runJob() {
  await waitFor("the connection", () => redis.ping());
  const result = await lock.using("monthly", {}, (fencing) => fencing);
  assert.equal(result.outcome, "done", result.error);
  return result.value;
}

const first = await runJob();
await restartRedis();
assert.ok((await runJob()) > first);
process.exit(0);
