// A leader by a lock in Redis, which passes its fence every 200 ms.
import { createClient } from "redis";
import { LockElection, RedisLock } from "faultline/components/lock";
import { SplitBrainDetector, WriteFence } from "faultline/components/split-brain";

const { JOB = "reports", SERVER = "redis" } = process.env;
const redis = createClient({ url: `redis://${SERVER}` }).on("error", () => {});
await redis.connect();
const election = new LockElection({ lock: new RedisLock({ redis }), key: JOB, ttlMs: 1000 });
const fence = new WriteFence();
await new SplitBrainDetector({ election }).watch(fence);
setInterval(() => fence.pass(), 200);
