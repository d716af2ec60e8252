// A key-value service with a cache in each process. A write clears only the cache of the process that received it.
import express from "express";
import { Redis } from "ioredis";

// By default, ioredis sends a command again after a lost answer, and so can overwrite a newer value.
const options = { autoResendUnfulfilledCommands: false, commandTimeout: 2_000 };
const redis = new Redis(process.env.REDIS_URL ?? "redis://localhost:6379", options);
const cacheMs = Number(process.env.CACHE_MS ?? 1_000);
const cache = new Map();
const app = express().use(express.json());

app.put("/values/:key", async ({ params: { key }, body }, response) => {
  await redis.set(key, body.value);
  cache.delete(key);
  response.sendStatus(204);
});

app.get("/values/:key", async ({ params: { key } }, response) => {
  let entry = cache.get(key);
  if (entry === undefined || entry.until <= performance.now())
    cache.set(key, (entry = { value: await redis.get(key), until: performance.now() + cacheMs }));
  if (entry.value === null) response.sendStatus(404);
  else response.json({ value: entry.value });
});

app.listen(3000);
