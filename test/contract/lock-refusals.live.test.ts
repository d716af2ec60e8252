import { Cluster, Redis } from "ioredis";
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { EpochBook } from "../../src/components/lock/epoch-book.ts";
import { slotOf } from "../../src/components/lock/lock-keys.ts";
import { RedisLock } from "../../src/components/lock/redis-lock.ts";
import { IoRedisClient } from "../../src/live/ioredis-client.ts";
import { SystemClock } from "../../src/ports/defaults/system-clock.ts";
import { SystemRandom } from "../../src/ports/defaults/system-random.ts";
import { SystemTimers } from "../../src/ports/defaults/system-timers.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import { RedisServer } from "./redis-server.ts";

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).toReversed()) await close();
});

function lockOf(client: Redis | Cluster): RedisLock {
  const timers = new SystemTimers();
  client.on("error", () => undefined);
  closing.push(
    () => client.disconnect(),
    () => timers.close(),
  );
  const ports = { clock: new SystemClock(), timers, random: new SystemRandom(), observer: silentObserver };
  const book = new EpochBook();
  const redis = new IoRedisClient(client, { timeoutMs: 5_000 });
  return new RedisLock({ ...ports, redis, epochOf: async (id) => book.epochOf(id) });
}

/** What a server refuses, and the orders that bring it about and end it. */
const REFUSALS: readonly (readonly [code: string, begin: string, end: string])[] = [
  ["OOM", "CONFIG SET maxmemory 1", "CONFIG SET maxmemory 0"],
  ["NOREPLICAS", "CONFIG SET min-replicas-to-write 1", "CONFIG SET min-replicas-to-write 0"],
  ["READONLY", "REPLICAOF 127.0.0.1 SELF", "REPLICAOF NO ONE"],
  ["MASTERDOWN", "CONFIG SET replica-serve-stale-data no; REPLICAOF 127.0.0.1 SELF", "REPLICAOF NO ONE"],
];

/** States of a server that last for a while, and what begins and ends them. */
interface Trouble {
  readonly code: string;
  readonly start: () => Promise<RedisServer>;
  begin(server: RedisServer): Promise<unknown>;
  end(server: RedisServer): Promise<unknown>;
}

/** Asks until the answer has a text. */
async function until(server: RedisServer, words: readonly string[], text: string): Promise<void> {
  while (!(await server.ask(...words)).includes(text)) await new Promise((resolve) => setTimeout(resolve, 10));
}

const folder = join(tmpdir(), `faultline-save-${randomUUID()}`);
const TROUBLES: readonly Trouble[] = [
  {
    code: "BUSY",
    start: () => RedisServer.start(["--busy-reply-threshold", "10"]),
    begin: async (server) => {
      void server.ask("EVAL", "while true do end", "0");
      await until(server, ["PING"], "BUSY");
    },
    end: async (server) => {
      await server.ask("SCRIPT", "KILL");
      await until(server, ["PING"], "PONG");
    },
  },
  {
    code: "LOADING",
    // It saves its data before it loads them. Other servers would load a file in their shared folder.
    start: () => {
      mkdirSync(folder, { recursive: true });
      const debug = ["--enable-debug-command", "local", "--loading-process-events-interval-bytes", "1024"];
      return RedisServer.start(["--dir", folder, ...debug]);
    },
    begin: async (server) => {
      await server.ask("DEBUG", "POPULATE", "2000", "filler", "200");
      await server.ask("CONFIG", "SET", "key-load-delay", "10000");
      void server.ask("DEBUG", "RELOAD");
      await until(server, ["GET", "nothing"], "LOADING");
    },
    end: async (server) => {
      await server.ask("CONFIG", "SET", "key-load-delay", "0");
      await until(server, ["GET", "nothing"], "$-1");
      rmSync(folder, { recursive: true });
    },
  },
  {
    code: "MISCONF",
    start: () => {
      mkdirSync(folder, { recursive: true });
      return RedisServer.start(["--dir", folder, "--save", "3600 1"]);
    },
    begin: async (server) => {
      rmSync(folder, { recursive: true });
      await server.ask("BGSAVE");
      await until(server, ["INFO", "persistence"], "rdb_last_bgsave_status:err");
    },
    end: (server) => server.ask("CONFIG", "SET", "stop-writes-on-bgsave-error", "no"),
  },
  {
    code: "CLUSTERDOWN",
    start: () => RedisServer.startCluster(),
    begin: (server) => server.ask("CLUSTER", "DELSLOTSRANGE", "0", "16383"),
    end: async (server) => {
      await server.ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
      await until(server, ["CLUSTER", "INFO"], "cluster_state:ok");
    },
  },
];

