import { getEventListeners } from "node:events";
import { describe, expect, it, vi } from "vitest";
import type { Acquisition, HeldLock } from "../../../src/components/lock/lock-port.ts";
import { LockLostError } from "../../../src/components/lock/lock-port.ts";
import { EpochBook } from "../../../src/components/lock/epoch-book.ts";
import { fencingEpoch } from "../../../src/components/lock/server-epochs.ts";
import { RedisLock } from "../../../src/components/lock/redis-lock.ts";
import { nodeId } from "../../../src/ports/node.ts";
import type { Timers } from "../../../src/ports/timers.ts";
import { EPOCH_MS } from "../../../src/text/units.ts";
import { granted, LockWorld } from "./lock-world.ts";

const sleep = (timers: Timers, ms: number): Promise<void> =>
  new Promise((resolve) => timers.create("sleep", resolve).arm(ms));

/** A node that takes the lock `job` at a time, in ms, for 3 s each, and keeps it. */
function taker(atMs: number, take: (lock: HeldLock) => void, options = { ttlMs: 3_000, waitMs: 0 }) {
  return async ({
    env,
    lock,
  }: {
    env: { timers: Timers };
    lock: { acquire: (key: string, o: object) => Promise<Acquisition> };
  }) => {
    await sleep(env.timers, atMs);
    const got = await lock.acquire("job", options);
    if (got.outcome === "granted") take(got.lock);
  };
}

/** The token of a grant at this time of the server's clock. */
const tokenAt = (ms: number): bigint => BigInt(EPOCH_MS + ms) * 1_000n + 1n;

