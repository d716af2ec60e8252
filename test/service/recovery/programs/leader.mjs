// A leader by a Redis key, with none of our components. With BUG=blind-renewal, it also renews the key of its successor.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const { BUG, REDIS = "redis", STORE = "store", SCALE = 1, START_MS = 0 } = process.env;
const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end";
const leaseMs = 3_000 * SCALE;
const redis = new Redis(`redis://${REDIS}`).on("error", () => {});
const owner = crypto.randomUUID();
let isLeader = false;

function campaign() {
  if (!isLeader) return redis.set("leader", owner, "PX", leaseMs, "NX");
  return BUG === "blind-renewal" ? redis.pexpire("leader", leaseMs) : redis.eval(RENEW, 1, "leader", owner, leaseMs);
}

await sleep(Number(START_MS));
for (;;) {
  isLeader = Boolean(await campaign().catch(() => false));
  const signal = AbortSignal.timeout(leaseMs);
  if (isLeader) await fetch(`http://${STORE}/rows`, { method: "POST", signal }).catch(() => {});
  await sleep(leaseMs / 3);
}
