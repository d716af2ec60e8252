// Holds a lock as most libraries do: SET NX PX with a random value, renewals, and a release that compares that value.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const TTL_MS = 2_000;
const IF_OWN = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call(%) else return 0 end';
const RENEW = IF_OWN.replace("%", '"pexpire", KEYS[1], ARGV[2]');
const RELEASE = IF_OWN.replace("%", '"del", KEYS[1]');
const redis = new Redis("redis://redis");

for (;;) {
  const value = randomUUID();
  if ((await redis.set("lock:job", value, "PX", TTL_MS, "NX")) !== null) {
    while ((await redis.eval(RENEW, 1, "lock:job", value, TTL_MS)) === 1) await sleep(100);
    await redis.eval(RELEASE, 1, "lock:job", value);
  }
  await sleep(50);
}
