// At its start the service takes the whole journal and clears it, then pays what was in it. It takes a fault in a recovery.
const { FIXED, call, connectRedis, retry, serveApi } = require("./kit.js");

const redis = connectRedis({ maxRetriesPerRequest: null });

async function pay(id) {
  await retry(Infinity, () => call("POST", "http://outside/effects", { id }, { "idempotency-key": id }));
  await redis.srem("journal", id);
}

(async () => {
  const open = await redis.smembers("journal");
  if (!FIXED) await redis.del("journal");
  await Promise.all(open.map(pay));
  serveApi(redis, {
    "POST /transfers": async ({ body: { id } }) => {
      await redis.sadd("journal", id);
      setImmediate(() => pay(id));
      return [202];
    },
  });
})();
