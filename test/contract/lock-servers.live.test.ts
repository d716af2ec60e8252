// What a lock does about the settings and the neighbours of a real Redis.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Cluster, Redis } from "ioredis";
import { createClient } from "redis";
import { afterEach, describe, expect, it, vi } from "vitest";
import { EpochBook, LOCK_REDIS_OPTIONS, LockElection, RedisLock, Redlock } from "../../src/components/lock/index.ts";
import type { RedisLockOptions } from "../../src/components/lock/index.ts";
import { loadReleasedLock } from "../releases/releases.ts";
import { RedisServer } from "./redis-server.ts";

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).toReversed()) await close();
});

async function start(...args: string[]) {
  const server = await RedisServer.start(["--repl-diskless-sync-delay", "0", ...args]);
  const redis = new Redis({ port: server.port, ...LOCK_REDIS_OPTIONS }).on("error", () => {});
  closing.push(
    () => server.stop(),
    () => redis.disconnect(),
  );
  await once(redis, "ready");
  const book = new EpochBook();
  const warnings: string[] = [];
  const create = (options: Partial<RedisLockOptions> = {}) =>
    new RedisLock({ redis, onWarning: ({ message }) => warnings.push(message), ...options });
  return { server, redis, warnings, create, epochOf: (id: string) => book.epochOf(id) };
}

type Started = Awaited<ReturnType<typeof start>>;

async function follow(replica: Started, primary: Started) {
  await replica.redis.replicaof("127.0.0.1", primary.server.port);
  await vi.waitFor(async () => expect(await replica.redis.info("replication")).toContain("link_status:up"), 20_000);
}

const take = (lock: RedisLock, key = "job", above = 0n) => lock.using(key, { above }, (fencing) => fencing);

