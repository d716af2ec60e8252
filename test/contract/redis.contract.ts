import { describe, expect, it } from "vitest";
import {
  ANY_LIFE,
  EXTEND,
  GRANT,
  listGrantArguments,
  NO_LIFE,
  RELEASE,
  type GrantRequest,
} from "../../src/components/lock/lock-scripts.ts";
import { fenceKey } from "../../src/components/lock/lock-keys.ts";
import { EpochBook } from "../../src/components/lock/epoch-book.ts";
import { RedisLock } from "../../src/components/lock/redis-lock.ts";
import type { NodeEnv } from "../../src/ports/node.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import { RedisError, type RedisPort, type RedisReply } from "../../src/ports/redis.ts";
import { sleep } from "./world.ts";

/** What a body may use. `second` is another connection of the same node. */
export interface RedisSetup {
  readonly env: NodeEnv;
  readonly redis: RedisPort;
  readonly second: RedisPort;
  /** Kills the server and starts it again, without its memory; resolves when it serves. */
  restartServer(): Promise<void>;
  /** Stops the server from answering until the returned function is called. */
  pauseServer(): Promise<() => void>;
}

/** Runs a body against one empty server. */
export type WithRedis = <T>(body: (setup: RedisSetup) => Promise<T>) => Promise<T>;

/** A moment that no test reaches. */
const NEVER = "9000000000000";
/** Far above the server's clock, so the numbers after this floor count the grants. */
const AHEAD = 9_000_000_000_000_000n;
const nth = (count: number): string => `granted ${AHEAD + BigInt(count)}`;

