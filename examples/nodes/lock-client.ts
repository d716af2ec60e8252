import { Redis } from "ioredis";
import { FencingGuard, LOCK_REDIS_OPTIONS, RedisLock } from "faultline/components/lock";

const redis = new Redis({
  host: "127.0.0.1",
  port: 6379,
  username: "locks",
  password: "secret",
  ...LOCK_REDIS_OPTIONS,
});
redis.on("error", (error) => console.error(error.message));
const lock = new RedisLock({ redis });

// The protected resource refuses a token below the largest that it has seen.
const guard = new FencingGuard({ highest: 0 });
function writeReport(fencing: bigint, signal: AbortSignal): bigint {
  signal.throwIfAborted();
  console.log("written:", guard.admit(fencing));
  return fencing;
}

// This waits for the connection as for a busy lock.
const result = await lock.using("report:nightly", { ttlMs: 30_000, waitMs: 10_000 }, writeReport);
if (result.outcome !== "done") throw new Error(`The report was not written: ${result.outcome}`);

const got = await lock.acquire("report:nightly");
if (got.outcome === "granted") {
  console.log("another request:", (await lock.acquire("report:nightly")).outcome);
  console.log("new token:", guard.admit(got.lock.fencing), "old token:", guard.admit(result.value));
  console.log(await got.lock.release());
}
redis.disconnect();

// Output:
// written: true
// another request: busy
// new token: true old token: false
// released
