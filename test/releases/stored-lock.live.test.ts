// The keys of a RedisLock and the tables of its epochs and tokens, as a release wrote them in epoch 2, in new servers.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import pg from "pg";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  LockElection,
  RedisLock,
  SqlEpochBook,
  SqlFencingGuard,
  StaleTokenError,
} from "../../src/system/components/lock/index.ts";
import { RedisServer } from "../contract/redis-server.ts";
import { startServer } from "../differential/postgres-server.ts";
import { releasesSince } from "./releases.ts";

const host = "127.0.0.1";
const HIGHEST = 8_589_934_595n;

describe.each(releasesSince("0.8.0"))("the lock that %s stored", (release) => {
  const read = (file: string): string => readFileSync(join(import.meta.dirname, release, "lock", file), "utf8");
  let redisServer: RedisServer;
  let postgres: Awaited<ReturnType<typeof startServer>>;
  let redis: Redis;
  let pool: pg.Pool;
  let lock: RedisLock;

  beforeAll(async () => {
    [redisServer, postgres] = await Promise.all([RedisServer.start(), startServer({}, false)]);
    pool = new pg.Pool({ host, port: postgres.port, user: "postgres", database: "postgres" });
    await pool.query(read("postgres.sql"));
    execFileSync("redis-cli", ["-h", host, "-p", String(redisServer.port)], { input: read("redis.txt") });
    redis = new Redis({ host, port: redisServer.port });
    lock = new RedisLock({ redis, epochOf: new SqlEpochBook({ client: pool }).epochOf });
  });
  afterAll(async () => {
    redis.disconnect();
    await pool.end();
    await Promise.all([redisServer.stop(), postgres.stop()]);
  });

  /** Checks a token in a transaction that changes nothing. */
  async function check(token: bigint, key?: string): Promise<void> {
    const client = await pool.connect();
    try {
      await client.query("BEGIN");
      await new SqlFencingGuard({ name: "payouts" }).check(client, token, key);
    } finally {
      await client.query("ROLLBACK");
      client.release();
    }
  }

  it("keeps its grant, and names its leader", async () => {
    expect(await lock.acquire("chief")).toEqual({ outcome: "busy" });
    const election = new LockElection({ lock, key: "chief" });
    expect(await election.findLeader()).toEqual({ id: "http://w1:8080", epoch: 8_589_934_593n });
    await election.close();
  });

  it("has a guard that refuses the token before the stored one of each key", async () => {
    await expect(check(HIGHEST - 1n)).rejects.toThrow(StaleTokenError);
    await expect(check(HIGHEST)).resolves.toBeUndefined();
    await expect(check(8_589_934_592n, "7")).rejects.toThrow(StaleTokenError);
    await expect(check(8_589_934_593n, "7")).resolves.toBeUndefined();
  });

  it("goes on in epoch 3, with a token that the guard accepts", async () => {
    const got = await lock.using("payouts", {}, async (fencing) => {
      await check(fencing);
      return fencing;
    });
    expect(got).toMatchObject({ outcome: "done", value: 12_884_901_889n });
  });
});
