// The elected leader publishes prices to a Redis, whose script refuses an epoch below the highest that it has seen.
import { setTimeout as sleep } from "node:timers/promises";
import { LOCK_REDIS_OPTIONS, LockElection, RedisLock, SplitBrainDetector, WriteFence } from "faultline/components";
import { Redis } from "ioredis";

const { MISUSE } = process.env;
const PUBLISH = `
  if tonumber(ARGV[1]) < tonumber(redis.call("GET", KEYS[1]) or "0") then return redis.error_reply("STALE epoch") end
  redis.call("SET", KEYS[1], ARGV[1])
  ${MISUSE === "highest-token-expires" ? 'redis.call("PEXPIRE", KEYS[1], 100)' : ""}
  return redis.call("SET", KEYS[2], ARGV[2])`;

const locks = new Redis("redis://locks", LOCK_REDIS_OPTIONS).on("error", () => {});
const cache = new Redis("redis://cache", { commandTimeout: 500, maxRetriesPerRequest: 0, retryStrategy: () => 200 }).on(
  "error",
  () => {},
);
const election = new LockElection({
  lock: new RedisLock({ redis: locks, timeoutMs: 300 }),
  key: "prices",
  ttlMs: 1000,
});
if (MISUSE === "closes-election-on-error") locks.on("error", () => void election.close());
const fence = new WriteFence();
await new SplitBrainDetector({ election }).watch(fence);

let price = 100;
const publish = (epoch) => cache.eval(PUBLISH, 2, "prices:epoch", "prices:tea", epoch, ++price);
const report = (error) => console.log(`not published: ${error.message}`);

async function publishWhileLeading(findEpoch) {
  for (;;) {
    const epoch = findEpoch();
    if (epoch !== undefined) await (MISUSE === "loop-ends-at-error" ? publish(epoch) : publish(epoch).catch(report));
    await sleep(300);
  }
}

if (MISUSE === "timer-outlives-leadership") {
  while (fence.pass() === undefined) await sleep(100);
  const epoch = fence.pass();
  setInterval(() => void publish(epoch).catch(report), 300);
} else if (MISUSE === "caches-leadership") {
  let epoch;
  setInterval(() => (epoch = fence.pass()), 2000);
  await publishWhileLeading(() => epoch);
} else {
  await publishWhileLeading(() => fence.pass()).catch(report);
}
