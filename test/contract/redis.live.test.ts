import { Cluster, Redis } from "ioredis";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { afterAll, describe, expect, it } from "vitest";
import { EpochBook } from "../../src/components/lock/epoch-book.ts";
import { RedisLock } from "../../src/components/lock/redis-lock.ts";
import { IoRedisClient } from "../../src/live/ioredis-client.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import { RedisError } from "../../src/ports/redis.ts";
import { liveWorld } from "./live-world.ts";
import { RedisServer } from "./redis-server.ts";
import { describeRedis, type RedisSetup, type WithRedis } from "./redis.contract.ts";

type Client = Redis | Cluster;

/** Runs a body against a server that is there, whose keys are gone. */
async function on<T>(server: RedisServer, connect: () => Client, body: (setup: RedisSetup) => Promise<T>): Promise<T> {
  const clients = [connect(), connect()] as const;
  for (const client of clients) client.on("error", () => undefined);
  try {
    return await liveWorld().run((env) =>
      body({
        env,
        redis: new IoRedisClient(clients[0], { timeoutMs: 500 }),
        second: new IoRedisClient(clients[1], { timeoutMs: 500 }),
        restartServer: () => server.restart(),
        pauseServer: async () => {
          server.signal("SIGSTOP");
          return () => server.signal("SIGCONT");
        },
      }),
    );
  } finally {
    for (const client of clients) client.disconnect();
  }
}

const withServer: WithRedis = async (body) => {
  const server = await RedisServer.start();
  const connect = (): Redis => new Redis({ port: server.port, retryStrategy: () => 20, maxRetriesPerRequest: null });
  try {
    return await on(server, connect, body);
  } finally {
    await server.stop();
  }
};

let cluster: RedisServer | undefined;
const withCluster: WithRedis = async (body) => {
  const server = (cluster ??= await RedisServer.startCluster());
  await server.ask("FLUSHALL");
  const nodes = [{ host: "127.0.0.1", port: server.port }];
  return on(server, () => new Cluster(nodes, { clusterRetryStrategy: () => 20 }), body);
};
afterAll(() => cluster?.stop());

const isThere = spawnSync("redis-server", ["--version"]).status === 0;

if (isThere) {
  describeRedis("redis-server, ioredis", withServer);
  describeRedis("redis-server as a cluster, ioredis", withCluster);
} else describe.skip("Redis contract: redis-server, ioredis", () => it("needs redis-server in the PATH"));

/** A primary that becomes a replica keeps its process, its connections and its keys. */
describe.skipIf(!isThere)("a lock on a server that is made a replica in place", () => {
  it("is granted by nobody until the server is a primary again, and then above every earlier number", async () => {
    const server = await RedisServer.start();
    const seen = await on(
      server,
      () => new Redis(server.port),
      async ({ env, redis }) => {
        const book = new EpochBook();
        const ports = { ...env, observer: silentObserver };
        const lock = new RedisLock({ ...ports, redis, epochOf: async (id) => book.epochOf(id) });
        const first = await lock.acquire("job", { autoExtend: false });
        // Of itself: it never gets anything from its primary.
        await server.ask("REPLICAOF", "127.0.0.1", String(server.port));
        const held = first.outcome === "granted" && (await first.lock.extend());
        const refused = await lock.acquire("other");
        await server.ask("REPLICAOF", "NO", "ONE");
        if (first.outcome === "granted") await first.lock.release();
        const next = await lock.acquire("job", { autoExtend: false });
        const numbers = [first, next].map((got) => (got.outcome === "granted" ? got.lock.fencing : got.outcome));
        return { held, refused, numbers };
      },
    ).finally(() => server.stop());
    expect(seen).toMatchObject({
      held: true,
      refused: { outcome: "unavailable", error: { code: "REDIS_REPLY", definite: true } },
      numbers: [4_294_967_297n, 8_589_934_593n],
    });
  });
});

/** What the simulated client cannot know: that nobody is there, or has gone. */
describe.skipIf(!isThere)("ioredis", () => {
  const quiet = (client: Redis): Redis => client.on("error", () => undefined);
  const codeOf = (call: Promise<unknown>): Promise<unknown> =>
    call.then(
      () => "answered",
      (error: unknown) => (error instanceof RedisError ? [error.code, error.definite] : error),
    );

  it("knows at once that a command was not sent, when it may not queue and when it is closed", async () => {
    const server = await RedisServer.start();
    const client = quiet(new Redis(server.port, { enableOfflineQueue: false, retryStrategy: () => 10_000 }));
    try {
      await once(client, "ready");
      expect(await codeOf(new IoRedisClient(client).get("a"))).toBe("answered");
      const closed = once(client, "close");
      await server.stop();
      await closed;
      expect(await codeOf(new IoRedisClient(client).get("a"))).toEqual(["REDIS_UNAVAILABLE", true]);
      client.disconnect();
      expect(await codeOf(new IoRedisClient(client).get("a"))).toEqual(["REDIS_UNAVAILABLE", true]);
    } finally {
      client.disconnect();
      await server.stop();
    }
  });

  it("does not know whether a command took effect whose connection broke", async () => {
    const server = await RedisServer.start();
    const client = quiet(new Redis(server.port, { autoResendUnfulfilledCommands: false, retryStrategy: () => null }));
    try {
      await once(client, "ready");
      server.signal("SIGSTOP");
      const asked = codeOf(new IoRedisClient(client, { timeoutMs: 10_000 }).set("a", "1"));
      await new Promise((resolve) => setTimeout(resolve, 50));
      await server.stop();
      expect(await asked).toEqual(["REDIS_LOST", false]);
    } finally {
      client.disconnect();
      await server.stop();
    }
  });
});
