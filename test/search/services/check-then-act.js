// A coupon is read, then marked. Two people try each coupon half a second apart, so requests never overlap by themselves.
const { FIXED, connectRedis, serveApi } = require("./kit.js");

const redis = connectRedis();
serveApi(redis, {
  "POST /redeem": async ({ id }) => {
    if (FIXED && !(await redis.set(`coupon:${id}`, "used", "NX"))) return [409];
    if (!FIXED && (await redis.get(`coupon:${id}`))) return [409];
    await redis.set(`coupon:${id}`, "used");
    console.log(`granted ${id}`);
    return [200];
  },
});
