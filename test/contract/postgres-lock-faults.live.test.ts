// PostgresLock on a real server: its costs, its settings, and what goes wrong between the two.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import pg from "pg";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { LockElection, PostgresLock, type SqlClient } from "../../src/components/lock/index.ts";
import { SystemClock } from "../../src/ports/defaults/system-clock.ts";
import { startServer } from "../differential/postgres-server.ts";
import { exampleOf } from "../docs/component-examples.ts";
import { snippetsOf } from "../docs/snippets.ts";
import { reservePort } from "../ports.mjs";
import { javascriptOf } from "./javascript.ts";
import { hasPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import {
  acquireAfterSwitchOver,
  AHEAD,
  askOnce,
  crashServer,
  FROM_AHEAD,
  granted,
  nameTable,
  openLink,
  openPg,
  openPostgresJs,
  POOLS,
  refused,
  watchWarnings,
} from "./postgres-pools.ts";

/** With these, a commit that is not forced to the disk stays in memory for 10 s. */
const LAZY = { synchronous_commit: "off", wal_writer_delay: "10s", wal_writer_flush_after: "1GB" };
const PATIENT = { timeout: 20_000 };

let server: Awaited<ReturnType<typeof startServer>>;
let port: number;
beforeAll(async () => {
  server = await startServer(LAZY, false);
  port = server.port;
});
afterAll(() => server.stop());

const pools = Object.entries(POOLS);
const drivers = pools.slice(0, 2);

/** A lock that has created its table, and knows the server's clock. */
async function createLock(pool: SqlClient, options: { table?: string; timeoutMs?: number; retryMs?: number } = {}) {
  const { table = nameTable() } = options;
  const lock = new PostgresLock({ ...options, pool, table });
  await granted(await lock.acquire("first use", { waitMs: 20_000 })).release();
  return { lock, table };
}

const ask = (text: string) => askOnce(port, text);

describe("a grant", () => {
  it.each(pools)("takes one round trip with %s, as do its extension and its release", async (_, open) => {
    const link = await openLink(port);
    const { lock } = await createLock(open({ port: link.port, max: 1 }));
    link.roundTrips = 0;
    const held = granted(await lock.acquire("job"));
    expect(link.roundTrips).toBe(1);
    await held.extend();
    await held.release();
    expect(link.roundTrips).toBe(3);
  });

  it("is refused without a write", async () => {
    const { lock, table } = await createLock(openPg({ port }));
    granted(await lock.acquire("job"));
    const readVersion = () => ask(`SELECT xmin::text, xmax::text FROM ${table} WHERE key = 'job'`);
    const before = await readVersion();
    expect(await lock.acquire("job")).toEqual({ outcome: "busy" });
    expect(await readVersion()).toEqual(before);
  });

  it("is asked for by a waiter only at first, and once the lock is free", async () => {
    const pool = openPg({ port });
    const statements: string[] = [];
    const run: SqlClient = async (text, values) => {
      statements.push(text.includes("INSERT") ? "grant" : "other");
      return (await pool.query<object>(text, values)).rows;
    };
    const { lock } = await createLock(run, { retryMs: 10 });
    const held = granted(await lock.acquire("job", FROM_AHEAD));
    statements.length = 0;
    const waiting = lock.acquire("job", { waitMs: 20_000 });
    await expect.poll(() => statements.length, PATIENT).toBeGreaterThan(3);
    await held.release();
    expect(granted(await waiting).fencing).toBe(AHEAD + 2n);
    expect(statements.filter((statement) => statement === "grant")).toHaveLength(2);
  });

  it("has a token above the one that is asked for, also beyond 2^63", async () => {
    const { lock } = await createLock(openPg({ port }));
    const tokens: bigint[] = [];
    for (const above of [AHEAD, 0n, 9_999_999_999_999_999_999n, 3n]) {
      const held = granted(await lock.acquire("job", { above }));
      tokens.push(held.fencing);
      await held.release();
    }
    expect(tokens).toEqual([AHEAD + 1n, AHEAD + 2n, 10_000_000_000_000_000_000n, 10_000_000_000_000_000_001n]);
  });

  it("comes with one warning if its token is not above the client's last one", async () => {
    const warnings = watchWarnings();
    const { lock, table } = await createLock(openPg({ port }));
    await granted(await lock.acquire("job", { above: AHEAD + 5n })).release();
    await ask(`UPDATE ${table} SET token = ${AHEAD + 1n}`);
    for (const key of ["job", "job", "other"]) await granted(await lock.acquire(key)).release();
    expect(warnings).toEqual([expect.stringContaining(`the token ${AHEAD + 2n} for "job" after ${AHEAD + 6n}`)]);
  });

  it("keeps any keys apart and names any holder, in a database that has only Latin-1", async () => {
    await ask("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0");
    const { lock } = await createLock(openPg({ port, database: "latin" }));
    const keys = ["\0", "\\u0000", "\ud800", "\ud801", "\ufffd", "'; --", "$1?", "a", "A", "a ", "漢".repeat(256)];
    const holder = "漢\0\\u0041'";
    for (const key of keys) granted(await lock.acquire(key, { ...FROM_AHEAD, holder }));
    for (const key of keys) expect(await lock.findHolder(key)).toEqual({ holder, fencing: AHEAD + 1n });
    expect(await lock.findHolder("free")).toBeUndefined();
  });

  it.each(["read committed", "repeatable read", "serializable"])(
    "has one holder at a time under %s, from a first use by many at once",
    async (level) => {
      const user = level.replace(" ", "_");
      await ask(
        `CREATE ROLE ${user} LOGIN SUPERUSER; ALTER ROLE ${user} SET default_transaction_isolation = '${level}'`,
      );
      const table = nameTable();
      const tokens = new Map<string, bigint[]>(["a", "b", "c"].map((key) => [key, []]));
      const compete = async (pool: SqlClient, key: string): Promise<void> => {
        const lock = new PostgresLock({ pool, table, timeoutMs: 20_000 });
        for (let grants = 0; grants < 10;) {
          const got = await lock.acquire(key, FROM_AHEAD);
          if (got.outcome === "busy") continue;
          const held = granted(got);
          tokens.get(key)?.push(held.fencing);
          expect(await lock.findHolder(key)).toMatchObject({ fencing: held.fencing });
          expect(await held.release()).toBe("released");
          grants++;
        }
      };
      const opened = pools.map(([, open]) => open({ port, user }));
      await Promise.all(opened.flatMap((pool) => [...tokens.keys()].map((key) => compete(pool, key))));
      for (const seen of tokens.values())
        expect(seen).toEqual(Array.from({ length: 30 }, (_, i) => AHEAD + BigInt(i + 1)));
    },
  );
});

describe("a request", () => {
  it.each(drivers)("whose answer is lost gets the same grant again with %s", async (_, open) => {
    const link = await openLink(port);
    const { lock } = await createLock(open({ port: link.port }));
    const breaking = link.breakAt("answer", "reset");
    const held = granted(await lock.acquire("job", FROM_AHEAD));
    await breaking;
    expect(held.fencing).toBe(AHEAD + 1n);
    const handing = link.breakAt("answer", "reset");
    expect(granted(await lock.takeOver("job", held.offer() as string)).fencing).toBe(AHEAD + 2n);
    await handing;
  });

  it("does nothing if it arrives after its sender has given up", async () => {
    const pool = openPg({ port });
    const delayed: [string, string[]][] = [];
    let isDelaying = false;
    const run: SqlClient = async (text, values) => {
      if (!isDelaying) return (await pool.query<object>(text, values)).rows;
      delayed.push([text, values]);
      return new Promise<never>(() => {});
    };
    const { lock, table } = await createLock(run, { timeoutMs: 300 });
    const held = granted(await lock.acquire("held", { autoExtend: false }));
    const before = await ask(`SELECT * FROM ${table}`);
    isDelaying = true;
    const [got] = await Promise.all([lock.acquire("free"), held.extend()]);
    expect(refused(got)).toMatchObject({ code: "POSTGRES_TIMEOUT" });
    // The repetition of the grant has taken another 300 ms, in which the deadline of these two has passed.
    const [grant, extension] = delayed;
    expect.assert(grant !== undefined && extension !== undefined);
    for (const [text, values] of [grant, extension])
      expect((await pool.query(text, values)).rows).toMatchObject([{ token: "" }]);
    expect(await ask(`SELECT * FROM ${table}`)).toEqual(before);
  });

  it.each([
    [
      "pg",
      async () => {
        const pool = openPg({ port, max: 1 });
        return { pool, take: () => pool.connect() };
      },
    ],
    [
      "postgres",
      async () => {
        const pool = openPostgresJs({ port, max: 1 });
        return { pool, take: () => pool.reserve() };
      },
    ],
  ])("ends in time while the pool of %s is exhausted, and is not sent afterwards", async (_, open) => {
    const { pool, take } = await open();
    const { lock } = await createLock(pool, { timeoutMs: 300 });
    const taken = await take();
    expect(refused(await lock.acquire("job"))).toMatchObject({ code: "POSTGRES_TIMEOUT" });
    await expect(lock.findHolder("job")).rejects.toMatchObject({ code: "POSTGRES_TIMEOUT" });
    taken.release();
    expect(granted(await lock.acquire("job", FROM_AHEAD)).fencing).toBe(AHEAD + 1n);
  });

  it.each(drivers)("gives the only place in the pool of %s back if its connection is dead", async (_, open) => {
    const link = await openLink(port);
    const { lock } = await createLock(open({ port: link.port, max: 1 }), { timeoutMs: 300 });
    link.breakNow("half open");
    expect(granted(await lock.acquire("job", { ...FROM_AHEAD, waitMs: 20_000 })).fencing).toBe(AHEAD + 1n);
  });

  it.each(drivers)("leaves a connection of %s that may not write", async (_, open) => {
    expect(granted(await acquireAfterSwitchOver(port, (user) => open({ port, user, max: 1 }))).fencing).toBe(
      AHEAD + 1n,
    );
  });

  it("ends a connection of pg that never gets ready", async () => {
    const link = await openLink(port);
    const clock = new SystemClock();
    const pool = openPg({ port: link.port, max: 1 });
    const lock = new PostgresLock({ pool, clock, table: nameTable(), timeoutMs: 300 });
    link.breakNow("black hole");
    expect(refused(await lock.acquire("job"))).toMatchObject({ code: "POSTGRES_TIMEOUT" });
    link.breakNow("half open");
    const readClock = clock.monotonic.bind(clock);
    vi.spyOn(clock, "monotonic").mockImplementation(() => readClock() + 5_000);
    expect(granted(await lock.acquire("job", { ...FROM_AHEAD, waitMs: 3_000 })).fencing).toBe(AHEAD + 1n);
  });

  it("leaves no backend waiting for a row that somebody has locked", async () => {
    const pool = openPg({ port });
    const { lock, table } = await createLock(pool, { timeoutMs: 300 });
    const other = await pool.connect();
    onTestFinished(() => other.release(true));
    await other.query(`BEGIN; SELECT FROM ${table} FOR UPDATE`);
    expect(refused(await lock.acquire("first use")).message).toMatch(/^POSTGRES_(TIMEOUT|UNAVAILABLE)/);
    await expect.poll(() => ask("SELECT pid FROM pg_locks WHERE NOT granted"), PATIENT).toEqual([]);
  });

  it("for a release is repeated after its connection has broken", async () => {
    const link = await openLink(port);
    const { lock } = await createLock(openPg({ port: link.port }), { timeoutMs: 300 });
    const held = granted(await lock.acquire("job", { ttlMs: 600_000 }));
    link.breakNow("half open");
    expect(await held.release()).toBe("unknown");
    await expect.poll(() => lock.findHolder("job"), PATIENT).toBeUndefined();
  });
});

describe("a crash of the server, whose commits are asynchronous", () => {
  it.each(pools)("keeps the grant, its extension and the tokens with %s", async (_, open) => {
    const { lock, table } = await createLock(open({ port }));
    await ask(`CREATE TABLE ${table}_control (); CHECKPOINT`);
    const readRow = () => ask(`SELECT * FROM ${table} WHERE key = 'job'`);
    const held = granted(await lock.acquire("job", { ...FROM_AHEAD, ttlMs: 60_000 }));
    await crashServer(port);
    expect(await lock.acquire("job", { waitMs: 300 })).toEqual({ outcome: "busy" });
    const granting = await readRow();
    await held.extend();
    const extended = await readRow();
    expect(extended).not.toEqual(granting);
    await ask(`INSERT INTO ${table}_control DEFAULT VALUES`);
    await crashServer(port);
    expect(await ask(`SELECT FROM ${table}_control`), "an ordinary commit is lost").toEqual([]);
    expect(await readRow()).toEqual(extended);
    await held.release();
    expect(granted(await lock.acquire("job", { waitMs: 20_000 })).fencing).toBe(held.fencing + 1n);
  });
});

describe("a wrong setup", () => {
  it("names the migration for a role that may not create the table, and then works", async () => {
    await ask("CREATE ROLE app LOGIN");
    const lock = new PostgresLock({ pool: openPg({ port, user: "app" }) });
    const error = refused(await lock.acquire("job"));
    expect(error).toMatchObject({ code: "POSTGRES_ERROR", facts: { sqlState: "42501" } });
    const [, migration, rights] = /Run "(.*)" in a migration, and grant this role (.*) on it/.exec(error.message) ?? [];
    await ask(`${migration}; GRANT ${rights?.replace(" and", ",")} ON faultline_locks TO app`);
    expect(await granted(await lock.acquire("job")).release()).toBe("released");
  });

  it("names the policy that row-level security needs, and then works", async () => {
    const { table } = await createLock(openPg({ port }));
    await ask(
      `CREATE ROLE tenant LOGIN; GRANT ALL ON ${table} TO tenant; ALTER TABLE ${table} ENABLE ROW LEVEL SECURITY`,
    );
    const lock = new PostgresLock({ pool: openPg({ port, user: "tenant" }), table });
    const [, advice = ""] = /run "(.*)"/i.exec(refused(await lock.acquire("job")).message) ?? [];
    await ask(advice.replace("role_name", "tenant"));
    expect(await granted(await lock.acquire("job")).release()).toBe("released");
  });

  it("is refused for one connection, a transaction and invalid options", async () => {
    const create = (options: object) => () => new PostgresLock({ pool: openPg({ port }), ...options });
    expect(create({ pool: new pg.Client() })).toThrow("expected a pool, and not one connection or a transaction");
    await openPostgresJs({ port }).begin((pool) => expect(create({ pool })).toThrow("expected a pool"));
    expect(create({ pool: undefined })).toThrow("Invalid option pool of PostgresLock; expected a value");
    expect(create({ pool: "postgres://db" })).toThrow("expected a client of pg or postgres");
    expect(create({ table: "a; b" })).toThrow("Invalid option table");
    expect(create({ poolSize: 0 })).toThrow("Invalid option poolSize");
    expect(create({ timeoutMs: 0 })).toThrow("Invalid option timeoutMs");
  });
});

describe("the manual", () => {
  it("has a program that prints what it says, in the tables of its migration", async () => {
    await ask("CREATE DATABASE manual");
    await ask("CREATE ROLE reader LOGIN");
    const blocks = snippetsOf("docs/components/postgres.md").filter(({ language }) => language === "text");
    const [migration = "", raise = ""] = blocks.map(({ text }) => text);
    const admin = openPg({ port, database: "manual" });
    await admin.query(`${migration} GRANT SELECT, INSERT, UPDATE ON faultline_locks TO reader`);
    const { text, printed } = exampleOf("examples/nodes/postgres-lock.ts");
    const runProgram = async (): Promise<string> => {
      const env = { DATABASE_URL: `postgres://reader@127.0.0.1:${port}/manual` };
      const program = javascriptOf("postgres-lock.ts", text);
      return (await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], { env })).stdout;
    };
    const readToken = async (): Promise<bigint> => {
      const output = await runProgram();
      expect(output.replace(/\d{16}/, "…")).toBe(printed);
      return BigInt(/\d{16}/.exec(output)![0]);
    };
    const first = await readToken();
    await admin.query(raise);
    expect(await readToken()).toBe(first + 3_600_000_000n + 1n);
  });
});

