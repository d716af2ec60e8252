// The holder of a lease of 30 s runs the batches. It checks the lease before a batch, and not when it takes the batch's number.
const { FIXED, connectRedis, sleep } = require("./kit.js");

const LEAD = `if redis.call("set", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) or redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("pexpire", KEYS[1], ARGV[2]) end`;
const FENCED = `if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("set", KEYS[2], ARGV[2]) end`;
const me = require("node:crypto").randomUUID();
const redis = connectRedis();

async function tick() {
  if (!(await redis.eval(LEAD, 1, "leader", me, 30_000))) return;
  const batch = Number(await redis.get("last-batch")) + 1;
  if (!FIXED) await redis.set("last-batch", batch);
  else if (!(await redis.eval(FENCED, 2, "leader", "last-batch", me, batch))) return;
  console.log(`ran batch ${batch}`);
}

(async () => {
  for (; ; await sleep(2_000)) await tick().catch(() => {});
})();