describe("acquiring", () => {
  it("leaves nothing behind at a server that gets to it when nobody waits any more", async () => {
    let got: Acquisition | undefined;
    const world = new LockWorld({
      a: async ({ env, lock }) => {
        await (await granted(lock.acquire("other"))).release();
        await sleep(env.timers, 100);
        got = await lock.acquire("job", { ttlMs: 60_000 });
      },
    });
    // What reached the server while it was stopped is done when it wakes up; what gives it back is lost on the way.
    world.pause("redis", { from: 50, to: 5_000 }).cut("a", "redis", { from: 2_000, to: 10_000 });
    await world.run(20_000);
    expect(got).toMatchObject({ outcome: "unavailable", error: { code: "REDIS_TIMEOUT" } });
    expect(world.grants).toEqual(["3 grant", "5 release"]);
    expect(world.complaints()).toEqual([]);
  });

  it("asks again when the server's clock was set meanwhile, in either direction", async () => {
    const fencing: bigint[] = [];
    const world = new LockWorld({
      a: async ({ env, lock }) => {
        for (let i = 0; i < 3; i++) {
          const held = await granted(lock.acquire("job", { ttlMs: 60_000 }));
          await held.release();
          fencing.push(held.fencing);
          await sleep(env.timers, 1_000);
        }
      },
    });
    const step = (atMs: number, byMs: number): unknown =>
      world.at(atMs, (cluster) => cluster.node(nodeId("redis")).clock.addOffset(atMs * 1_000, byMs * 1_000));
    step(500, 3_600_000);
    step(1_500, -7_200_000);
    await world.run(10_000);
    // The last token goes on from the counter, since the clock is behind that.
    expect(fencing).toEqual([tokenAt(3), tokenAt(3_601_009), tokenAt(3_601_009) + 1n]);
    expect(world.complaints()).toEqual([]);
  });

  it("counts the deadline from the moment of sending, less 1 % and 2 ms", async () => {
    let left = -1;
    const world = new LockWorld(
      {
        a: async ({ lock }) => {
          left = (await granted(lock.acquire("job", { ttlMs: 3_000 }))).leftMs();
        },
      },
      { network: { latency: { constant: 40_000 } } },
    );
    await world.run(1_000);
    // Asked at 0, answered at 80: 3,000 − 30 − 2 − 80.
    expect(left).toBe(2_888);
  });

  it("gives back a grant that comes so late that it is over, and fails (node-redlock #296)", async () => {
    let got: Acquisition | undefined;
    const world = new LockWorld({
      a: async ({ lock }) => {
        got = await lock.acquire("job", { ttlMs: 500 });
      },
    });
    // The answer arrives while the node is paused, and is handled at 700.
    world.pause("a", { from: 3, to: 700 });
    await world.run(2_000);
    expect(got).toMatchObject({ outcome: "unavailable", error: { code: "LOCK_LATE" } });
    expect(world.holds("job")).toEqual([]);
    expect(world.complaints()).toEqual([]);
  });

  it("finds its own grant again when the answer was lost, with the same number", async () => {
    let fencing = 0n;
    const world = new LockWorld({
      a: async ({ lock }) => {
        fencing = (await granted(lock.acquire("job", { ttlMs: 10_000 }))).fencing;
      },
    });
    // Lost for longer than the client waits: it asks a second time with the same token.
    world.cut("redis", "a", { from: 2.5, to: 1_050, isBoth: false });
    await world.run(3_000);
    expect(fencing).toBe(tokenAt(3));
    expect(world.grants).toEqual(["3 grant"]);
    expect(world.complaints()).toEqual([]);
  });

  it("releases a grant whose answers were all lost, so that nobody waits for its TTL", async () => {
    const world = new LockWorld({
      async a({ env, lock }) {
        await (await granted(lock.acquire("first"))).release();
        await new Promise<void>((resolve) => env.timers.create("wait", resolve).arm(100));
        await lock.acquire("k", { ttlMs: 30_000 });
      },
    });
    await world.cut("redis", "a", { from: 50, to: 20_000, isBoth: false }).run(20_000);
    expect(world.grants.map((line) => line.split(" ")[1])).toEqual(["grant", "release", "grant", "release"]);
  });

  it("fails closed when Redis cannot be reached, and records a warning", async () => {
    let got: Acquisition | undefined;
    const world = new LockWorld({
      a: async ({ lock }) => {
        got = await lock.acquire("job");
      },
    });
    world.cut("a", "redis", { from: 0, to: 60_000 });
    await world.run(10_000);
    expect(got).toMatchObject({ outcome: "unavailable", error: { code: "REDIS_TIMEOUT" } });
    expect(world.records).toContainEqual(
      expect.objectContaining({
        kind: "point",
        name: "lock.unavailable",
        fields: {
          key: "job",
          error: "REDIS_TIMEOUT",
          warning: "Redis connection failed. Distributed locking disabled.",
        },
      }),
    );
  });

  it("skips what is busy, or waits for it: a crashed holder's lock comes free with its TTL", async () => {
    const outcomes: string[] = [];
    const world = new LockWorld({
      a: async ({ lock }) => {
        await granted(lock.acquire("job", { ttlMs: 3_000 }));
      },
      b: async ({ env, lock }) => {
        await sleep(env.timers, 500);
        outcomes.push((await lock.acquire("job")).outcome);
        outcomes.push((await lock.acquire("job", { waitMs: 60_000 })).outcome);
      },
    });
    world.at(600, (cluster) => cluster.crash(nodeId("a")));
    await world.run(3_400);
    expect(outcomes).toEqual(["busy", "granted"]);
    expect(world.complaints()).toEqual([]);
  });

  it("gives up waiting in time, with a last attempt at the end", async () => {
    let doneMs = 0;
    const world = new LockWorld({
      a: async ({ lock }) => {
        await granted(lock.acquire("job"));
      },
      b: async ({ env, lock }) => {
        await sleep(env.timers, 500);
        const { outcome } = await lock.acquire("job", { waitMs: 1_000 });
        doneMs = outcome === "busy" ? env.clock.monotonic() : -1;
      },
    });
    await world.run(3_000);
    expect(doneMs).toBe(1_502);
    expect(world.holds("job").filter((line) => line.includes(" b "))).toEqual([
      "500 b waiting",
      "1502 b free not granted",
    ]);
  });

  it("refuses times and keys out of range", async () => {
    const codes: unknown[] = [];
    const world = new LockWorld({
      a: async ({ lock }) => {
        for (const [key, options] of [
          ["", {}],
          ["k", { ttlMs: 9 }],
          ["k", { ttlMs: 0.5 }],
          ["k", { waitMs: -1 }],
        ] as const)
          await lock.acquire(key, options).catch((error: unknown) => codes.push((error as { code: string }).code));
      },
    });
    await world.run(100);
    expect(codes).toEqual(["LOCK_KEY", "LOCK_TTL_RANGE", "LOCK_TTL_RANGE", "LOCK_WAIT_RANGE"]);
  });
});

