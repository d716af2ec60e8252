// The resource's tokens used to be times in ms, so the program asks for a larger one. All clients share one book.
import assert from "node:assert/strict";
import { EpochBook, RedisLock } from "faultline/components";
import { createIoRedis, restartRedis, waitFor } from "../../deployment.mjs";

const book = new EpochBook();
const redis = createIoRedis();
const lock = new RedisLock({ redis, epochOf: async (serverId) => book.epochOf(serverId) });

async function write(above) {
  await waitFor("the connection", () => redis.ping());
  const got = await lock.acquire("ledger", { above, waitMs: 3000 });
  assert.equal(got.outcome, "granted", got.error);
  await got.lock.release();
  return got.lock.fencing;
}

const first = await write(1_700_000_000_000n);
assert.equal(first, 1_700_000_000_001n);
await restartRedis();
assert.ok((await write(first)) > first);
process.exit(0);
