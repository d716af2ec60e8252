import { Cluster, Redis } from "ioredis";
import { spawnSync } from "node:child_process";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { RedisLeaseNotes } from "../../src/components/replication/lease-notes.ts";
import { IoRedisClient } from "../../src/live/ioredis-client.ts";
import { RedisServer } from "./redis-server.ts";

const KEYS = ["lease", "{shop}:lease", "a}b", "a{b", "{}lease"];

const hasRedis = spawnSync("redis-server", ["--version"]).status === 0;
let servers: readonly [server: RedisServer, cluster: RedisServer];
beforeAll(async () => {
  if (hasRedis) servers = await Promise.all([RedisServer.start(), RedisServer.startCluster()]);
});
afterAll(() => Promise.all((hasRedis ? servers : []).map((server) => server.stop())));
beforeEach(() => Promise.all(servers.map((server) => server.ask("FLUSHALL"))));

const closing: (() => void)[] = [];
afterEach(() => {
  for (const close of closing.splice(0)) close();
});

function clientOf(isCluster: boolean, keyPrefix = ""): IoRedisClient {
  const { port } = servers[isCluster ? 1 : 0];
  const client = isCluster
    ? new Cluster([{ host: "127.0.0.1", port }], { keyPrefix })
    : new Redis({ port, host: "127.0.0.1", keyPrefix });
  client.on("error", () => undefined);
  closing.push(() => client.disconnect());
  return new IoRedisClient(client, { timeoutMs: 20_000 });
}

describe.skipIf(!hasRedis)("the notes of a lease", () => {
  it.each([
    ["a server", false],
    ["a cluster", true],
  ])("are found by the next process on %s, for every key and prefix", async (_, isCluster) => {
    for (const prefix of ["", "shop:", "{shop}:", "a}b:"]) {
      const redis = clientOf(isCluster, prefix);
      for (const key of KEYS) {
        const what = `${prefix} ${key}`;
        await redis.set(key, "token");
        const notes = new RedisLeaseNotes(redis, key);
        expect([await notes.read(), await notes.name(what)], what).toEqual([{}, what]);
        const published = [await notes.publish("another", "old"), await notes.publish("token", what)];
        expect(published, what).toEqual([false, true]);
        expect(await new RedisLeaseNotes(redis, key).read(), what).toEqual({ record: what, clusterId: what });
      }
    }
  });

  // On a cluster, records could only be written beside the first two locks.
  it.each([
    ["a server", false, KEYS],
    ["a cluster", true, KEYS.slice(0, 2)],
  ])("of an earlier version are found on %s", async (_, isCluster, withRecord) => {
    const redis = clientOf(isCluster);
    for (const key of KEYS) {
      const tag = key.includes("{") ? key : `{${key}}`;
      await redis.set(`cluster-id:${tag}`, "CL1");
      if (withRecord.includes(key)) await redis.set(`primary:${tag}`, "record");
      const record = withRecord.includes(key) ? "record" : undefined;
      expect(await new RedisLeaseNotes(redis, key).read(), key).toEqual({ record, clusterId: "CL1" });
    }
  });
});