describe("holding", () => {
  it("outlives many TTLs by extending", async () => {
    let held: HeldLock | undefined;
    const world = new LockWorld({ a: taker(0, (lock) => (held = lock)) }, { network: { lossPpm: 100_000 } });
    await world.run(60_000);
    expect(held?.isHeld()).toBe(true);
    expect(world.grants).toEqual(["3 grant"]);
    expect(world.complaints()).toEqual([]);
  });

  it("ends at its deadline when Redis is out of reach, aborts, and another may have it", async () => {
    const aborts: unknown[] = [];
    const world = new LockWorld({
      a: taker(0, (lock) => lock.signal.addEventListener("abort", () => aborts.push(lock.signal.reason))),
      b: taker(500, () => undefined, { ttlMs: 3_000, waitMs: 60_000 }),
    });
    world.cut("a", "redis", { from: 100, to: 20_000 });
    await world.run(10_000);
    expect(aborts).toEqual([expect.any(LockLostError)]);
    expect(aborts).toMatchObject([{ code: "LOCK_LOST", loss: "expired" }]);
    const [held, waiting, expired, next] = world.holds("job");
    expect([held, waiting, expired]).toEqual(["4 a held", "500 b waiting", "2970 a free expired"]);
    expect(next).toMatch(/^3\d\d\d b held$/);
    expect(world.complaints()).toEqual([]);
  });

  it("survives an outage shorter than what is left, by asking again sooner", async () => {
    let held: HeldLock | undefined;
    const world = new LockWorld({ a: taker(0, (lock) => (held = lock), { ttlMs: 9_000, waitMs: 0 }) });
    world.cut("a", "redis", { from: 2_900, to: 7_500 });
    await world.run(30_000);
    expect(held?.isHeld()).toBe(true);
    expect(world.complaints()).toEqual([]);
  });

  it("is lost after a pause of twice its TTL, before anything else is done", async () => {
    const seen: unknown[] = [];
    const world = new LockWorld({
      a: async ({ env, lock }) => {
        const held = await granted(lock.acquire("job", { ttlMs: 3_000 }));
        await sleep(env.timers, 500); // Due while it is paused: the first thing that runs when it resumes.
        seen.push(env.clock.monotonic(), held.isHeld(), held.signal.aborted, held.leftMs(), await held.extend());
      },
      b: taker(500, (lock) => seen.push(lock.fencing), { ttlMs: 3_000, waitMs: 60_000 }),
    });
    world.pause("a", { from: 400, to: 6_400 });
    await world.run(10_000);
    expect(seen).toEqual([tokenAt(3_037), 6_400, false, true, 0, false]);
    expect(world.complaints()).toEqual([]);
  });

  it("is not revived by an extension that is answered after the deadline", async () => {
    let held: HeldLock | undefined;
    const world = new LockWorld({ a: taker(0, (lock) => (held = lock), { ttlMs: 900, waitMs: 0 }) });
    // The extension reaches the server; its answer waits in the paused process until the deadline is past.
    world.pause("a", { from: 305, to: 1_000 });
    await world.run(2_000);
    expect(world.records.filter((one) => one.kind === "point" && one.name === "lock.extend")).toHaveLength(1);
    expect(held?.isHeld()).toBe(false);
    expect(world.holds("job")).toEqual(["4 a held", "1000 a free expired"]);
    expect(world.complaints()).toEqual([]);
  });

  it("stops for good when the server says that it is not ours", async () => {
    let held: HeldLock | undefined;
    const world = new LockWorld({ a: taker(0, (lock) => (held = lock)) });
    world.at(500, (cluster) => cluster.crash(nodeId("redis"))).at(600, (cluster) => cluster.restart(nodeId("redis")));
    await world.run(10_000);
    expect(held?.signal.reason).toMatchObject({ loss: "taken" });
    expect(world.holds("job")).toEqual(["4 a held", "1006 a free taken"]);
    expect(world.records.filter((one) => one.kind === "sent" && one.node === "a")).toHaveLength(3);
  });

  it("holds within a clock that is half a percent slow, on a server that is half a percent fast", async () => {
    const world = new LockWorld(
      {
        a: taker(0, () => undefined, { ttlMs: 60_000, waitMs: 0 }),
        b: taker(500, () => undefined, { ttlMs: 60_000, waitMs: 100_000 }),
      },
      { clocks: { a: { ppm: -4_900 }, redis: { ppm: 4_900 } } },
    );
    world.cut("a", "redis", { from: 100, to: 200_000 });
    await world.run(90_000);
    expect(world.holds("job").map((line) => line.replace(/^\d+ /, ""))).toEqual([
      "a held",
      "b waiting",
      "a free expired",
      "b held",
    ]);
    expect(world.complaints()).toEqual([]);
  });
});

