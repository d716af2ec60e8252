import { Redis } from "ioredis";

let redis;

export async function open(node) {
  redis = new Redis({ host: node, lazyConnect: true, retryStrategy: () => null }).on("error", () => {});
  await redis.connect();
}
export const close = () => redis.disconnect();
// A replica refuses every write.
export const isDefinite = (error) => error.message.startsWith("READONLY");

export async function add(element) {
  await redis.sadd("elements", element);
  const copies = Number(process.env.COPIES ?? 0);
  if (copies > 0 && (await redis.wait(copies, 500)) < copies) throw new Error("too few replicas have the element");
}
export const read = () => redis.smembers("elements");