describe("an election", () => {
  function campaign(
    pool: SqlClient,
    { table = "elections", ...options }: { id?: string; table?: string } = {},
  ): LockElection {
    const lock = new PostgresLock({ pool, table, timeoutMs: 300 });
    const election = new LockElection({ lock, key: "leader", ttlMs: 60_000, retryMs: 20, ...options });
    onTestFinished(() => election.close());
    return election;
  }

  it("names its leader, and hands over at a shutdown", async () => {
    const table = nameTable();
    const first = campaign(openPg({ port }), { id: "http://a", table });
    await expect.poll(() => first.isLeaderElected(), PATIENT).toBe(true);
    const second = campaign(openPostgresJs({ port }), { id: "http://b", table });
    expect(await second.findLeader()).toEqual({ id: "http://a", epoch: first.epoch });
    const { epoch } = first;
    await first.close();
    await expect.poll(() => second.isLeaderElected(), PATIENT).toBe(true);
    expect(await second.findLeader()).toEqual({ id: "http://b", epoch: second.epoch });
    expect(second.epoch).toBeGreaterThan(epoch);
  });

  it.each(pools)("gives no warning for a connection of %s that is refused, broken or silent", async (_, open) => {
    const warnings = watchWarnings();
    const cut = await openLink(port);
    const silent = await openLink(port);
    cut.breakNow("cut");
    silent.breakNow("black hole");
    const elections = [await reservePort(), cut.port, silent.port].map((port) => campaign(open({ port })));
    for (const election of elections) await expect.poll(() => election.lastError, PATIENT).toBeInstanceOf(Error);
    expect(warnings).toEqual([]);
  });

  it("warns of a database that does not exist", async () => {
    const warnings = watchWarnings();
    campaign(openPg({ port, database: "missing" }));
    await expect.poll(() => warnings, PATIENT).toEqual([expect.stringContaining('database "missing" does not exist')]);
  });

  it.skipIf(!hasPgBouncer)("warns of a database that PgBouncer does not know", async () => {
    const bouncer = await startPgBouncer(port);
    onTestFinished(() => bouncer.stop());
    const warnings = watchWarnings();
    campaign(openPg({ port: bouncer.port, database: "missing" }));
    await expect.poll(() => warnings, PATIENT).toEqual([expect.stringMatching(/^POSTGRES_ERROR: .*bouncer/)]);
  });
});