describe("releasing", () => {
  it("is not held at once, ends the grant, and does not abort", async () => {
    const seen: unknown[] = [];
    const world = new LockWorld({
      a: async ({ lock }) => {
        const held = await granted(lock.acquire("job"));
        const releasing = held.release();
        seen.push(held.isHeld(), await releasing, await held.release(), held.signal.aborted);
      },
    });
    await world.run(1_000);
    expect(seen).toEqual([false, "released", "released", false]);
    expect(world.grants).toEqual(["3 grant", "5 release"]);
    expect(world.complaints()).toEqual([]);
  });

  it("tries again for a moment when nobody answers, so that others need not wait for the end of its time", async () => {
    let outcome = "";
    const world = new LockWorld({
      a: async ({ env, lock }) => {
        const held = await granted(lock.acquire("job", { ttlMs: 60_000 }));
        await sleep(env.timers, 996);
        outcome = await held.release();
      },
    });
    world.cut("a", "redis", { from: 900, to: 2_050 });
    await world.run(10_000);
    expect(outcome).toBe("unknown");
    expect(world.grants).toEqual(["3 grant", "2101 release"]);
  });

  it("leaves another's grant alone, and never rejects", async () => {
    const seen: unknown[] = [];
    const world = new LockWorld({
      a: async ({ env, lock }) => {
        const held = await granted(lock.acquire("job", { ttlMs: 1_000, autoExtend: false }));
        const other = await granted(lock.acquire("other"));
        await sleep(env.timers, 2_000);
        seen.push(await held.release());
        await sleep(env.timers, 1_000);
        seen.push(await other.release());
      },
      b: taker(1_500, () => undefined),
    });
    world.cut("a", "redis", { from: 2_500, to: 9_000 });
    await world.run(6_000);
    expect(seen).toEqual(["lost", "unknown"]);
    expect(world.holds("job").at(-1)).toBe("1504 b held");
    expect(world.complaints()).toEqual([]);
  });
});

