import { Cluster, Redis } from "ioredis";
import { spawnSync } from "node:child_process";
import { afterAll, describe, expect, it } from "vitest";
import { EpochBook } from "../../src/components/lock/epoch-book.ts";
import { RedisLock } from "../../src/components/lock/redis-lock.ts";
import { IoRedisClient } from "../../src/live/ioredis-client.ts";
import { liveWorld } from "./live-world.ts";
import { describeLock, type LockSetup, type WithLocks } from "./lock.contract.ts";
import { RedisServer } from "./redis-server.ts";

/** Runs a body with two locks on a server that is there. */
async function on<T>(server: RedisServer, connect: () => Redis | Cluster, body: (setup: LockSetup) => Promise<T>) {
  const clients: (Redis | Cluster)[] = [];
  try {
    return await liveWorld().run((env) => {
      const book = new EpochBook();
      const lockOf = (): RedisLock => {
        const client = connect();
        client.on("error", () => undefined);
        clients.push(client);
        const redis = new IoRedisClient(client, { timeoutMs: 500 });
        return new RedisLock({ ...env, redis, epochOf: (id) => Promise.resolve(book.epochOf(id)) });
      };
      const silence = async (): Promise<() => void> => {
        server.signal("SIGSTOP");
        return () => server.signal("SIGCONT");
      };
      return body({ env, lock: lockOf(), second: lockOf(), silence });
    });
  } finally {
    for (const client of clients) client.disconnect();
  }
}

const withServer: WithLocks = async (body) => {
  const server = await RedisServer.start();
  const connect = (): Redis => new Redis({ port: server.port, retryStrategy: () => 20, maxRetriesPerRequest: null });
  return on(server, connect, body).finally(() => server.stop());
};

let cluster: RedisServer | undefined;
afterAll(() => cluster?.stop());
const withCluster =
  (keyPrefix: string): WithLocks =>
  async (body) => {
    const server = (cluster ??= await RedisServer.startCluster());
    await server.ask("FLUSHALL");
    return on(server, () => new Cluster([{ host: "127.0.0.1", port: server.port }], { keyPrefix }), body);
  };

if (spawnSync("redis-server", ["--version"]).status === 0) {
  describeLock("RedisLock, ioredis and redis-server", withServer);
  describeLock("RedisLock, ioredis and redis-server as a cluster", withCluster(""));

  describe("a lock on a cluster whose client has a prefix", () => {
    it.each(["shop:", "{shop}:", "a}b:"])("is granted with %s", async (prefix) => {
      const outcomes = await withCluster(prefix)(async ({ lock }) =>
        Promise.all(["job", "{job}", "a}b"].map(async (key) => (await lock.acquire(key)).outcome)),
      );
      expect(outcomes).toEqual(["granted", "granted", "granted"]);
    });
  });
} else describe.skip("Lock contract: RedisLock, ioredis and redis-server", () => it("needs redis-server in the PATH"));
