// Replicas take turns at a job, under a lock that each holds only for the job. A kill costs nothing between two jobs.
import { Redis } from "ioredis";
import { call, config, repeat } from "./parts.mjs";

const redis = new Redis("redis://redis").on("error", () => {});

async function work() {
  if (!(await redis.set("lock", "1", "PX", config.ttl, "NX"))) return;
  await call("store", "/rows");
  await redis.del("lock");
}

await repeat(config, () => work().catch(() => {}));