describe("fencing", () => {
  /** Two grants, between which the server is restarted without its memory. */
  const twice = (epochOf?: (id: string) => Promise<number>): LockWorld =>
    new LockWorld(
      { a: taker(0, () => undefined), b: taker(500, () => undefined, { ttlMs: 3_000, waitMs: 60_000 }) },
      epochOf === undefined ? {} : { epochOf },
    )
      .at(600, (cluster) => cluster.crash(nodeId("redis")))
      .at(700, (cluster) => cluster.restart(nodeId("redis")));
  const numbers = (world: LockWorld): unknown[] =>
    world.records.flatMap((one) => (one.kind === "point" && one.name === "lock.grant" ? [one.fields["fencing"]] : []));

  it("grows across a server that forgot, by its clock", async () => {
    const world = await twice().run(5_000);
    const [first, second] = numbers(world).map((token) => BigInt(String(token))) as [bigint, bigint];
    expect(second).toBeGreaterThan(first);
    expect(world.complaints()).toEqual([]);
  });

  it("falls if the clock of that server went back too, and the checker says so", async () => {
    const world = twice().at(650, (cluster) => cluster.node(nodeId("redis")).clock.addOffset(650_000, -60_000_000));
    await world.run(5_000);
    expect(world.complaints()).toEqual([expect.stringMatching(/^fencing-grows: redis granted the lock "job" with/)]);
  });

  it("grows across a server that forgot when all agree on its lives", async () => {
    const book = new EpochBook();
    const world = await twice((id) => Promise.resolve(book.epochOf(id))).run(5_000);
    expect(numbers(world)).toEqual(["4294967297", "8589934593"]);
    expect(world.complaints()).toEqual([]);
  });

  it("grants nothing on a life whose epoch nobody can tell (fail closed), and goes on when somebody can", async () => {
    const book = new EpochBook();
    let isOut = false;
    const world = twice((id) => (isOut ? Promise.reject(new Error("no quorum")) : Promise.resolve(book.epochOf(id))));
    world.at(650, () => (isOut = true)).at(4_000, () => (isOut = false));
    await world.run(6_000);
    const second = world.grants.filter((line) => line.endsWith(" grant"))[1] ?? "";
    expect(Number(second.split(" ")[0])).toBeGreaterThan(4_000);
    expect(numbers(world)).toEqual(["4294967297", "8589934593"]);
    expect(world.complaints()).toEqual([]);
  });

  it("says what failed when it does not wait", async () => {
    let got: Acquisition | undefined;
    const world = new LockWorld(
      {
        a: async ({ lock }) => {
          got = await lock.acquire("job");
        },
      },
      { epochOf: () => Promise.reject(new Error("no quorum")) },
    );
    await world.run(1_000);
    expect(got).toMatchObject({ outcome: "unavailable", error: { message: "no quorum" } });
    expect(world.grants).toEqual([]);
  });

  it("does not grant on a life that began while its predecessor's epoch was asked for", async () => {
    const book = new EpochBook();
    // Each answer takes so long that the server has another life by then: the third is asked in time.
    const world: LockWorld = new LockWorld(
      { a: taker(100, () => undefined, { ttlMs: 3_000, waitMs: 0 }) },
      {
        assumeFirstStart: true,
        epochOf: (id) => {
          const epoch = book.epochOf(id);
          if (epoch < 3) {
            const now = world.kernel.now / 1_000;
            world.at(now, (cluster) => cluster.crash(nodeId("redis")));
            world.at(now, (cluster) => cluster.restart(nodeId("redis")));
          }
          return Promise.resolve(epoch);
        },
      },
    );
    await world.run(3_000);
    expect(numbers(world)).toEqual([(3n * 2n ** 32n + 1n).toString()]);
    expect(world.complaints()).toEqual([]);
  });

  it("asks for the epoch of a server once", async () => {
    const asked: string[] = [];
    const world = new LockWorld(
      {
        a: async ({ lock }) => {
          for (let i = 0; i < 3; i++) await (await granted(lock.acquire("job"))).release();
        },
      },
      {
        epochOf: (id) => {
          asked.push(id);
          return Promise.resolve(1);
        },
      },
    );
    await world.run(1_000);
    expect(asked).toHaveLength(1);
    expect(numbers(world)).toEqual(["4294967297", "4294967298", "4294967299"]);
  });
});

describe("epochOf", () => {
  async function acquireTwice(epochOf: (timers: Timers) => unknown, options = {}) {
    const seen: unknown[] = [];
    const world = new LockWorld({
      a: async ({ env, redis }) => {
        const lock = new RedisLock({
          ...env,
          ...options,
          redis,
          epochOf: () => epochOf(env.timers) as Promise<number>,
        });
        for (let i = 0; i < 2; i++) {
          const got = await lock.using("job", { waitMs: 500 }, (fencing) => fencing);
          seen.push(
            got.outcome === "done" ? got.value : `${env.clock.monotonic()} ${(got as { error: Error }).error.message}`,
          );
          await sleep(env.timers, 2_000);
        }
      },
    });
    await world.run(100_000);
    return seen;
  }

  it("is asked again after it has hung for its time limit", async () => {
    let calls = 0;
    const seen = await acquireTwice(() => (calls++ === 0 ? new Promise(() => {}) : 1), { epochTimeoutMs: 2_000 });
    expect(seen).toEqual([
      expect.stringMatching(/^2002 LOCK_EPOCH: epochOf gave no answer within 2000 ms/),
      4_294_967_297n,
    ]);
  });

  it("serves the next attempt with an answer that came too late", async () => {
    const seen = await acquireTwice((timers) => sleep(timers, 3_000).then(() => 1), { epochTimeoutMs: 2_000 });
    expect(seen).toEqual([expect.stringContaining("LOCK_EPOCH"), 4_294_967_297n]);
  });

  it.each([2_500, 25_000])("may take %i ms by default", async (delayMs) => {
    expect((await acquireTwice((timers) => sleep(timers, delayMs).then(() => 1)))[0]).toBe(4_294_967_297n);
  });

  it("is asked again beside a call that hangs", async () => {
    let calls = 0;
    expect((await acquireTwice(() => (calls++ === 0 ? new Promise(() => {}) : 1)))[0]).toBe(4_294_967_297n);
    expect(calls).toBe(2);
  });

  it("ends an attempt after 30 s in which four calls hang, and serves the next one", async () => {
    let calls = 0;
    const [first] = await acquireTwice(() => (calls++ < 4 ? new Promise(() => {}) : 1));
    expect(first).toMatch(/^30002 LOCK_EPOCH: epochOf gave no answer within 30000 ms/);
    expect(calls).toBe(5);
  });

  it.each(["2", 2n])("may give %o, as drivers do", async (epoch) => {
    expect(await acquireTwice(async () => epoch)).toEqual([8_589_934_593n, 8_589_934_594n]);
  });

  it.each([undefined, -1, 1.5, "one", 2 ** 31])("is named in the error if it gives %o", async (epoch) => {
    expect((await acquireTwice(async () => epoch))[0]).toMatch(/LOCK_EPOCH: epochOf gave .*; expected a whole number/);
  });
});

