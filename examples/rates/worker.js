// Copies a bank's exchange rates into Redis once a minute. Its bug is the subject of docs/start/test-a-worker.md.
import { Redis } from "ioredis";
import Redlock from "redlock";

const redis = new Redis(process.env.REDIS_URL).on("error", (error) => console.error(`Redis: ${error.message}`));
const redlock = new Redlock([redis]);

async function copyRates(lockLost) {
  const response = await fetch("https://bank.example/rates", { signal: AbortSignal.timeout(10_000) });
  if (!response.ok) throw new Error(`The bank answered ${response.status}.`);
  const rates = await response.json();
  lockLost.throwIfAborted();
  await redis.hset("rates", rates);
}

async function refresh() {
  try {
    await redlock.using(["lock:rates"], 30_000, copyRates);
    setTimeout(refresh, 60_000);
  } catch (error) {
    console.error(`Refresh failed: ${error.message}`);
  }
}

await refresh();
