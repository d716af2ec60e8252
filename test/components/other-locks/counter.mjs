// Adds 1 under the lock, and does not ask whether it still holds it.
import { createServer } from "node:http";
import { Redis } from "ioredis";
import { withLock } from "./locks.mjs";

const redis = new Redis("redis://store");

createServer(async (request, response) => {
  if (request.method === "GET") return void response.end(await redis.get("total"));
  await withLock("export", async () => redis.set("total", Number(await redis.get("total")) + 1));
  response.end();
}).listen(3000);
