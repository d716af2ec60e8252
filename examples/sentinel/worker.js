// Runs a job that only one worker may run at a time. The lock is a key in Redis, whose primary the Sentinels name.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const LOCK_MS = 3_000;
const RELEASE = `return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1])`;
/** The number of replicas that must have the lock before it counts. */
const COPIES = Number(process.env.COPIES ?? 0);

const redis = new Redis({
  name: "mymaster",
  sentinels: process.env.SENTINELS.split(",").map((host) => ({ host, port: 26379 })),
  // Follows the Sentinels to a new primary, even while the old connection seems alive.
  failoverDetector: true,
  // A command that got no answer is not sent again, since its worker has given up.
  autoResendUnfulfilledCommands: false,
  enableOfflineQueue: false,
  connectTimeout: 1_000,
  commandTimeout: 1_000,
});
redis.on("error", () => {});

async function acquire(token) {
  if ((await redis.set("lock:report", token, "PX", LOCK_MS, "NX")) === null) return false;
  return COPIES === 0 || (await redis.wait(COPIES, 500)) >= COPIES;
}

for (;;) {
  await sleep(300 + Math.random() * 400);
  const token = randomUUID();
  const isMine = await acquire(token).catch(() => false);
  if (!isMine) continue;
  console.log("holds the lock");
  await sleep(2_000);
  console.log("gives it back");
  await redis.eval(RELEASE, 1, "lock:report", token).catch(() => {});
}
