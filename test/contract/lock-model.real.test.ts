// Random sequences of operations on two real Redis servers. The model knows the life of each server from the operations alone.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EpochBook, FencingGuard, RedisLock, silentObserver } from "../../src/components/lock/index.ts";
import type { Acquisition, HeldLock } from "../../src/components/lock/index.ts";
import { RedisServer } from "./redis-server.ts";
import { longCount } from "../long-count.ts";

const KEYS = ["a", "b"];
const CLIENTS = 3;
const LONG = { ttlMs: 600_000, autoExtend: false };
/** With it, no refusal ends merely because a sequence is slow. */
const STOPPED_CLOCK = { monotonic: () => 0, wall: () => 0 };
const QUICK_SYNC = ["--repl-diskless-sync-delay", "0", "--repl-diskless-sync", "no", "--hz", "500"];

const client = fc.nat(CLIENTS - 1);
const server = fc.nat(1);
const key = fc.constantFrom(...KEYS);
const step = <const Kind extends string, Fields extends object>(
  weight: number,
  kind: Kind,
  fields: { [Name in keyof Fields]: fc.Arbitrary<Fields[Name]> },
) => ({ weight, arbitrary: fc.record<Fields>(fields).map((drawn) => ({ kind, ...drawn })) });
const operation = fc.oneof(
  step(14, "acquire", { client, key, isAbove: fc.boolean(), keeps: fc.boolean() }),
  step(4, "hand over", { client, key }),
  step(4, "expire", { server, key }),
  step(5, "route", { client, server }),
  step(1, "replace client", { client }),
  step(2, "flush", { server }),
  step(1, "save", { server }),
  step(1, "restart", { server }),
  step(2, "replicate", { server }),
  step(3, "promote", { server }),
  step(2, "stray to a restarted server", { client, server, key }),
  step(1, "recover", { server }),
);
type Operation = typeof operation extends fc.Arbitrary<infer Value> ? Value : never;

const folder = mkdtempSync(join(tmpdir(), "faultline-lock-model-"));
const servers: { process: RedisServer; redis: Redis }[] = [];
const on = (index: number) => servers[index]?.redis as Redis;

async function until(isDone: () => Promise<boolean>) {
  while (!(await isDone().catch(() => false))) await sleep(2);
}

async function emptyServers() {
  for (const { redis } of servers) {
    await redis.replicaof("NO", "ONE");
    await redis.flushall();
    await until(() => redis.save().then(Boolean));
  }
}

class World {
  readonly book = new EpochBook();
  /** Of all clients, also the replaced ones, which may still hold a lock. */
  readonly #routes: { server: number; lock: RedisLock }[] = [];
  readonly clients = Array.from({ length: CLIENTS }, () => this.#createClient());
  readonly grants: { key: string; fencing: bigint; life: number; time: number }[] = [];
  /** The last grant of each key that its holder has kept. */
  readonly held = new Map<string, HeldLock>();
  readonly guard = new FencingGuard({ highest: 0, observer: silentObserver });
  readonly admitted = new Map<string, string>();
  /** A number for the life of each server, and the one that copies the other. */
  readonly lives = [1, 2];
  /** The last grant before each life began. */
  readonly births = new Map<number, number>();
  /** The lives that have granted a lock since they last got a replica. */
  readonly numbered = new Set<number>();
  replica: number | undefined;
  refusals = 0;
  /** Recoveries before which the resource had accepted a token of the server that became the replica. */
  recoveries = 0;

  #createClient() {
    const state = { server: 0, highest: new Map<string, bigint>() };
    const redis = { status: "ready", call: (name: string, ...args: string[]) => on(state.server).call(name, ...args) };
    const epochOf = (id: string) => {
      // Otherwise an old primary would overtake its successor.
      if (this.replica !== state.server && this.numbered.has(this.lives[state.server] as number))
        expect(this.book.get(id), "a life keeps its epoch").toBeDefined();
      return this.book.epochOf(id);
    };
    const created = Object.assign(state, {
      lock: new RedisLock({ redis, epochOf, clock: STOPPED_CLOCK, timeoutMs: 60_000, observer: silentObserver }),
    });
    this.#routes.push(created);
    return created;
  }

