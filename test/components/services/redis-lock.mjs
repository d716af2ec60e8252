// Two jobs, each under a lock of its own in Redis, with node-redis as the client.
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "redis";
import { RedisLock } from "faultline/components/lock";
import { post, write } from "./client.mjs";

const { MISUSE } = process.env;
const redis = createClient({ url: "redis://redis" }).on("error", () => {});
await redis.connect();

async function runJob(key) {
  const epochOf = async (server) => (await post("/epoch", { server })).epoch;
  const lock = new RedisLock({
    redis,
    timeoutMs: 300,
    assumeFirstStart: process.env.IS_REDIS_NEW === "1",
    ...(MISUSE !== "no-epochs" && { epochOf }),
  });
  for (;;) {
    const got = await lock.acquire(key, { ttlMs: 1200, waitMs: 30_000 });
    if (got.outcome !== "granted") continue;
    for (let item = 0; item < 16 && (got.lock.isHeld() || MISUSE === "writes-without-lock"); item++) {
      await write(key, got.lock.fencing);
      await sleep(400);
    }
    await got.lock.release();
    await sleep(300);
  }
}

void runJob("invoices");
void runJob("reminders");
