// The check for duplicates is skipped when Redis is slow. It takes two faults: a retry of the client, and a slow Redis for it.
const { FIXED, call, connectRedis, serveApi } = require("./kit.js");

const claims = connectRedis({ commandTimeout: 300 });
serveApi(connectRedis(), {
  "POST /refunds": async ({ body: { id } }) => {
    const isFirst = await claims.set(`claim:${id}`, "taken", "NX").catch((error) => {
      if (FIXED) throw error;
      return true;
    });
    if (isFirst) await call("POST", "http://pay/payouts", { id });
    return [200];
  },
});
