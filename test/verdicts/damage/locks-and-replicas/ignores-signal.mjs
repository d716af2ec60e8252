import { setTimeout as sleep } from "node:timers/promises";
import Redis from "ioredis";
import Redlock from "redlock";
const redis = new Redis("redis://redis").on("error", () => {});
const redlock = new Redlock([redis], { retryCount: 0 });
for (;;) {
  await redlock
    .using(["payouts"], 3_000, async () => {
      for (let i = 0; i < 8; i++) {
        await (await fetch("http://bank/payouts", { method: "POST" })).text();
        await sleep(1_000);
      }
    })
    .catch(() => {});
  await sleep(200 + Math.random() * 200);
}
