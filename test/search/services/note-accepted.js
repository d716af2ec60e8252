// A client that posts twelve ids to ROUTE, half a second apart, and notes those that were accepted.
const { call, connectRedis, retry, sleep } = require("./kit.js");

const redis = connectRedis();
const post = async (id, i) => {
  await sleep((i + Math.random() * 0.8) * 500);
  await retry(Number(process.env.TRIES ?? 1), () => call("POST", `http://api${process.env.ROUTE}`, { id }));
  await redis.sadd("accepted", id);
};
Promise.allSettled(Array.from({ length: 12 }, (_, i) => post(`id${i}`, i))).then(() => redis.disconnect());
