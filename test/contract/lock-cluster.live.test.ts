// A lock with epochs on a real Redis Cluster of three primaries.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Cluster, type ClusterOptions } from "ioredis";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { EpochBook, LOCK_REDIS_OPTIONS, RedisLock } from "../../src/components/lock/index.ts";
import { fenceKey } from "../../src/components/lock/lock-keys.ts";
import { linkPackages } from "../e2e/npm.ts";
import { RedisServer } from "./redis-server.ts";

const RANGES = [
  ["0", "5460"],
  ["5461", "10922"],
  ["10923", "16383"],
];
const book = new EpochBook();
let servers: RedisServer[] = [];

const tellAll = (...words: string[]) => Promise.all(servers.map((server) => server.ask(...words)));

async function connect(options: Pick<ClusterOptions, "keyPrefix" | "enableAutoPipelining"> = {}, Client = Cluster) {
  const nodes = servers.map(({ port }) => ({ host: "127.0.0.1", port }));
  const redis = new Client(nodes, { redisOptions: LOCK_REDIS_OPTIONS, ...options });
  onTestFinished(() => redis.disconnect());
  await once(redis, "ready");
  const lock = new RedisLock({ redis, epochOf: (id) => book.epochOf(id), timeoutMs: 10_000 });
  const take = async (key: string) => {
    const result = await lock.using(key, {}, (fencing) => fencing);
    if (result.outcome === "unavailable") throw result.error;
    return result.outcome === "done" ? result.value : expect.fail(`${key} is busy`);
  };
  return { redis, take };
}

async function expectToSharePipelines(Client: typeof Cluster, keyPrefix = "") {
  const { redis, take } = await connect({ enableAutoPipelining: true, keyPrefix }, Client);
  const keys = Array.from({ length: 30 }, (_, i) => `order:${i}`);
  const useBoth = (key: string) => Promise.all([take(key).then(Boolean), redis.set(`visits:${key}`, "1")]);
  expect(await Promise.all(keys.map(useBoth))).toEqual(keys.map(() => [true, "OK"]));
}

describe.runIf(spawnSync("redis-server", ["--version"]).status === 0)("a lock on a Redis Cluster", () => {
  beforeAll(async () => {
    servers = await Promise.all(RANGES.map(() => RedisServer.startCluster({ hasSlots: false })));
    await Promise.all(servers.map((server, i) => server.ask("CLUSTER", "ADDSLOTSRANGE", ...(RANGES[i] as string[]))));
    const [first, ...others] = servers as [RedisServer, ...RedisServer[]];
    await Promise.all(others.map((server) => server.join(first)));
    const isWhole = async () => (await tellAll("CLUSTER", "INFO")).every((info) => info.includes("cluster_state:ok"));
    await vi.waitUntil(isWhole, 60_000);
  });
  afterAll(() => Promise.all(servers.map((server) => server.stop())));

  it("takes about one round trip for each of many new keys", async () => {
    const { redis, take } = await connect();
    const calls = vi.spyOn(redis, "call");
    for (let i = 0; i < 300; i++) await take(`invoice:${i}`);
    const releases = 300;
    expect((calls.mock.calls.length - releases) / 300).toBeLessThan(1.1);
  });

  it.each(["", "shop:"])(
    'works beside the application\'s commands in automatic pipelines, with the prefix "%s"',
    async (keyPrefix) => {
      await tellAll("SCRIPT", "FLUSH");
      await expectToSharePipelines(Cluster, keyPrefix);
      const { redis } = await connect({ keyPrefix });
      expect(await redis.exists(fenceKey("order:7", keyPrefix))).toBe(1);
    },
  );

  it("does so with ioredis 5, which sorts a script into a pipeline by its digest", async () => {
    const project = mkdtempSync(join(tmpdir(), "lock-cluster-"));
    onTestFinished(() => rmSync(project, { recursive: true }));
    expect(linkPackages(project, "lock-clients")).toMatchObject({ code: 0 });
    const load = createRequire(join(project, "index.js"));
    for (const name of ["ioredis-5.4", "ioredis-5"])
      await expectToSharePipelines((load(name) as { Cluster: typeof Cluster }).Cluster);
  });

  it.each(["", "shop:", "{shop}:", "shop{"])(
    'gives larger tokens after each flush, whatever becomes of the statistics, with the prefix "%s"',
    async (keyPrefix) => {
      const old = await connect({ keyPrefix });
      const tokens = [await old.take("monthly")];
      const flush = ["FLUSHALL"];
      const reset = ["CONFIG", "RESETSTAT"];
      for (const commands of [[flush], [flush, reset], [reset], [flush, reset], [flush, reset]]) {
        for (const isNewClient of [false, true]) {
          for (const words of commands) await tellAll(...words);
          const { take } = isNewClient ? await connect({ keyPrefix }) : old;
          tokens.push(await take("monthly"));
        }
      }
      expect(tokens).toEqual([...new Set(tokens)].toSorted((a, b) => Number(a - b)));
    },
  );
});