describe.skipIf(spawnSync("redis-server", ["--version"]).status !== 0)("a lock on a real server", () => {
  it.each(REFUSALS)(
    "is granted to nobody while the server says %s, and at once afterwards",
    async (code, begin, end) => {
      const server = await RedisServer.start();
      closing.push(() => server.stop());
      const order = async (orders: string): Promise<void> => {
        for (const one of orders.replaceAll("SELF", String(server.port)).split("; "))
          expect(await server.ask(...one.split(" "))).toMatch(/^\+OK/);
      };
      const lock = lockOf(new Redis(server.port));
      const held = await lock.acquire("held", { autoExtend: false });
      await order(begin);
      const refused = await lock.acquire("job");
      await order(end);
      const next = await lock.acquire("job");
      expect(refused).toMatchObject({ outcome: "unavailable", error: { code: "REDIS_REPLY", definite: true } });
      expect((refused as { error: Error }).error.message).toContain(code);
      expect([held.outcome, next.outcome]).toEqual(["granted", "granted"]);
      if (held.outcome === "granted") expect(await held.lock.release()).toBe("released");
    },
  );

  it.each(TROUBLES)("has one holder at most while the server says $code", async ({ code, start, begin, end }) => {
    const server = await start();
    closing.push(() => server.stop());
    const mine = lockOf(new Redis(server.port));
    const others = lockOf(new Redis(server.port));
    const held = await mine.acquire("held", { ttlMs: 60_000, autoExtend: false });
    if (held.outcome !== "granted") throw new Error(held.outcome);
    await others.acquire("known");
    await begin(server);
    const second = await others.acquire("held");
    const refused = await others.acquire("job");
    await end(server);
    // A server that only refuses writes still knows the holder.
    expect(second.outcome).toBe(code === "MISCONF" ? "busy" : "unavailable");
    expect(refused).toMatchObject({ outcome: "unavailable", error: { code: "REDIS_REPLY", definite: true } });
    expect((refused as { error: Error }).error.message).toContain(code);
    const outcomes = [(await others.acquire("held")).outcome, (await others.acquire("job")).outcome];
    expect([...outcomes, await held.lock.release()]).toEqual(["busy", "granted", "released"]);
  });

  it("follows its key to another server of a cluster, and back, with its holder and its numbers", async () => {
    const [one, two] = await Promise.all([RedisServer.startCluster(), RedisServer.startCluster({ hasSlots: false })]);
    closing.push(() => Promise.all([one.stop(), two.stop()]));
    const idOf = async (server: RedisServer): Promise<string> =>
      (await server.ask("CLUSTER", "MYID")).split("\r\n")[1] ?? "";
    const ids = new Map([one, two].map((server) => [server, idOf(server)] as const));
    const slot = String(slotOf("job"));
    const move = async (from: RedisServer, to: RedisServer, keys: readonly string[]): Promise<void> => {
      const source = (await ids.get(from)) ?? "";
      const target = (await ids.get(to)) ?? "";
      await to.ask("CLUSTER", "SETSLOT", slot, "IMPORTING", source);
      await from.ask("CLUSTER", "SETSLOT", slot, "MIGRATING", target);
      for (const key of keys) await from.ask("MIGRATE", "127.0.0.1", String(to.port), key, "0", "5000");
    };
    const settle = async (to: RedisServer): Promise<void> => {
      for (const server of [to, one, two])
        await server.ask("CLUSTER", "SETSLOT", slot, "NODE", (await ids.get(to)) ?? "");
    };
    await two.join(one);

    const nodes = [{ host: "127.0.0.1", port: one.port }];
    const mine = lockOf(new Cluster(nodes));
    const others = lockOf(new Cluster(nodes));
    const first = await mine.acquire("job", { ttlMs: 60_000, autoExtend: false });
    if (first.outcome !== "granted") throw new Error(first.outcome);
    // Both keys are there, and the first server still has the slot: it redirects (ASK).
    await move(one, two, ["job", "fence:{job}"]);
    const seen: unknown[] = [(await others.acquire("job")).outcome, await first.lock.extend()];
    // From here on it says that the slot has moved (MOVED).
    await settle(two);
    seen.push((await others.acquire("job")).outcome, await first.lock.release());
    const second = await others.acquire("job", { ttlMs: 60_000 });
    if (second.outcome !== "granted") throw new Error(second.outcome);
    await move(two, one, ["job", "fence:{job}"]);
    await settle(one);
    seen.push(await second.lock.release());
    const third = await mine.acquire("job");
    if (third.outcome !== "granted") throw new Error(third.outcome);
    expect(seen).toEqual(["busy", true, "busy", "released", "released"]);
    expect([second.lock.fencing > first.lock.fencing, third.lock.fencing > second.lock.fencing]).toEqual([true, true]);
    await third.lock.release();
  });
});
