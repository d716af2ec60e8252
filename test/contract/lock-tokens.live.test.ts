// With default options, the tokens of a lock grow whatever its real server loses. `postgres-failover.live.test.ts` has the failover of
// PostgreSQL and the return of its old primary.
import { once } from "node:events";
import { pathToFileURL } from "node:url";
import { Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { LOCK_REDIS_OPTIONS, type LockPort, PostgresLock, RedisLock } from "../../src/components/lock/index.ts";
import { startServer } from "../differential/postgres-server.ts";
import { loadReleasedLock } from "../releases/releases.ts";
import { askOnce, crashServer, granted, nameTable, openLink, openPg } from "./postgres-pools.ts";
import { RedisServer } from "./redis-server.ts";

/** The tokens of one key, of which each must be above all before it. */
class Tokens {
  #last = 0n;

  async take(lock: LockPort): Promise<void> {
    const held = granted(await lock.acquire("job", { waitMs: 20_000 }));
    expect(held.fencing).toBeGreaterThan(this.#last);
    this.#last = held.fencing;
    await held.release();
  }
}

/** Clients of both releases compete for one lock. Each checks that it is alone, and that its token is the largest so far. */
async function compete(locks: readonly LockPort[]): Promise<void> {
  let holders = 0;
  let last = 0n;
  const work = async (lock: LockPort): Promise<void> => {
    for (let grants = 0; grants < 25; grants++) {
      const held = granted(await lock.acquire("job", { waitMs: 60_000 }));
      expect(++holders).toBe(1);
      expect(held.fencing).toBeGreaterThan(last);
      last = held.fencing;
      expect(await held.extend()).toBe(true);
      holders--;
      await held.release();
    }
  };
  await Promise.all(locks.map(work));
}

describe("a RedisLock", () => {
  async function startRedis(): Promise<RedisServer> {
    const server = await RedisServer.start(["--repl-diskless-sync-delay", "0"]);
    onTestFinished(() => server.stop());
    return server;
  }

  /** A new client, which remembers no token. */
  async function connect({ port }: RedisServer, Lock = RedisLock): Promise<RedisLock> {
    const redis = new Redis({ port, ...LOCK_REDIS_OPTIONS }).on("error", () => {});
    onTestFinished(() => redis.disconnect());
    await once(redis, "ready");
    return new Lock({ redis, timeoutMs: 10_000 });
  }

  it.each<[string, (server: RedisServer) => Promise<unknown>]>([
    ["a restart", (server) => server.restart()],
    ["a flush", (server) => server.ask("FLUSHALL")],
    ["the deletion of its counter", (server) => server.ask("DEL", "fence:{job}")],
  ])("gives larger tokens after %s", async (_, lose) => {
    const server = await startRedis();
    const tokens = new Tokens();
    for (let losses = 0; losses < 3; losses++) {
      const lock = await connect(server);
      for (let grants = 0; grants < 20; grants++) await tokens.take(lock);
      await lose(server);
    }
  });

  it("gives larger tokens after a failover that lost grants, and on the old primary when that returns", async () => {
    const [primary, replica] = await Promise.all([startRedis(), startRedis()]);
    const tokens = new Tokens();
    await tokens.take(await connect(primary));
    await replica.ask("REPLICAOF", "127.0.0.1", String(primary.port));
    await vi.waitFor(async () => expect(await replica.ask("EXISTS", "fence:{job}")).toBe(":1\r\n"), 20_000);
    await replica.ask("REPLICAOF", "NO", "ONE");
    for (const server of [primary, primary, replica, replica, replica, primary, replica])
      await tokens.take(await connect(server));
  });

  it("shares a lock with clients of 0.12.0", async () => {
    const server = await startRedis();
    const Released = await loadReleasedLock("0.12.0");
    await compete(await Promise.all([Released, RedisLock, Released, RedisLock].map((Lock) => connect(server, Lock))));
  });
});

describe("a PostgresLock", () => {
  let server: Awaited<ReturnType<typeof startServer>>;
  beforeAll(async () => void (server = await startServer({}, false)));
  afterAll(() => server.stop());

  const connect = (table: string, Lock = PostgresLock): PostgresLock =>
    new Lock({ pool: openPg({ port: server.port }), table, timeoutMs: 20_000 });

  it.each<[string, (table: string) => Promise<unknown>]>([
    ["a crash", () => crashServer(server.port)],
    ["the loss of its rows", (table) => askOnce(server.port, `TRUNCATE ${table}`)],
    ["the loss of its table", (table) => askOnce(server.port, `DROP TABLE ${table}`)],
  ])("gives larger tokens after %s", async (_, lose) => {
    const table = nameTable();
    const tokens = new Tokens();
    for (let losses = 0; losses < 3; losses++) {
      const lock = connect(table);
      for (let grants = 0; grants < 20; grants++) await tokens.take(lock);
      await lose(table);
    }
  });

  it("confirms a grant whose answer was lost with the token that it had", async () => {
    const table = nameTable();
    const link = await openLink(server.port);
    const lock = new PostgresLock({ pool: openPg({ port: link.port }), table, timeoutMs: 20_000 });
    await new Tokens().take(lock);
    await askOnce(
      server.port,
      `CREATE TABLE ${table}_seen (token numeric);
       CREATE FUNCTION ${table}_note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO ${table}_seen VALUES (NEW.token); RETURN NEW; END';
       CREATE TRIGGER note AFTER UPDATE ON ${table} FOR EACH ROW EXECUTE FUNCTION ${table}_note()`,
    );
    const breaking = link.breakAt("answer", "reset");
    const token = String(granted(await lock.acquire("job")).fencing);
    await breaking;
    expect(await askOnce(server.port, `SELECT token::text FROM ${table}_seen`)).toEqual([{ token }, { token }]);
  });

  it("shares a lock with clients of 0.12.0", async () => {
    const url = pathToFileURL("test/releases/0.12.0/sql-components.mjs").href;
    const { PostgresLock: Released } = (await import(url)) as { PostgresLock: typeof PostgresLock };
    const table = nameTable();
    await compete([Released, PostgresLock, Released, PostgresLock].map((Lock) => connect(table, Lock)));
  });
});
