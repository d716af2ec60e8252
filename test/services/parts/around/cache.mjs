// Prices are slow to compute, and are kept for a while. The service also works without its cache.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { PERIOD_MS } from "./config.mjs";
import { report } from "./log.mjs";

const cache = new Redis("redis://cache", { commandTimeout: 100, enableOfflineQueue: false }).on("error", report);

export async function findPrice(series) {
  const cached = await cache.get(`price:${series}`).catch(report);
  if (cached) return Number(cached);
  await sleep(10);
  const cents = 900 + new Date().getUTCMinutes();
  cache.set(`price:${series}`, cents, "PX", 2 * PERIOD_MS, "NX").catch(report);
  return cents;
}
