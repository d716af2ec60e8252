// The holder of a lease in Redis issues tickets, and the others refuse. The mistake: a failed renewal does not end its term.
import { setTimeout as sleep } from "node:timers/promises";
import { hasMistake, ID, serve } from "./parts.mjs";
import { connectRedis } from "./redis.mjs";

const TAKE = `local holder = redis.call("GET", KEYS[1])
if holder and holder ~= ARGV[1] then return 0 end
redis.call("SET", KEYS[1], ARGV[1], "PX", 3000)
return 1`;
const redis = connectRedis();
let leadsUntil = 0;

serve(() => [performance.now() < leadsUntil ? 201 : 503]);
for (; ; await sleep(700)) {
  const askedAt = performance.now();
  const answer = await redis.eval(TAKE, 1, "leader", ID).catch(() => undefined);
  if (answer === 1) leadsUntil = hasMistake ? Infinity : askedAt + 2_500;
  if (answer === 0) leadsUntil = 0;
}
