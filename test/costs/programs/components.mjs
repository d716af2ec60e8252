// A worker with the five components. It writes through its breaker, with a stamp, while its fence is open.
import { Redis } from "ioredis";
import * as components from "faultline/components";
import { call, config, repeat, watch } from "./parts.mjs";

const redis = new Redis("redis://redis", components.LOCK_REDIS_OPTIONS).on("error", () => {});
const lock = new components.RedisLock({ redis, epochOf: () => Promise.resolve(1) });
const election = new components.LockElection({ lock, key: "leader", ttlMs: config.ttl });
const fence = new components.WriteFence();
const clock = new components.HlcClock();
const breaker = new components.CircuitBreaker({ name: "store", failureThreshold: 2, recoveryTimeoutMs: config.ttl });

async function write() {
  const body = { stamp: components.encodeStamp(clock.now()) };
  if (!(await call("store", "/rows", { body }))) throw new Error("The store did not take the row.");
}

console.log("started");
watch("writer", () => fence.openEpoch > 0 && breaker.state !== "open");
await new components.SplitBrainDetector({ election }).watch(fence);
await repeat(config, () => fence.openEpoch > 0 && breaker.call(write).catch(() => {}));
