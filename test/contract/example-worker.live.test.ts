import { Redis } from "ioredis";
import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { LOCK_REDIS_OPTIONS } from "../../src/live/ioredis-client.ts";
import { FaultyLink } from "./faulty-link.ts";
import { RedisServer } from "./redis-server.ts";

const CONNECTION = pathToFileURL(resolve("examples/job-worker/redis.js")).href;

const COUNT = `return redis.call("INCR", KEYS[1])`;

const hasRedis = spawnSync("redis-server", ["--version"]).status === 0;
let server: RedisServer;
beforeAll(async () => {
  if (hasRedis) server = await RedisServer.start();
});
afterAll(async () => {
  if (hasRedis) await server.stop();
});

async function connected(client: Redis): Promise<Redis> {
  client.on("error", () => undefined);
  if (client.status !== "ready") await new Promise((ready) => client.once("ready", ready));
  return client;
}

/** Counts a payment over a connection that breaks before the answer arrives. @returns the payments in Redis afterwards. */
async function countOnce(key: string, connect: (url: string) => Promise<Redis>): Promise<string | null> {
  const link = await FaultyLink.to(server.port);
  const client = await connected(await connect(`redis://127.0.0.1:${String(link.port)}`));
  try {
    const broken = link.breakAt("answer", "reset");
    const counted = client.call("EVAL", COUNT, "1", key).catch(() => "unknown");
    await broken;
    link.heal();
    await counted;
    await connected(client);
    return await client.get(key);
  } finally {
    client.disconnect();
    link.close();
  }
}

describe.skipIf(!hasRedis)("a worker of the example whose connection breaks", () => {
  it("counts a payment once, where the defaults of ioredis count it twice", async () => {
    vi.spyOn(console, "error").mockReturnValue();
    const example = await countOnce("example", async (url) => {
      vi.stubEnv("REDIS_URL", url);
      const { redis } = (await import(/* @vite-ignore */ CONNECTION)) as { redis: Redis };
      const { retryStrategy, reconnectOnError, ...recommended } = LOCK_REDIS_OPTIONS;
      expect(redis.options).toMatchObject(recommended);
      expect([retryStrategy, reconnectOnError, redis.options.reconnectOnError]).toEqual(
        Array(3).fill(expect.any(Function)),
      );
      return redis;
    });
    expect([example, await countOnce("defaults", async (url) => new Redis(url))]).toEqual(["1", "2"]);
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
  });
});
