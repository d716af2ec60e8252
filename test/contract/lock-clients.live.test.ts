// The lock with each client library that it accepts, against a real Redis.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type * as IoRedis from "ioredis";
import type * as NodeRedis from "redis";
import { build } from "rolldown";
import { afterAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { LOCK_REDIS_OPTIONS, RedisLock } from "../../src/components/lock/index.ts";
import { toRedisPort, type RedisClient } from "../../src/ports/defaults/redis-clients.ts";
import { linkPackages } from "../e2e/npm.ts";
import { RedisServer } from "./redis-server.ts";

const CURRENT = ["ioredis", "redis"];
const OLDER_IOREDIS = ["ioredis-5.0", "ioredis-5.4", "ioredis-5.8", "ioredis-5", "ioredis-6.0"];
const OLDER_NODE_REDIS = ["redis-4.0", "redis-4", "redis-5.0", "redis-5", "redis-6.0"];
const host = "127.0.0.1";

const project = mkdtempSync(join(tmpdir(), "lock-clients-"));
afterAll(() => rmSync(project, { recursive: true }));

let isLinked = false;
function load(name: string): unknown {
  if (CURRENT.includes(name)) return createRequire(import.meta.url)(name);
  if (!isLinked) expect(linkPackages(project, "lock-clients")).toMatchObject({ code: 0 });
  isLinked = true;
  return createRequire(join(project, "index.js"))(name);
}

interface Connected {
  readonly redis: RedisClient & { select(db: number): Promise<unknown> };
  close(): Promise<unknown>;
}

async function open(
  name: string,
  { port, ...options }: { port: number; [option: string]: unknown },
): Promise<Connected> {
  if (name.startsWith("ioredis")) {
    const Redis = load(name) as typeof IoRedis.Redis;
    const redis = new Redis({ host, port, ...LOCK_REDIS_OPTIONS, ...options }).on("error", () => undefined);
    onTestFinished(() => redis.disconnect());
    await once(redis, "ready");
    return { redis, close: () => Promise.all([once(redis, "end"), redis.quit()]) };
  }
  const redis = (load(name) as typeof NodeRedis).createClient({ url: `redis://${host}:${port}`, ...options });
  redis.on("error", () => undefined);
  const close = async (): Promise<void> => {
    // oxlint-disable-next-line typescript/no-deprecated -- Version 4 has no destroy().
    if (redis.isOpen) await redis.disconnect();
  };
  onTestFinished(close);
  await redis.connect();
  return { redis, close };
}

/** A proxy whose present connections can go silent, as behind a NAT that has forgotten them. */
async function startProxy(target: number): Promise<{ port: number; silence(): void; route(port: number): void }> {
  const pairs: [Socket, Socket][] = [];
  const proxy = createServer((near) => {
    const far = connect(target, host).on("error", () => undefined);
    pairs.push([near.on("error", () => undefined), far]);
    near.pipe(far).pipe(near);
  }).listen(0, host);
  onTestFinished(() => {
    proxy.close();
    for (const socket of pairs.flat()) socket.destroy();
  });
  await once(proxy, "listening");
  const silence = (): void => {
    for (const socket of pairs.flat()) socket.unpipe().resume();
  };
  return { port: (proxy.address() as AddressInfo).port, silence, route: (port) => void (target = port) };
}

describe.skipIf(spawnSync("redis-server", ["--version"]).status !== 0)("a lock on a real Redis", () => {
  let server: RedisServer;
  beforeEach(async () => {
    server = await RedisServer.start();
    // After the clients of the test, which are closed in the same way.
    onTestFinished(() => server.stop());
  });

  async function expectToLeaveReplica(proxy: { route(port: number): void }, redis: RedisClient) {
    const successor = await RedisServer.start();
    onTestFinished(() => successor.stop());
    await server.ask("REPLICAOF", host, String(successor.port));
    proxy.route(successor.port);
    const result = await new RedisLock({ redis }).using("billing", { waitMs: 20_000 }, () =>
      successor.ask("EXISTS", "billing"),
    );
    expect(result).toEqual({ outcome: "done", value: ":1\r\n" });
  }

  for (const name of [...CURRENT, ...OLDER_IOREDIS, ...OLDER_NODE_REDIS]) {
    it(`applies the keyPrefix of ${name}, and excludes a holder with the current ioredis`, async () => {
      const settings = { port: server.port, keyPrefix: "shop:" };
      const lock = new RedisLock({ redis: (await open(name, settings)).redis, epochOf: async () => 1 });
      const other = new RedisLock({ redis: (await open("ioredis", settings)).redis, epochOf: async () => 1 });
      const got = await lock.acquire("billing", { ttlMs: 60_000 });
      if (got.outcome !== "granted") return expect.fail(got.outcome);
      expect(await server.ask("EXISTS", "shop:billing", "shop:fence:{billing}")).toBe(":2\r\n");
      expect((await other.acquire("billing")).outcome).toBe("busy");
      await got.lock.extend();
      expect(await got.lock.release()).toBe("released");
    });

    it(`tells a refusal from a command that ${name} has not sent`, async () => {
      const client = await open(name, { port: server.port });
      const port = toRedisPort(client.redis);
      await server.ask("LPUSH", "list", "a");
      await expect(port.get("list")).rejects.toMatchObject({ code: "REDIS_REPLY" });
      await client.close();
      await expect(port.get("list")).rejects.toMatchObject({ code: "REDIS_UNAVAILABLE" });
    });

    it(`leaves a primary that has become a replica with ${name}`, async () => {
      const proxy = await startProxy(server.port);
      await expectToLeaveReplica(proxy, (await open(name, { port: proxy.port })).redis);
    });

    // That version has no socketTimeout, as the manual says.
    if (name === "ioredis-5.0") continue;
    it(`replaces a silent connection of ${name}, and stays in its database`, async () => {
      const proxy = await startProxy(server.port);
      const { redis } = await open(name, { port: proxy.port });
      await redis.select(3);
      proxy.silence();
      const got = await new RedisLock({ redis, timeoutMs: 300 }).acquire("billing", { waitMs: 20_000 });
      if (got.outcome !== "granted") return expect.fail(got.outcome);
      expect(await server.ask("INFO", "keyspace")).toMatch(/Keyspace\r\ndb3:/);
      await got.lock.release();
    });
  }

  it("leaves the pending commands of node-redis alone while the server is stopped", async () => {
    const { redis } = await open("redis", { port: server.port });
    server.signal("SIGSTOP");
    const pending = redis.select(0);
    const got = await new RedisLock({ redis, timeoutMs: 100 }).acquire("billing", { waitMs: 1_000 });
    server.signal("SIGCONT");
    expect(got.outcome).toBe("unavailable");
    await expect(pending).resolves.toBeUndefined();
  });

  it.each([
    ["every command", ["+@all"]],
    ["neither INFO nor CLIENT LIST", ["+@all", "-@dangerous"]],
  ])("leaves a blocking command of node-redis alone, for a user who may send %s", async (_, rules) => {
    const redis = (await open("redis", { port: server.port })).redis as unknown as NodeRedis.RedisClientType;
    await server.ask("ACL", "SETUSER", "default", ...rules);
    const lock = new RedisLock({ redis, timeoutMs: 100, assumeNoEviction: true, assumeFirstStart: true });
    const result = await lock.using("billing", { ttlMs: 3_000 }, () => redis.blPop("jobs", 2));
    expect(result).toEqual({ outcome: "done", value: null });
  });

  it("replaces a silent connection of node-redis although the worker of a queue is blocked", async () => {
    const worker = (await open("redis", { port: server.port })).redis as unknown as NodeRedis.RedisClientType;
    worker.blPop("jobs", 0).catch(() => undefined);
    const proxy = await startProxy(server.port);
    const { redis } = await open("redis", { port: proxy.port });
    proxy.silence();
    const result = await new RedisLock({ redis, timeoutMs: 300 }).using("billing", { waitMs: 20_000 }, () => "ran");
    expect(result).toEqual({ outcome: "done", value: "ran" });
  });

  it("keeps the connection of node-redis while its address leads to a replica", async () => {
    const redis = (await open("redis", { port: server.port })).redis as unknown as NodeRedis.RedisClientType;
    await server.ask("REPLICAOF", host, String(server.port));
    const id = await redis.clientId();
    expect((await new RedisLock({ redis }).acquire("billing", { waitMs: 500 })).outcome).toBe("unavailable");
    expect(await redis.clientId()).toBe(id);
  });

  it("leaves a primary that has become a replica with a pool of node-redis", async () => {
    const proxy = await startProxy(server.port);
    const pool = (load("redis") as typeof NodeRedis).createClientPool(
      { socket: { host, port: proxy.port } },
      { minimum: 3 },
    );
    await pool.on("error", () => undefined).connect();
    onTestFinished(() => pool.destroy());
    await expectToLeaveReplica(proxy, pool);
  });

  it("applies the keyPrefix of a pool of node-redis, and ignores its typeMapping", async () => {
    const { createClientPool, RESP_TYPES } = load("redis") as typeof NodeRedis;
    const commandOptions = { typeMapping: { [RESP_TYPES.BLOB_STRING]: Buffer } };
    const pool = createClientPool({ socket: { host, port: server.port }, keyPrefix: "shop:", commandOptions });
    await pool.connect();
    onTestFinished(() => pool.destroy());
    const got = await new RedisLock({ redis: pool }).acquire("billing", { autoExtend: false, ttlMs: 60_000 });
    if (got.outcome !== "granted") return expect.fail(got.outcome);
    expect(await server.ask("EXISTS", "shop:billing")).toBe(":1\r\n");
    await got.lock.release();
  });

  it("refuses the clients of node-redis that take callbacks", () => {
    const old = (load("redis-3") as { createClient(port: number): { end(flush: false): void } }).createClient(
      server.port,
    );
    onTestFinished(() => old.end(false));
    expect(() => new RedisLock({ redis: old as never })).toThrow("got a client of node-redis 3 or older");
    const legacy = (load("redis-4") as typeof NodeRedis).createClient({ legacyMode: true } as never);
    expect(() => new RedisLock({ redis: legacy })).toThrow("in legacyMode");
  });

  it("is granted in a minified bundle, by a server that does not know its scripts", async () => {
    const input = join(project, "service.mjs");
    const from = (path: string): string => JSON.stringify(resolve(path));
    writeFileSync(
      input,
      `import { RedisLock } from ${from("src/components/lock/index.ts")};
       import { createClient } from ${from("node_modules/@redis/client/dist/index.js")};
       createClient({ url: process.argv[2] }).connect().then(async (redis) => {
         console.log((await new RedisLock({ redis }).acquire("billing", { waitMs: 5000 })).outcome);
         process.exit();
       });`,
    );
    const file = join(project, "service.cjs");
    await build({ input, platform: "node", logLevel: "silent", output: { file, format: "cjs", minify: true } });
    const ran = spawnSync(process.execPath, [file, `redis://${host}:${server.port}`], { encoding: "utf8" });
    expect(ran.stdout + ran.stderr).toBe("granted\n");
  });
});

it.each([-1, 0, NaN, "", "1s"])("refuses the timeoutMs %s in the constructor", (timeoutMs) => {
  const redis = (load("redis") as typeof NodeRedis).createClient();
  expect(() => new RedisLock({ redis, timeoutMs: timeoutMs as number })).toThrow("Invalid option timeoutMs");
});
