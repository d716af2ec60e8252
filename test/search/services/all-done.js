// A final check: every id that the client has noted as accepted is in the set or the log that DONE names.
const assert = require("node:assert");
const { call, connectRedis } = require("./kit.js");

(async () => {
  const redis = connectRedis();
  const done =
    process.env.DONE === "log" ? await call("GET", "http://outside/log") : await redis.smembers(process.env.DONE);
  const missing = (await redis.smembers("accepted")).filter((id) => !done.includes(id));
  assert(missing.length === 0, `accepted, but never done: ${missing.join(", ")}`);
  redis.disconnect();
})();