  #beginLife(index: number) {
    const life = Math.max(...this.lives) + 1;
    this.lives[index] = life;
    this.births.set(life, this.grants.length - 1);
  }

  async run(operation: Operation): Promise<void> {
    if (operation.kind === "recover")
      return this.#recover(this.replica === undefined ? operation.server : 1 - this.replica);
    if (operation.kind === "stray to a restarted server") return this.#stray(operation);
    if ("client" in operation) return this.#runOnClient(operation);
    const { kind, server } = operation;
    const redis = on(server);
    const isReplica = this.replica === server;
    if (kind === "expire" && !isReplica) await redis.del(operation.key);
    else if (kind === "save") await until(() => redis.save().then(Boolean));
    else if (kind === "replicate" && this.replica === undefined) {
      this.replica = server;
      this.numbered.delete(this.lives[1 - server] as number);
      await redis.replicaof("127.0.0.1", servers[1 - server]?.process.port as number);
      await until(async () => (await redis.info("replication")).includes("master_link_status:up"));
    } else if (kind === "flush" && !isReplica) {
      await redis.flushdb();
      this.#beginLife(server);
    } else if (kind === "promote" || kind === "restart") {
      // The old primary keeps running.
      const promoted = this.replica;
      this.replica = undefined;
      if (promoted !== undefined) await on(promoted).replicaof("NO", "ONE");
      if (promoted !== undefined) this.#beginLife(promoted);
      if (kind === "promote") return;
      await servers[server]?.process.restart();
      await until(async () => (await redis.get("loaded")) === null);
      this.#beginLife(server);
    }
  }

  /** A primary crashes, and starts again as a primary. One request reaches it. */
  async #stray({ client, server, key }: { client: number; server: number; key: string }) {
    await this.run({ kind: "restart", server });
    await this.run({ kind: "route", client, server });
    await this.run({ kind: "acquire", client, key, isAbove: false, keeps: false });
    await this.run({ kind: "route", client, server: 1 - server });
  }

  /** The other server becomes a replica. Once all grants have ended, every client must write at its first attempt, and so must a new one. */
  async #recover(primary: number) {
    const lastGrants = KEYS.map((key) => this.grants.findLast((grant) => grant.key === key));
    this.recoveries += Number(lastGrants.some((grant) => grant?.life === this.lives[1 - primary]));
    await this.run({ kind: "replicate", server: 1 - primary });
    for (const route of this.#routes) route.server = primary;
    for (const [key, lock] of this.held) {
      const wasHeld = lock.isHeld() && (await on(primary).get(key)) === lock.token;
      // Only a client that has had a larger token can tell the holder.
      if (wasHeld)
        for (const waiter of this.#routes) expect(await waiter.lock.acquire(key, LONG)).toEqual({ outcome: "busy" });
      // The first extension meets the new life, and the second one acts on its epoch.
      await lock.extend();
      await on(primary).ping();
      const isHeld = await lock.extend();
      if (isHeld) expect(this.guard.admit(lock.fencing, key), "a holder writes, or loses its lock").toBe(true);
      else if (wasHeld) expect(this.guard.admit(lock.fencing, key), "only a stale grant ends").toBe(false);
    }
    await on(primary).del(KEYS);
    for (const own of [this.#createClient(), ...this.clients]) {
      own.server = primary;
      for (const key of KEYS) {
        const got = await own.lock.acquire(key, LONG);
        this.#judge(own, got);
        if (got.outcome !== "granted") expect.fail(`writes resume, but the lock is ${got.outcome}`);
        expect(this.guard.admit(got.lock.fencing, key), "writes resume").toBe(true);
        await got.lock.release();
      }
    }
  }

  async #runOnClient(operation: Exclude<Extract<Operation, { client: number }>, { kind: `stray ${string}` }>) {
    const own = this.clients[operation.client] as World["clients"][number];
    if (operation.kind === "route") own.server = operation.server;
    else if (operation.kind === "replace client") this.clients[operation.client] = this.#createClient();
    else if (operation.kind === "acquire") {
      const above = operation.isAbove ? (own.highest.get(operation.key) ?? 0n) : 0n;
      const got = await own.lock.acquire(operation.key, { ...LONG, above });
      this.#judge(own, got);
      if (got.outcome === "granted" && !operation.keeps) await got.lock.release();
    } else {
      // A token can be taken more than once, on different servers.
      const former = this.held.get(operation.key);
      former?.offer();
      if (former !== undefined) this.#judge(own, await own.lock.takeOver(operation.key, former.token, LONG), former);
    }
  }

  #judge(own: World["clients"][number], got: Acquisition, former?: HeldLock) {
    if (got.outcome === "unavailable") {
      expect(got.error.message).toMatch(this.replica === own.server ? /READONLY|LOCK_OLD_SERVER/ : /LOCK_OLD_SERVER/);
      this.refusals += Number(got.error.message.includes("LOCK_OLD_SERVER"));
    }
    if (got.outcome !== "granted") return;
    const { key, fencing, token } = got.lock;
    const life = this.lives[own.server] as number;
    const earlier = this.grants.filter((grant) => grant.key === key);
    expect(fencing, "a client's tokens grow").toBeGreaterThan(own.highest.get(key) ?? 0n);
    for (const grant of earlier) {
      if (grant.time <= (this.births.get(life) ?? -1))
        expect(fencing, "a life numbers above all grants before its start").toBeGreaterThan(grant.fencing);
      expect(fencing, "no token is given twice").not.toBe(grant.fencing);
      if (grant.life === life) expect(fencing, "tokens grow within a life").toBeGreaterThan(grant.fencing);
      else expect(fencing >> 32n, "each life has its own range").not.toBe(grant.fencing >> 32n);
    }
    this.numbered.add(life);
    if (this.guard.admit(fencing, key)) {
      expect(this.admitted.get(`${key} ${fencing}`) ?? token, "a guard admits one holder for each token").toBe(token);
      this.admitted.set(`${key} ${fencing}`, token);
    }
    this.grants.push({ key, fencing, life, time: this.grants.length });
    own.highest.set(key, fencing);
    if (former === undefined || fencing % 2n === 0n) this.held.set(key, got.lock);
  }
}

