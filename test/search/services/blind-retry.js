// A charge is repeated after an error, without an idempotency key.
const { FIXED, call, connectRedis, retry, serveApi } = require("./kit.js");

const redis = connectRedis();
serveApi(redis, {
  "POST /checkout": async ({ body: { id } }) => {
    await retry(3, () => call("POST", "http://pay/charges", { id }, FIXED ? { "idempotency-key": id } : {}));
    await redis.set(`paid:${id}`, "yes");
    return [200];
  },
});
