// A lock on a real Redis that tells its true uptime, or none.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import { describe, it, type TestContext } from "vitest";
import { EpochBook, LOCK_REDIS_OPTIONS, RedisLock, Redlock } from "../../src/components/lock/index.ts";
import type { Acquisition, HeldLock, RedisLockOptions } from "../../src/components/lock/index.ts";
import { RedisServer } from "./redis-server.ts";

const GRANT = { ttlMs: 1_500, autoExtend: false };
const WITHOUT_INFO = { username: "app", password: "made-up", enableReadyCheck: false };
const USER = ["--user", "app", "on", ">made-up", "~*", "+@all", "-@dangerous"];

async function start({ onTestFinished }: TestContext, args: readonly string[] = []) {
  const server = await RedisServer.startYoung([...USER, ...args]);
  onTestFinished(() => server.stop());
  const connect = async (login = {}): Promise<Redis> => {
    const redis = new Redis({ port: server.port, ...LOCK_REDIS_OPTIONS, ...login }).on("error", () => {});
    onTestFinished(() => redis.disconnect());
    await once(redis, "ready");
    return redis;
  };
  const warnings: string[] = [];
  const create = async (options: Partial<RedisLockOptions> = {}, login = {}): Promise<RedisLock> =>
    new RedisLock({ redis: await connect(login), onWarning: ({ message }) => warnings.push(message), ...options });
  return { server, connect, create, warnings };
}

/** A folder that outlasts a restart. */
function createFolder({ onTestFinished }: TestContext): string {
  const folder = mkdtempDisposableSync(join(tmpdir(), "faultline-redis-"));
  onTestFinished(() => folder.remove());
  return folder.path;
}

function held(result: Acquisition): HeldLock {
  if (result.outcome !== "granted") throw new Error(`The lock is ${result.outcome}.`, { cause: result });
  return result.lock;
}

const refusal = (code: string) => ({ outcome: "unavailable", error: { code } });

describe.runIf(spawnSync("redis-server", ["--version"]).status === 0)(
  "a lock on a real Redis",
  { concurrent: true },
  () => {
    const book = new EpochBook();

    it.for([
      { name: "by default", options: {}, login: {} },
      { name: "with epochs", options: { epochOf: (id: string) => book.epochOf(id) }, login: {} },
      { name: "without INFO", options: { assumeNoEviction: true }, login: WITHOUT_INFO },
      { name: "from a snapshot", options: {}, login: {}, isSaved: true },
      {
        name: "from a snapshot, without INFO",
        options: { assumeNoEviction: true },
        login: WITHOUT_INFO,
        isSaved: true,
      },
    ])("has one holder across a restart that loses the grant, $name", async ({ options, login, isSaved }, context) => {
      const { server, connect, create, warnings } = await start(context, ["--dir", createFolder(context)]);
      if (isSaved === true) {
        await held(await (await create(options, login)).acquire("job", { ...GRANT, waitMs: 30_000 })).release();
        await (await connect()).save();
      }
      const first = held(await (await create({ ...options, assumeFirstStart: true }, login)).acquire("job", GRANT));
      await server.restart();
      const lock = await create(options, login);
      const second = held(await lock.acquire("job", { ...GRANT, waitMs: 30_000 }));
      context.expect(first.isHeld()).toBe(false);
      context.expect(second.fencing).toBeGreaterThan(first.fencing);
      // The wait is one of the server, and not of each key.
      context.expect((await lock.acquire("other", GRANT)).outcome).toBe("granted");
      context.expect(warnings).toEqual([]);
    });

    it("says why and for how long a young server grants nothing", async (context) => {
      const { create, connect } = await start(context);
      for (const lock of [await create(), new Redlock({ servers: [await connect()] })]) {
        const result = await lock.acquire("job", { ttlMs: 600_000 });
        context.expect(result).toMatchObject(refusal("LOCK_SERVER_YOUNG"));
        context
          .expect(String((result as { error: Error }).error))
          .toMatch(/may have restarted.* in (5\d\d|60[01]) s\./);
      }
    });

    it("grants a key at once whose fence a young server has, if that is said to be durable", async (context) => {
      const { create } = await start(context);
      await held(await (await create({ assumeFirstStart: true })).acquire("job")).release();
      const durable = await create({ assumeDurable: true });
      context.expect(await (await create()).acquire("job")).toMatchObject(refusal("LOCK_SERVER_YOUNG"));
      context.expect(await durable.acquire("other")).toMatchObject(refusal("LOCK_SERVER_YOUNG"));
      context.expect((await durable.acquire("job", { autoExtend: false })).outcome).toBe("granted");
    });

    it("refuses a policy that it cannot read, and trusts no word against one that it can", async (context) => {
      const { create, warnings } = await start(context, ["--maxmemory", "3mb", "--maxmemory-policy", "volatile-lru"]);
      const blind = await create({ assumeFirstStart: true }, WITHOUT_INFO);
      context.expect(await blind.acquire("job")).toMatchObject(refusal("LOCK_EVICTION"));
      context.expect(warnings.join()).toMatch(/Redis Cloud.*assumeNoEviction/);
      const mistaken = await create({ assumeFirstStart: true, assumeNoEviction: true });
      context.expect(await mistaken.acquire("job")).toMatchObject(refusal("LOCK_EVICTION"));
    });
  },
);
