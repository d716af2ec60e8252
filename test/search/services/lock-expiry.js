// The holder of a lock with a time limit writes without checking that it still holds it.
const { randomUUID } = require("node:crypto");
const { FIXED, connectRedis, retry, serveApi } = require("./kit.js");

const UNLOCK = `if redis.call("get", KEYS[1]) == ARGV[1] then redis.call("del", KEYS[1]) end`;
const FENCED = `if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("set", KEYS[2], ARGV[2]) end`;
const redis = connectRedis();
serveApi(redis, {
  "POST /invoices": async () => {
    const token = randomUUID();
    await retry(4, async () => {
      if (!(await redis.set("lock:invoices", token, "NX", "PX", 1_000))) throw new Error("busy");
    });
    try {
      const number = Number(await redis.get("last-invoice")) + 1;
      if (!FIXED) await redis.set("last-invoice", number);
      else if (!(await redis.eval(FENCED, 2, "lock:invoices", "last-invoice", token, number))) return [409];
      console.log(`issued ${number}`);
      return [201, number];
    } finally {
      await redis.eval(UNLOCK, 1, "lock:invoices", token);
    }
  },
});
