import { Redis } from "ioredis";

const STOCK = 1_000;
const ORDER = `if redis.call("SADD", KEYS[1], ARGV[1]) == 1 then redis.call("INCR", KEYS[2]) end`;
const sentinels = process.env.SENTINELS?.split(",").map((host) => ({ host, port: 26_379 }));
const server = sentinels === undefined ? { host: "db" } : { sentinels, name: "mymaster", failoverDetector: true };
const redis = new Redis({
  ...server,
  connectTimeout: 1_000,
  commandTimeout: 2_000,
  socketTimeout: 2_000,
  sentinelCommandTimeout: 500,
  reconnectOnError: ({ message }) => message.includes("READONLY") && 2,
});
redis.on("error", () => {});

export async function order(id) {
  await redis.eval(ORDER, 2, "orders", "sold", id);
}

export async function readStock() {
  return STOCK - Number(await redis.get("sold"));
}