describe("using", () => {
  it("releases after work that returns or throws, and runs no work without the lock", async () => {
    const seen: unknown[] = [];
    const world = new LockWorld({
      a: async ({ lock }) => {
        seen.push(await lock.using("job", {}, () => lock.using("job", {}, () => seen.push("ran twice"))));
        seen.push(await lock.using("job", {}, () => Promise.reject(new Error("failed"))).catch(String));
      },
    });
    await world.run(1_000);
    expect(seen).toEqual([{ outcome: "done", value: { outcome: "busy" } }, "Error: failed"]);
    expect(world.grants.map((line) => line.split(" ")[1])).toEqual(["grant", "release", "grant", "release"]);
  });

  it("aborts its work when the lock is lost, or when the caller's signal aborts", async () => {
    const reasons: unknown[] = [];
    const untilAbort = (_: bigint, signal: AbortSignal) =>
      new Promise((done) => signal.addEventListener("abort", () => done(reasons.push(signal.reason))));
    const world = new LockWorld({
      a: async ({ env, lock }) => {
        const own = new AbortController();
        env.timers.create("stop", () => own.abort("stopped")).arm(100);
        await lock.using("job", { signal: own.signal }, untilAbort);
        await lock.using("job", { ttlMs: 1_000 }, untilAbort);
      },
    });
    await world.cut("a", "redis", { from: 500, to: 9_000 }).run(5_000);
    expect(reasons).toEqual(["stopped", expect.any(LockLostError)]);
  });

  it.each([
    ["its deadline passes", "expired", (world: LockWorld) => world.pause("a", { from: 100, to: 5_000 })],
    [
      "the server forgets it, which only the release shows",
      "taken",
      (world: LockWorld) =>
        world
          .at(100, (cluster) => cluster.crash(nodeId("redis")))
          .at(110, (cluster) => cluster.restart(nodeId("redis"))),
    ],
  ])("tells its caller that the lock was lost if %s", async (_, loss, disturb) => {
    const results: unknown[] = [];
    const world = new LockWorld({
      a: async ({ env, lock }) => {
        for (let i = 0; i < 2; i++)
          results.push(
            await lock.using("job", { ttlMs: 3_000, waitMs: 5_000 }, () => sleep(env.timers, 500).then(() => i)),
          );
      },
    });
    await disturb(world).run(10_000);
    expect(results).toStrictEqual([
      { outcome: "lost", value: 0, lost: expect.objectContaining({ code: "LOCK_LOST", loss }) },
      { outcome: "done", value: 1 },
    ]);
  });

  const checks: Record<string, (signal: AbortSignal, lock: { isHeld(): boolean }) => unknown> = {
    "signal.aborted": (signal) => signal.aborted && "stops",
    "signal.throwIfAborted()": (signal) =>
      Promise.resolve()
        .then(() => signal.throwIfAborted())
        .catch(() => "stops"),
    "lock.isHeld()": (_, lock) => !lock.isHeld() && "stops",
  };
  it.each(Object.keys(checks).flatMap((name) => [[name, "without"] as const, [name, "with"] as const]))(
    "shows the loss in %s before any timer has fired, %s a signal of the caller",
    async (name, own) => {
      let result: unknown;
      const world = new LockWorld({
        a: async ({ env, redis }) => {
          let sleptMs = 0;
          const clock = { wall: () => env.clock.wall(), monotonic: () => env.clock.monotonic() + sleptMs };
          const options = own === "with" ? { signal: new AbortController().signal } : {};
          result = await new RedisLock({ ...env, clock, redis }).using("job", options, (_, signal, lock) => {
            sleptMs = 40_000;
            return checks[name]?.(signal, lock);
          });
        },
      });
      await world.run(1_000);
      expect(result).toMatchObject({ value: "stops", lost: { loss: "expired" } });
    },
  );

  it("lets twenty calls share a signal without a warning, and leaves nothing on it", async () => {
    const shutdown = new AbortController();
    const warn = vi.spyOn(process, "emitWarning");
    const signals: AbortSignal[] = [];
    const world = new LockWorld({
      a: async ({ env, lock }) => {
        const work = async (_: bigint, signal: AbortSignal) => {
          signals.push(signal);
          await sleep(env.timers, 10);
        };
        const options = { signal: shutdown.signal, waitMs: 5_000 };
        await Promise.all(Array.from({ length: 20 }, (_, i) => lock.using(`job:${i % 4}`, options, work)));
      },
    });
    await world.run(10_000);
    expect(warn).not.toHaveBeenCalled();
    warn.mockRestore();
    expect(getEventListeners(shutdown.signal, "abort")).toEqual([]);
    shutdown.abort();
    expect(signals.map(({ aborted }) => aborted)).toEqual(Array(20).fill(false));
  });
});