/** What every {@link RedisPort} and the server behind it promise, as far as the lock needs it. */
export function describeRedis(name: string, withRedis: WithRedis): void {
  const grant = (redis: RedisPort, request: GrantRequest, until = NEVER): Promise<RedisReply> =>
    redis.eval(GRANT, ["k", fenceKey("k")], [...listGrantArguments({ assumeFirstStart: true, ...request }), until]);
  const acquire = (
    redis: RedisPort,
    token: string,
    ttlMs = 60_000,
    floor = String(AHEAD),
    life = ANY_LIFE,
  ): Promise<unknown> => answer(grant(redis, { token, ttlMs, floor: BigInt(floor), life }));
  const extend = (redis: RedisPort, token: string): Promise<unknown> =>
    answer(redis.eval(EXTEND, ["k"], [token, "60000", NEVER]));
  /** Without the server's time. */
  const answer = async (reply: Promise<RedisReply>): Promise<unknown> => {
    const [, ...words] = (await reply) as readonly RedisReply[];
    return words[0] === "busy" ? "busy" : words.join(" ").trim();
  };
  const lockOf = (env: NodeEnv, redis: RedisPort, book: EpochBook): RedisLock =>
    new RedisLock({ ...env, observer: silentObserver, redis, epochOf: (id) => Promise.resolve(book.epochOf(id)) });

  describe(`Redis contract: ${name}`, () => {
    it("reads what was written, deletes it once, and has nothing for a key that is not there", async () => {
      const seen = await withRedis(async ({ redis, second }) => [
        await redis.get("a"),
        await redis.set("a", "ä 漢 🙂\n"),
        await second.get("a"),
        await redis.pttl("a"),
        await redis.del("a"),
        await redis.del("a"),
        await redis.pttl("a"),
      ]);
      expect(seen).toEqual([undefined, true, "ä 漢 🙂\n", Infinity, true, false, undefined]);
    });

    it("writes only if absent when asked to, and replaces value and end otherwise", async () => {
      const seen = await withRedis(async ({ redis }) => [
        await redis.set("a", "1", { onlyIfAbsent: true, ttlMs: 60_000 }),
        await redis.set("a", "2", { onlyIfAbsent: true }),
        await redis.get("a"),
        await redis.set("a", "3"),
        await redis.pttl("a"),
      ]);
      expect(seen).toEqual([true, false, "1", true, Infinity]);
    });

    it("ends a key with its time", async () => {
      const seen = await withRedis(async ({ redis, env }) => {
        await redis.set("a", "1", { ttlMs: 150 });
        const left = (await redis.pttl("a")) ?? -1;
        await sleep(env.timers, 200);
        return [left > 0 && left <= 150, await redis.get("a"), await redis.pttl("a")];
      });
      expect(seen).toEqual([true, undefined, undefined]);
    });

    it("refuses with a definite error, and has done nothing", async () => {
      const { error, after } = await withRedis(async ({ redis }) => {
        await redis.set(fenceKey("k"), "no number");
        const failed: unknown = await acquire(redis, "t1", 60_000, "0").catch((reason: unknown) => reason);
        return { error: failed, after: await redis.get("k") };
      });
      expect(error).toBeInstanceOf(RedisError);
      expect(error).toMatchObject({ code: "REDIS_REPLY", definite: true });
      expect(after).toBeUndefined();
    });

    it("grants to one token, numbers grants upwards, and confirms a grant whose answer was lost", async () => {
      const seen = await withRedis(async ({ redis, second }) => [
        await acquire(redis, "t1"),
        await acquire(second, "t2"),
        await acquire(redis, "t1"),
        await redis.get("k"),
        await redis.eval(RELEASE, ["k"], ["t1"]),
        await acquire(second, "t2"),
      ]);
      expect(seen).toEqual([nth(1), "busy", nth(1), "t1", 1, nth(2)]);
    });

    it("numbers a grant by its clock in microseconds, and confirms it with the same number", async () => {
      const { nowMs, number, again } = await withRedis(async ({ redis }) => {
        const [now, , granted] = (await grant(redis, { token: "t1", ttlMs: 60_000 })) as [number, string, string];
        return { nowMs: now, number: BigInt(granted), again: await acquire(redis, "t1", 60_000, "0") };
      });
      expect(Number((number - 1n) / 1_000n)).toBe(nowMs);
      expect(again).toBe(`granted ${number}`);
    });

    it("starts a confirmed grant's time anew", async () => {
      const left = await withRedis(async ({ redis }) => {
        await acquire(redis, "t1", 20_000);
        await acquire(redis, "t1", 60_000);
        return redis.pttl("k");
      });
      expect(left).toBeGreaterThan(50_000);
    });

    it("grants above the floor, exactly, far beyond 2^53", async () => {
      const seen = await withRedis(async ({ redis }) => {
        const numbers: unknown[] = [];
        for (const floor of [
          String(AHEAD),
          "10",
          "9",
          "9007199254740993",
          "9007199254740992",
          "4611686018427387904",
          "0",
        ]) {
          numbers.push(await acquire(redis, "t", 60_000, floor));
          await redis.eval(RELEASE, ["k"], ["t"]);
        }
        return numbers;
      });
      expect(seen).toEqual(
        [
          AHEAD + 1n,
          AHEAD + 2n,
          AHEAD + 3n,
          "9007199254740994",
          "9007199254740995",
          "4611686018427387905",
          "4611686018427387906",
        ].map((number) => `granted ${number}`),
      );
    });

    it("grants nothing in the name of another server, and says its own id, one for each life", async () => {
      const seen = await withRedis(async ({ redis, second, restartServer }) => {
        const [word, id] = String(await acquire(redis, "t1", 60_000, "0", NO_LIFE)).split(" ") as [string, string];
        const same = String(await acquire(second, "t1", 60_000, "0", "ab"))
          .split(" ", 2)
          .join(" ");
        const before = [await redis.get("k"), await redis.get(fenceKey("k"))];
        const granted = await acquire(redis, "t1", 60_000, "7", id);
        await restartServer();
        const [, next] = String(await acquire(redis, "t2", 60_000, "7", id)).split(" ");
        return { word, isHex: /^[0-9a-f]{40}$/.test(id), same, id, before, granted, isNew: next !== id };
      });
      const { id } = seen;
      expect(seen).toEqual({
        word: "server",
        isHex: true,
        same: `server ${id}`,
        id,
        before: [undefined, undefined],
        granted: "granted 8",
        isNew: true,
      });
    });

    it("extends and releases nobody else's grant, and makes none by extending", async () => {
      const seen = await withRedis(async ({ redis }) => {
        await acquire(redis, "t1");
        const foreign = [await extend(redis, "t2"), await redis.eval(RELEASE, ["k"], ["t2"]), await redis.get("k")];
        const own = [await extend(redis, "t1"), await redis.eval(RELEASE, ["k"], ["t1"])];
        return [...foreign, ...own, await extend(redis, "t1"), await redis.get("k")];
      });
      expect(seen).toEqual(["lost", 0, "t1", "extended", 1, "lost", undefined]);
    });

    it("passes a grant on by its token alone, under the next number, and says so again to who asks twice", async () => {
      const seen = await withRedis(async ({ redis, second }) => {
        const takeOver = (to: string, from: string): Promise<unknown> =>
          answer(grant(second, { token: to, former: from, ttlMs: 60_000 }));
        const nobody = await takeOver("t2", "t1");
        await acquire(redis, "t1", 20_000, "9007199254740993");
        const seen = [nobody, await takeOver("t2", "t0"), await takeOver("t2", "t1"), await takeOver("t2", "t1")];
        const rest = [await takeOver("t3", "t1"), await extend(redis, "t1")];
        return [...seen, ...rest, await redis.get("k"), ((await redis.pttl("k")) as number) > 50_000];
      });
      const next = "granted 9007199254740995";
      expect(seen).toEqual(["busy", "busy", next, next, "busy", "lost", "t2", true]);
    });

    it("tells its time, after which a request neither grants nor lengthens a lock", async () => {
      const seen = await withRedis(async ({ redis }) => {
        const [now] = (await grant(redis, { token: "t1", ttlMs: 60_000 }, "0")) as [number];
        const late = String(now - 1);
        const seen = [
          await answer(grant(redis, { token: "t1", ttlMs: 60_000 }, late)),
          await answer(grant(redis, { token: "t1", ttlMs: 20_000, floor: AHEAD }, String(now + 10_000))),
          await answer(grant(redis, { token: "t1", ttlMs: 60_000 }, late)),
          await answer(redis.eval(EXTEND, ["k"], ["t1", "60000", late])),
          await answer(grant(redis, { token: "t2", former: "t1", ttlMs: 60_000 }, late)),
        ];
        return [...seen, await redis.get("k"), ((await redis.pttl("k")) as number) <= 20_000];
      });
      expect(seen).toEqual(["late", nth(1), "late", "late", "late", "t1", true]);
    });

    it("settles a call whose server is silent, as one that may have taken effect, and works again afterwards", async () => {
      const { error, again } = await withRedis(async ({ redis, pauseServer }) => {
        await redis.set("a", "1");
        const resume = await pauseServer();
        const failed: unknown = await redis.set("a", "2").catch((reason: unknown) => reason);
        resume();
        await redis.set("b", "1");
        return { error: failed, again: await redis.get("b") };
      });
      expect(error).toMatchObject({ code: "REDIS_TIMEOUT", definite: false });
      expect(again).toBe("1");
    });

    it("has forgotten everything after a restart without persistence, and runs the scripts again", async () => {
      const seen = await withRedis(async ({ redis, restartServer }) => {
        await acquire(redis, "t1");
        await restartServer();
        return [await redis.get("k"), await acquire(redis, "t2"), await acquire(redis, "t3", 60_000, "7")];
      });
      expect(seen).toEqual([undefined, nth(1), "busy"]);
    });
  });

  describe(`A Redis lock on ${name}`, () => {
    it("keeps out of a lock of the first release, and numbers its own above it", async () => {
      const seen = await withRedis(async ({ env, redis }) => {
        for (const [key, fence] of [
          ["job", "fence:{job}"],
          ["{shop}:job", "fence:{shop}:job"],
        ] as const) {
          await redis.set(fence, String(AHEAD + 41n));
          await redis.set(key, "5f0e", { ttlMs: 60_000 });
        }
        const lock = new RedisLock({ ...env, observer: silentObserver, redis });
        const before = [await lock.acquire("job"), await lock.acquire("{shop}:job")];
        await Promise.all([redis.del("job"), redis.del("{shop}:job")]);
        const after = [await lock.acquire("job"), await lock.acquire("{shop}:job")];
        return [...before, ...after].map((got) => (got.outcome === "granted" ? got.lock.fencing : got.outcome));
      });
      expect(seen).toEqual(["busy", "busy", AHEAD + 42n, AHEAD + 42n]);
    });

    it("numbers above all earlier grants after a flush, also for a client that has not noticed it", async () => {
      const seen = await withRedis(async ({ env, redis, second }) => {
        const book = new EpochBook();
        const locks = [lockOf(env, redis, book), lockOf(env, second, book)];
        const tokens = [];
        for (const lock of [...locks, ...locks]) {
          tokens.push(await lock.using("job", {}, (fencing) => fencing));
          if (tokens.length > 1) await redis.eval('return redis.call("FLUSHALL")', ["job"], []);
        }
        return tokens;
      });
      const expected = [4_294_967_297n, 4_294_967_298n, 8_589_934_593n, 12_884_901_889n];
      expect(seen).toEqual(expected.map((value) => ({ outcome: "done", value })));
    });

    it("names its holder while it is held", async () => {
      const seen = await withRedis(async ({ env, redis, second }) => {
        const book = new EpochBook();
        const other = lockOf(env, second, book);
        const find = () => other.findHolder("job");
        const lock = lockOf(env, redis, book);
        return [
          await lock.using("job", { holder: "http://w1:80" }, find),
          await lock.using("job", {}, find),
          await find(),
        ];
      });
      expect(seen).toEqual([
        { outcome: "done", value: { holder: "http://w1:80", fencing: 4_294_967_297n } },
        { outcome: "done", value: { holder: "", fencing: 4_294_967_298n } },
        undefined,
      ]);
    });

    it("is lost, and says so, when the server forgot it and granted it again; its epoch keeps the numbers growing", async () => {
      const seen = await withRedis(async ({ env, redis, second, restartServer }) => {
        const book = new EpochBook();
        const first = await lockOf(env, redis, book).acquire("job", { ttlMs: 9_000 });
        await restartServer();
        // A client waits for its own TTL, which is too short here.
        const next = await lockOf(env, second, book).acquire("job", { ttlMs: 1_000, waitMs: 5_000 });
        const isHeldAfter = first.outcome === "granted" ? await first.lock.extend() : undefined;
        if (first.outcome !== "granted" || next.outcome !== "granted") return [first.outcome, next.outcome];
        const reason: unknown = first.lock.signal.reason;
        await next.lock.release();
        return [first.lock.fencing, next.lock.fencing, isHeldAfter, (reason as { loss?: string }).loss];
      });
      expect(seen).toEqual([4_294_967_297n, 8_589_934_593n, false, "taken"]);
    });
  });
}
