// A cache fill with an old row can land after the invalidation of a newer one.
const { FIXED, call, connectRedis, serveApi } = require("./kit.js");

const FILL = `if tonumber(ARGV[1]) >= tonumber(redis.call("get", KEYS[2]) or 0) then redis.call("set", KEYS[1], ARGV[1]) end`;
const DROP = `if tonumber(ARGV[1]) > tonumber(redis.call("get", KEYS[2]) or 0) then redis.call("set", KEYS[2], ARGV[1]) end redis.call("del", KEYS[1])`;
const redis = connectRedis();
serveApi(redis, {
  "GET /items": async ({ id }) => {
    const cached = await redis.get(`cache:${id}`);
    if (cached !== null) return [200, Number(cached)];
    const version = await call("GET", `http://outside/rows/${id}`);
    if (FIXED) await redis.eval(FILL, 2, `cache:${id}`, `floor:${id}`, version);
    else await redis.set(`cache:${id}`, version);
    return [200, version];
  },
  "PUT /items": async ({ id, body }) => {
    await call("PUT", `http://outside/rows/${id}`, body);
    if (FIXED) await redis.eval(DROP, 2, `cache:${id}`, `floor:${id}`, body.version);
    else await redis.del(`cache:${id}`);
    return [200];
  },
});