describe("a waiter", () => {
  async function wait(holdMs: number, retryMs?: number) {
    let grantedAtMs = 0;
    const world = new LockWorld({
      a: ({ env, lock }) => lock.using("job", {}, () => sleep(env.timers, holdMs)).then(() => {}),
      b: async ({ env, redis }) => {
        await sleep(env.timers, 10);
        await new RedisLock({ ...env, redis, ...(retryMs && { retryMs }) }).acquire("job", { waitMs: 100_000 });
        grantedAtMs = env.clock.monotonic();
      },
    });
    await world.run(holdMs + 1_000);
    const requests = world.records.filter(({ kind, node }) => kind === "sent" && node === "b").length;
    return { lateMs: grantedAtMs - holdMs, requests };
  }

  it("follows a short holder closely, and asks a long one seldom", async () => {
    expect((await wait(50)).lateMs).toBeLessThan(20);
    const { lateMs, requests } = await wait(60_000);
    expect(lateMs).toBeLessThan(210);
    expect(requests).toBeLessThan(500);
  });

  it("sends few scripts among 50 others, and slows down as they get the lock", async () => {
    const sent = { eval: 0, get: 0 };
    const world = new LockWorld({
      a: async ({ env, redis }) => {
        const counting = Object.assign(Object.create(null) as typeof redis, {
          eval: (...args: Parameters<typeof redis.eval>) => (sent.eval++, redis.eval(...args)),
          get: (key: string) => (sent.get++, redis.get(key)),
        });
        const lock = new RedisLock({ ...env, redis: counting });
        const hold = () => sleep(env.timers, 20);
        await Promise.all(Array.from({ length: 50 }, () => lock.using("job", { waitMs: 60_000 }, hold)));
      },
    });
    await world.run(10_000);
    expect(world.grants.filter((line) => line.endsWith("grant"))).toHaveLength(50);
    expect(sent.eval / 50).toBeLessThan(12);
    // With pauses of 4 to 8 ms throughout, it would be about 75.
    expect(sent.get / 50).toBeLessThan(60);
  });

  it("keeps to retryMs", async () => {
    expect((await wait(50, 300)).lateMs).toBeGreaterThan(250);
  });
});

describe("fencingEpoch", () => {
  it("leaves 2^32 numbers to each epoch, and refuses what is no epoch", () => {
    expect([fencingEpoch(0), fencingEpoch(1), fencingEpoch(2_147_483_646)]).toEqual([
      0n,
      4_294_967_296n,
      9_223_372_028_264_841_216n,
    ]);
    for (const epoch of [-1, 0.5, 2_147_483_647, Number.NaN])
      expect(() => fencingEpoch(epoch)).toThrow("an epoch is 0…2^31 − 2");
  });
});
