// The order and its shipment are two writes. If only the first happens, the retry is taken for a duplicate.
const { FIXED, connectRedis, serveApi } = require("./kit.js");

const BOTH = `if redis.call("set", KEYS[1], "new", "NX") then redis.call("sadd", KEYS[2], ARGV[1]) end`;
const redis = connectRedis();
serveApi(redis, {
  "POST /orders": async ({ body: { id } }) => {
    if (FIXED) await redis.eval(BOTH, 2, `order:${id}`, "shipments", id);
    else if (await redis.set(`order:${id}`, "new", "NX")) await redis.sadd("shipments", id);
    return [201];
  },
});
