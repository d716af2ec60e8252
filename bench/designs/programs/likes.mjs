// Likes are counted in Redis, and the clients expect their statuses. The mistake: an increment without an answer is sent again.
import { setTimeout as sleep } from "node:timers/promises";
import { hasMistake, serve } from "./parts.mjs";
import { connectRedis } from "./redis.mjs";

const redis = connectRedis();
await new Promise((resolve) => redis.once("ready", resolve));

serve(async ({ method, path: [, article] }) => {
  if (method === "GET") return [200, { likes: Number(await redis.get(`likes:${article}`)) }];
  const add = () => redis.incr(`likes:${article}`);
  await (hasMistake ? add().catch(() => sleep(300).then(add)) : add());
  return [201];
});
