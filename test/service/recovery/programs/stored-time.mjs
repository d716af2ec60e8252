// Two workers that rely on a time of the wall clock.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const CLAIM_MS = 30 * 60_000;
const post = () => fetch("http://store/rows", { method: "POST" }).then((answer) => answer.text());

if (process.env.SHAPE === "claim") {
  const redis = new Redis("redis://redis");
  for (;;) {
    await sleep(5_000);
    if (Number(await redis.hget("claim", "until")) > Date.now()) continue;
    await redis.hset("claim", "until", Date.now() + CLAIM_MS);
    await post();
    await redis.hset("claim", "until", 0);
  }
}

for (let dueAt = Date.now(); ; await sleep(500)) {
  if (Date.now() < dueAt) continue;
  dueAt = Date.now() + 2_000;
  await post();
}
