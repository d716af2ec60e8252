// The worker takes a job off the queue before it has done it.
const { FIXED, call, connectRedis, retry, serveApi, sleep } = require("./kit.js");

const redis = connectRedis({ maxRetriesPerRequest: null });

async function take() {
  if (!FIXED) return (await redis.brpop("jobs", 1))?.[1];
  return (await redis.lindex("doing", -1)) ?? (await redis.blmove("jobs", "doing", "RIGHT", "LEFT", 1));
}

async function work() {
  for (;;) {
    const id = await take().catch(() => sleep(100));
    if (!id) continue;
    await retry(Infinity, () => call("POST", "http://outside/effects", { id }));
    if (FIXED) await redis.lrem("doing", 1, id).catch(() => {});
  }
}

if (process.argv[2] === "worker") work();
else serveApi(redis, { "POST /signups": async ({ body: { id } }) => (await redis.lpush("jobs", id), [202]) });
