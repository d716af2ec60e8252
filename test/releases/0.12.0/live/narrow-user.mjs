// The user `reports` may use only the keys `~report:* ~fence:{report:*`, and the commands that the manual lists.
import assert from "node:assert/strict";
import { EpochBook, LOCK_REDIS_OPTIONS, RedisLock } from "faultline/components";
import { createIoRedis, restartRedis, waitFor } from "../../deployment.mjs";

const book = new EpochBook();
const redis = createIoRedis({ ...LOCK_REDIS_OPTIONS, username: "reports", password: "secret" });
const lock = new RedisLock({ redis, epochOf: async (serverId) => book.epochOf(serverId) });

async function writeReport() {
  await waitFor("the connection", () => redis.time());
  const got = await lock.acquire("report:weekly");
  assert.equal(got.outcome, "granted", got.error);
  assert.ok(await got.lock.extend());
  assert.equal(await got.lock.release(), "released");
  return got.lock.fencing;
}

const first = await writeReport();
await assert.rejects(redis.get("fence:life"), /NOPERM/);
await restartRedis();
assert.ok((await writeReport()) > first);
process.exit(0);