describe.runIf(spawnSync("redis-server", ["--version"]).status === 0)("a lock on a real Redis", () => {
  it.each([
    ["allkeys-lru", "3mb", "unavailable", 1],
    ["volatile-lru", "3mb", "unavailable", 1],
    ["allkeys-lru", "0", "done", 0],
    ["noeviction", "3mb", "done", 0],
  ])("with the policy %s and maxmemory %s is %s", async (policy, maxmemory, outcome, count) => {
    const { create, epochOf, warnings } = await start("--maxmemory", maxmemory, "--maxmemory-policy", policy);
    const lock = create({ epochOf });
    expect([(await take(lock)).outcome, (await take(lock)).outcome]).toEqual([outcome, outcome]);
    expect((await take(create({ allowEviction: true }), "other")).outcome).toBe("done");
    expect(warnings).toEqual(
      Array(2 * count).fill(expect.stringContaining(`LOCK_EVICTION: Redis has maxmemory-policy ${policy}`)),
    );
  });

  it("grants nothing once the server may evict keys, and grants again when that ends", async () => {
    const { redis, create } = await start();
    const locks = [create(), new Redlock({ servers: [redis] })];
    const ask = () => Promise.all(locks.map((lock, i) => lock.using(`job-${i}`, {}, () => "worked")));
    await ask();
    await redis.config("SET", "maxmemory", "3mb", "maxmemory-policy", "volatile-lru");
    expect(await ask()).toMatchObject(Array(2).fill({ outcome: "unavailable", error: { code: "LOCK_EVICTION" } }));
    expect(await redis.exists("job-0", "job-1")).toBe(0);
    await redis.config("SET", "maxmemory-policy", "noeviction");
    expect(await ask()).toEqual(Array(2).fill({ outcome: "done", value: "worked" }));
  });

  it("begins a new epoch for a key whose token a new policy may have evicted", async () => {
    const { redis, create, epochOf, warnings } = await start();
    const lock = create({ epochOf, allowEviction: true });
    await take(lock);
    await redis.config("SET", "maxmemory", "3mb", "maxmemory-policy", "allkeys-random");
    expect(await take(lock)).toEqual({ outcome: "done", value: 4_294_967_298n });
    await redis.del("fence:{job}");
    expect(await take(lock)).toEqual({ outcome: "done", value: 8_589_934_593n });
    await redis.del("fence:{job}");
    expect(await take(create({ epochOf, allowEviction: true }))).toEqual({ outcome: "done", value: 12_884_901_889n });
    expect(warnings).toEqual(Array(2).fill(expect.stringContaining("maxmemory-policy allkeys-random")));
  });

  it.each(["old new", "new old"])(
    "shares its keys with release 0.12.0 in the order %s, also over a restart",
    async (order) => {
      const { server, redis, create, epochOf } = await start();
      const lock = create({ epochOf });
      const released = new (await loadReleasedLock("0.12.0"))({ redis, epochOf });
      const tokens = [0n];
      for (const version of `${order} ${order} restart ${order} ${order}`.split(" ")) {
        if (version === "restart")
          await Promise.all([server.restart(), new Promise((done) => redis.once("ready", done))]);
        else {
          const [holder, rival] = version === "old" ? [released, lock] : [lock, released];
          await holder.using("job", {}, async (fencing) => {
            tokens.push(fencing);
            expect(await rival.acquire("job")).toEqual({ outcome: "busy" });
          });
        }
      }
      expect(tokens.slice(1).map((token, i) => token > (tokens[i] as bigint))).toEqual(Array(8).fill(true));
    },
  );

  it("does not count in the range of a later epoch that `above` names, since another server may", async () => {
    const { create, epochOf } = await start();
    const lock = create({ epochOf });
    await take(lock);
    const above = (BigInt(epochOf("successor")) << 32n) + 1n;
    expect(await take(lock, "job", above)).toEqual({ outcome: "done", value: 12_884_901_889n });
  });

  it("takes times as `above`, and spends one epoch on learning that they are no tokens", async () => {
    const { create, epochOf } = await start();
    const lock = create({ epochOf });
    for (const [key, above] of Object.entries({ a: 1_700_000_000_000n, b: 1_800_000_000_000n, c: 10n ** 18n }))
      expect(await take(lock, key, above)).toEqual({ outcome: "done", value: above + 1n });
    expect(epochOf("next")).toBe(3);
  });

  describe("with a primary of an earlier epoch", () => {
    /** A client that has been on the first server, then on the second, and is back on the first. */
    async function meetBoth(isFailover: boolean) {
      const [first, second] = await Promise.all([start(), start()]);
      if (isFailover) await follow(second, first);
      const route = { to: first, nowMs: 0 };
      const redis = { status: "ready", call: (name: string, ...args: string[]) => route.to.redis.call(name, ...args) };
      const clock = { monotonic: () => route.nowMs, wall: () => route.nowMs };
      const lock = first.create({ redis, clock, epochOf: first.epochOf, timeoutMs: 60_000 });
      await take(lock);
      await second.redis.replicaof("NO", "ONE");
      await second.redis.del("job");
      route.to = second;
      await take(lock);
      route.to = first;
      const refusal = await take(lock);
      expect(refusal).toMatchObject({ error: { code: "LOCK_OLD_SERVER", facts: { epoch: 1, latestEpoch: 2 } } });
      return { first, second, route, lock, refusal };
    }

    it("refuses it for good if its replica was promoted, until the remedy that the error names", async () => {
      const { first, route, lock, refusal } = await meetBoth(true);
      route.nowMs += 3_600_000;
      expect(await take(lock)).toMatchObject({ error: { code: "LOCK_OLD_SERVER" } });
      await first.redis.del(/delete the key (\S+)/.exec(String((refusal as { error: Error }).error))?.[1] ?? "");
      expect(await take(lock)).toEqual({ outcome: "done", value: 12_884_901_889n });
    });

    it("gives it a new epoch after 10 s if the other server was a stray one, which other clients then follow", async () => {
      const { first, route, lock } = await meetBoth(false);
      route.nowMs += 9_999;
      expect(await take(lock)).toMatchObject({ error: { code: "LOCK_OLD_SERVER" } });
      route.nowMs += 1;
      expect(await take(lock)).toEqual({ outcome: "done", value: 12_884_901_889n });
      expect(await take(first.create({ epochOf: first.epochOf }), "other")).toEqual({
        outcome: "done",
        value: 17_179_869_185n,
      });
    });

    it.each([true, false])(
      "gives it a new epoch once the other server is its replica (failover: %s)",
      async (isFailover) => {
        const { first, second, lock } = await meetBoth(isFailover);
        await follow(second, first);
        expect(await take(first.create({ epochOf: first.epochOf }))).toEqual({
          outcome: "done",
          value: 12_884_901_889n,
        });
        expect(await take(lock)).toEqual({ outcome: "done", value: 12_884_901_890n });
      },
    );
  });

  describe("with a holder", () => {
    /** The first extension meets a new life, and the next one knows its epoch. */
    async function hold(lock: RedisLock) {
      const got = await lock.acquire("job", { ttlMs: 600_000, autoExtend: false });
      if (got.outcome !== "granted") throw new Error(got.outcome);
      const extendTwice = async () => {
        expect(await got.lock.extend()).toBe(true);
        await lock.findHolder("job");
        return await got.lock.extend();
      };
      return { held: got.lock, extendTwice };
    }

    /** A client gets a lock from a stray server in a later epoch. That server becomes a replica, and the client returns. */
    async function strayAndReturn(strayKey: string) {
      const [primary, stray] = await Promise.all([start(), start()]);
      const { epochOf } = primary;
      const holder = await hold(primary.create({ epochOf }));
      let reached = stray;
      const redis = { status: "ready", call: (name: string, ...args: string[]) => reached.redis.call(name, ...args) };
      const waiter = primary.create({ redis, epochOf });
      await take(waiter, strayKey);
      await follow(stray, primary);
      reached = primary;
      expect(await take(waiter)).toEqual({ outcome: "busy" });
      return { ...holder, waiter, primary };
    }

    it("keeps its grant when a replica joins that has granted only another lock", async () => {
      const { extendTwice } = await strayAndReturn("other");
      expect(await extendTwice()).toBe(true);
    });

    it("ends its grant once a waiter has had a larger token, and leaves the release to the holder", async () => {
      const { held, extendTwice, waiter, primary } = await strayAndReturn("job");
      expect(await extendTwice()).toBe(false);
      expect(held.signal.reason).toMatchObject({ loss: "taken", message: expect.stringContaining("a larger token") });
      expect(await primary.redis.pttl(`fence:{job}:${held.token}`)).toBeGreaterThan(0);
      expect(await take(waiter)).toEqual({ outcome: "busy" });
      expect(await held.release()).toBe("released");
      expect(await take(waiter)).toEqual({ outcome: "done", value: 12_884_901_889n });
    });

    it("heeds the answer to an extension although it may not read the notices of waiters", async () => {
      const { held, extendTwice, primary } = await strayAndReturn("other");
      await primary.redis.acl("SETUSER", "default", "resetkeys", "~job", "~fence:{job}", "~fence:life");
      expect(await extendTwice()).toBe(true);
      await primary.redis.del("job");
      expect(await held.extend()).toBe(false);
    });

    it("keeps its grant if the waiter's larger token is from another book of epochs", async () => {
      const [primary, replica] = await Promise.all([start(), start()]);
      const waiter = primary.create({ epochOf: (id) => 100 + replica.epochOf(id) });
      await take(waiter);
      await primary.redis.flushall();
      const { extendTwice } = await hold(primary.create({ epochOf: (id) => 2 * primary.epochOf(id) }));
      await follow(replica, primary);
      expect(await take(waiter)).toEqual({ outcome: "busy" });
      expect(await extendTwice()).toBe(true);
    });
  });

  it("sees a flush as a user whose permissions cover only the lock and its fence", async () => {
    const { server, redis, create, epochOf } = await start();
    await redis.acl("SETUSER", "locks", "on", ">secret", "~report:*", "~fence:{report:*", "+@all");
    const limited = new Redis({ port: server.port, username: "locks", password: "secret" });
    closing.push(() => limited.disconnect());
    const lock = create({ redis: limited, epochOf });
    expect(await take(lock, "other")).toMatchObject({ error: { message: expect.stringContaining("NOPERM") } });
    expect(await take(lock, "report:1")).toEqual({ outcome: "done", value: 4_294_967_297n });
    await redis.flushall();
    expect(await take(lock, "report:1")).toEqual({ outcome: "done", value: 8_589_934_593n });
  });

  it("goes on from the token that release 0.7 stored without the prefix of its client", async () => {
    const { server, redis, create } = await start();
    await redis.set("fence:{job}", "9000000000000041");
    const prefixed = new Redis({ port: server.port, keyPrefix: "shop:" });
    closing.push(() => prefixed.disconnect());
    expect(await take(create({ redis: prefixed }))).toEqual({ outcome: "done", value: 9_000_000_000_000_042n });
    expect(await redis.mget("fence:{job}", "shop:fence:{job}")).toEqual(["9000000000000041", "9000000000000042"]);
  });

  it.each(["ioredis", "node-redis"])("with %s, counts a grant only once a replica has it", async (library) => {
    const { server, redis, create } = await start();
    const other = createClient({ socket: { port: server.port } });
    if (library === "node-redis") await other.on("error", () => {}).connect();
    const lock = create({ replicas: 1, timeoutMs: 400, ...(library === "node-redis" && { redis: other }) });
    expect(await take(lock)).toMatchObject({ error: { code: "LOCK_REPLICAS", facts: { confirmed: 0 } } });
    const replica = await start("--replicaof", "127.0.0.1", String(server.port));
    const got = await lock.acquire("job", { waitMs: 20_000, autoExtend: false });
    if (got.outcome !== "granted") throw new Error(got.outcome);
    expect(await replica.redis.get("job")).toBe(got.lock.token);

    await replica.server.stop();
    await sleep(50);
    const leftMs = got.lock.leftMs();
    await got.lock.extend();
    expect(got.lock.leftMs()).toBeLessThan(leftMs);
    await got.lock.release();
    expect(await redis.exists("job")).toBe(0);
    if (other.isOpen) other.destroy();
  });

  it("refuses replicas for a cluster, whose WAIT may reach another server", () => {
    const redis = new Cluster([], { lazyConnect: true });
    expect(() => new RedisLock({ redis, replicas: 1 })).toThrow("Invalid option replicas of RedisLock");
  });

  it("passes the refusal of the server to an election's application", async () => {
    const { redis, create, epochOf } = await start();
    await redis.acl("SETUSER", "default", "-info");
    const error = await new Promise<Error>((onError) => {
      const election = new LockElection({ lock: create({ epochOf }), key: "job", onError });
      closing.push(() => election.close());
    });
    expect(error).toMatchObject({
      code: "REDIS_REPLY",
      message: expect.stringMatching(/(can't run this command|permission).* needs the command INFO/),
    });
    expect(error.cause).toBeInstanceOf(Error);
  });
});
