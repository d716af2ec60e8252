// The keys and tables of the locks, their epochs and their guards, as a release wrote them, in new servers.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Cluster, Redis } from "ioredis";
import pg from "pg";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  LockElection,
  PostgresLock,
  RedisLock,
  SqlEpochBook,
  SqlFencingGuard,
  StaleTokenError,
} from "../../src/components/lock/index.ts";
import { RedisServer } from "../contract/redis-server.ts";
import { startServer } from "../differential/postgres-server.ts";
import { releasesSince } from "./releases.ts";

const host = "127.0.0.1";
/** From 0.13.0 on, the tokens of a PostgreSQL lock come from the server's clock, so each release has stored others. */
const CLOCK_TOKENS: Record<string, object> = {
  "0.13.0": {
    chief: 1_799_421_598_329_147n,
    payouts: 1_799_421_598_222_070n,
    customer: 1_799_421_598_282_104n,
    next: 1_799_421_598_222_071n,
  },
  "0.14.0": {
    chief: 1_799_530_955_996_007n,
    payouts: 1_799_530_955_884_571n,
    customer: 1_799_530_955_938_905n,
    next: 1_799_530_955_884_572n,
  },
};
/** What each kind of lock has left: its guard's name, the epoch of `chief`, the last tokens of two locks, and the next of `payouts`. */
const STORED = [
  {
    kind: "redis",
    since: "0.8.0",
    guard: "payouts",
    chief: 8_589_934_593n,
    payouts: 8_589_934_595n,
    customer: 8_589_934_593n,
    next: 12_884_901_889n,
  },
  {
    kind: "cluster",
    since: "0.9.0",
    guard: "cluster-payouts",
    chief: 12_884_901_889n,
    payouts: 4_294_967_299n,
    customer: 8_589_934_593n,
    next: 21_474_836_481n,
  },
  { kind: "postgres", since: "0.9.0", guard: "postgres-payouts", chief: 1n, payouts: 3n, customer: 1n, next: 4n },
].flatMap((stored) =>
  releasesSince(stored.since).map((release) => ({
    ...stored,
    ...(stored.kind === "postgres" && CLOCK_TOKENS[release]),
    release,
  })),
);

describe.each(STORED)("the $kind lock that $release stored", ({ kind, release, ...stored }) => {
  const read = (file: string): string => readFileSync(join(import.meta.dirname, release, "lock", file), "utf8");
  let redisServer: RedisServer | undefined;
  let postgres: Awaited<ReturnType<typeof startServer>>;
  let redis: Redis | Cluster | undefined;
  let pool: pg.Pool;
  let lock: RedisLock | PostgresLock;

  async function loadRedisLock(): Promise<RedisLock> {
    const isCluster = kind === "cluster";
    redisServer = await (isCluster ? RedisServer.startCluster() : RedisServer.start());
    const { port } = redisServer;
    // Only then does a cluster use its keys `fence:life:{N}`.
    if (isCluster) await redisServer.ask("CONFIG", "RESETSTAT");
    execFileSync("redis-cli", ["-h", host, "-p", String(port)], { input: read(`${kind}.txt`) });
    redis = isCluster ? new Cluster([{ host, port }]) : new Redis({ host, port });
    const book = new SqlEpochBook(isCluster ? { client: pool, table: "cluster_epochs" } : { client: pool });
    return new RedisLock({ redis, epochOf: book.epochOf });
  }

  beforeAll(async () => {
    postgres = await startServer({}, false);
    pool = new pg.Pool({ host, port: postgres.port, user: "postgres", database: "postgres" });
    await pool.query(read("postgres.sql"));
    lock = kind === "postgres" ? new PostgresLock({ pool }) : await loadRedisLock();
  });
  afterAll(async () => {
    redis?.disconnect();
    await pool.end();
    await Promise.all([redisServer?.stop(), postgres.stop()]);
  });

  /** Checks a token in a transaction that changes nothing. */
  async function check(token: bigint, key?: string): Promise<void> {
    const client = await pool.connect();
    try {
      await client.query("BEGIN");
      await new SqlFencingGuard({ name: stored.guard }).check(client, token, key);
    } finally {
      await client.query("ROLLBACK");
      client.release();
    }
  }

  it("keeps its grant, and names its leader", async () => {
    expect(await lock.acquire("chief")).toEqual({ outcome: "busy" });
    const election = new LockElection({ lock, key: "chief" });
    expect(await election.findLeader()).toEqual({ id: "http://w1:8080", epoch: stored.chief });
    await election.close();
  });

  it("has a guard that refuses the token before the stored one of each key", async () => {
    await expect(check(stored.payouts - 1n)).rejects.toThrow(StaleTokenError);
    await expect(check(stored.payouts)).resolves.toBeUndefined();
    await expect(check(stored.customer - 1n, "7")).rejects.toThrow(StaleTokenError);
    await expect(check(stored.customer, "7")).resolves.toBeUndefined();
  });

  it("goes on with a larger token that the guard accepts", async () => {
    const got = await lock.using("payouts", {}, async (fencing) => {
      await check(fencing);
      return fencing;
    });
    // The stored Redis has epochs. PostgreSQL takes the token from its clock.
    const isNext = (token: bigint): boolean => (kind === "postgres" ? token > stored.next : token === stored.next);
    expect(got).toMatchObject({ outcome: "done", value: expect.toSatisfy(isNext) });
    const customer = await lock.using("customer:{7}", {}, (fencing) => fencing > stored.customer);
    expect(customer).toMatchObject({ outcome: "done", value: true });
  });

  if (kind === "postgres")
    it("goes on beyond 2^53 for a key with escaped characters", async () => {
      const got = await lock.using("Müller\\日本", {}, (fencing) => fencing);
      expect(got).toMatchObject({ outcome: "done", value: 1_152_921_504_606_846_978n });
    });
  else
    it("goes on with a larger token after a flush", async () => {
      await redisServer?.ask("FLUSHALL");
      const got = await lock.using("payouts", {}, (fencing) => fencing > stored.next);
      expect(got).toMatchObject({ outcome: "done", value: true });
    });
});
