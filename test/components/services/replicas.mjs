// Two replicas serve requests, and their leader writes rows. With FLAG, it never notices that it has stopped leading.
import { createServer } from "node:http";
import { Redis } from "ioredis";
import { LOCK_REDIS_OPTIONS, LockElection, RedisLock, SplitBrainDetector, WriteFence } from "faultline/components";

const redis = new Redis("redis://redis", LOCK_REDIS_OPTIONS).on("error", () => {});
const election = new LockElection({ lock: new RedisLock({ redis }), key: "leader", ttlMs: 1_000 });
const fence = new WriteFence();
await new SplitBrainDetector({ election }).watch(fence);

const post = (path) => fetch(`http://store${path}`, { method: "POST" }).catch(() => {});
let hasLed = false;
setInterval(() => (hasLed ||= fence.pass() !== undefined), 170);
setInterval(() => process.env.FLAG && hasLed && post("/rows"), 400);

createServer((request, response) => post(request.url).then(() => response.end())).listen(80);