async function checkSequences(numRuns: number) {
  const seen = { grants: 0, refusals: 0, recoveries: 0 };
  const property = fc.property(
    fc.array(operation, { minLength: 10, maxLength: 50, size: "max" }),
    async (operations) => {
      await emptyServers();
      const world = new World();
      for (const one of operations) await world.run(one);
      await world.run({ kind: "recover", server: operations.length % 2 });
      seen.recoveries += world.recoveries;
      seen.grants += world.grants.length;
      seen.refusals += world.refusals;
    },
  );
  await fc.assert(property, { numRuns });
  expect(seen.grants).toBeGreaterThan(3 * numRuns);
  expect(seen.recoveries).toBeGreaterThan(numRuns / 10);
  expect(seen.refusals).toBeGreaterThan(numRuns / 10);
}

describe.runIf(spawnSync("redis-server", ["--version"]).status === 0)("the tokens of a lock on real servers", () => {
  beforeAll(async () => {
    for (const name of ["one.rdb", "two.rdb"]) {
      const process = await RedisServer.start(["--dir", folder, "--dbfilename", name, ...QUICK_SYNC]);
      const redis = new Redis({ port: process.port, retryStrategy: () => 2, maxRetriesPerRequest: null });
      servers.push({ process, redis: redis.on("error", () => {}) });
    }
  });
  afterAll(async () => {
    for (const { process, redis } of servers) {
      redis.disconnect();
      await process.stop();
    }
    rmSync(folder, { recursive: true });
  });

  it("grow after a recovery although a replica, with its own count of full copies, was asked before", async () => {
    const world = new World();
    for (const { process } of servers) await process.restart();
    const acquire = { kind: "acquire", client: 0, key: "a", isAbove: false, keeps: false } as const;
    const promote = { kind: "promote", server: 0 } as const;
    const recover = (server: number) => ({ kind: "recover", server }) as const;
    const route = { kind: "route", client: 0, server: 0 } as const;
    // Server 0 has served one full copy when it is asked as a replica. Server 1 serves its first one in the last recovery.
    for (const one of [recover(0), promote, recover(1)]) await world.run(one);
    await on(1).wait(1, 0);
    for (const one of [route, acquire, promote, acquire, recover(1)]) await world.run(one);
    expect(world.recoveries).toBeGreaterThan(0);
  });

  it("are granted after an old primary has said busy in a later epoch, and has rejoined by a partial sync", async () => {
    const world = new World();
    for (const { process } of servers) await process.restart();
    await emptyServers();
    const acquire = (client: number) => ({ kind: "acquire", client, key: "a", isAbove: false, keeps: true }) as const;
    const replicate = { kind: "replicate", server: 0 } as const;
    const promote = { kind: "promote", server: 0 } as const;
    const restart = { kind: "restart", server: 0 } as const;
    const route = { kind: "route", client: 1, server: 1 } as const;
    // A primary changes its replication id for its first replica only. The second one begins a life without any write.
    for (const one of [replicate, restart, route, acquire(1), replicate, promote, acquire(0), acquire(1)])
      await world.run(one);
    await world.run({ kind: "recover", server: 0 });
    expect(await on(0).info("stats")).toContain("sync_partial_ok:1");
  });

  it("are unique and grow, and writes resume, in 40 sequences", () => checkSequences(40));
  it("are unique and grow, and writes resume, in many more sequences", { timeout: 3_600_000 }, () =>
    checkSequences(longCount({ release: 300, full: 2_000 })),
  );
});
