// Which table the lock, the guard and the book of epochs use, in a database with several schemas.
import type pg from "pg";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { PostgresLock, SqlEpochBook, SqlFencingGuard, StaleTokenError } from "../../src/components/lock/index.ts";
import { startServer } from "../differential/postgres-server.ts";
import {
  AHEAD,
  askOnce,
  crashServer,
  FROM_AHEAD,
  granted,
  nameTable,
  openPg,
  refused,
  watchWarnings,
} from "./postgres-pools.ts";

let server: Awaited<ReturnType<typeof startServer>>;
const ask = (text: string) => askOnce(server.port, text);
beforeAll(async () => {
  server = await startServer({ wal_writer_delay: "10s" }, false);
  await ask('CREATE SCHEMA a; CREATE SCHEMA b; CREATE SCHEMA c; CREATE SCHEMA "$1 ?\\""X"');
});
afterAll(() => server.stop());

/** One connection with that `search_path`, which it also has after it was replaced. */
function openIn(schema: string, database = "postgres"): pg.Pool {
  const options = `-c search_path=${schema.replace(/[ \\]/g, "\\$&")}`;
  return openPg({ port: server.port, database, max: 1, options });
}

async function listSchemas(table: string): Promise<unknown[]> {
  const rows = await ask(`SELECT schemaname FROM pg_tables WHERE tablename = '${table}' ORDER BY 1`);
  return rows.map((row) => row["schemaname"]);
}

async function countRows(table: string): Promise<{ keys: number; markers: number }> {
  const rows = await ask(`SELECT stored::text LIKE '%used by schema%' AS marker FROM ${table} AS stored`);
  const markers = rows.filter((row) => row["marker"]).length;
  return { keys: rows.length - markers, markers };
}

/** A migration that gives a schema an empty table like that of `a`. */
function copyDefinition(table: string, schema = "b"): Promise<unknown> {
  return ask(`CREATE TABLE ${schema}.${table} (LIKE a.${table} INCLUDING ALL)`);
}

function waitForBlocked(count: number): Promise<void> {
  return expect.poll(() => ask("SELECT FROM pg_locks WHERE NOT granted"), { timeout: 20_000 }).toHaveLength(count);
}

async function check(guard: SqlFencingGuard, pool: pg.Pool, token: number): Promise<void> {
  const client = await pool.connect();
  await client.query("BEGIN");
  await guard.check(client, token).finally(() => client.query("COMMIT").finally(() => client.release()));
}

let keys = 0;

/** Each gives a function that writes with the same client. Its first call adds a row. */
const WRITERS: Record<string, (pool: pg.Pool, table: string) => () => Promise<unknown>> = {
  lock(pool, table) {
    const lock = new PostgresLock({ pool, table, timeoutMs: 20_000 });
    return async () => granted(await lock.acquire(`key ${++keys}`));
  },
  guard(pool, table) {
    const guard = new SqlFencingGuard({ name: `guard ${++keys}`, table });
    return () => check(guard, pool, 1);
  },
  book(client, table) {
    const { epochOf } = new SqlEpochBook({ client, table });
    return () => epochOf(`server ${++keys}`);
  },
};

describe.each(Object.entries(WRITERS))("the %s", (_, createWriter) => {
  it.each(["a", '"$1 ?\\""X"'])("uses the only table in %s from another path, and warns once", async (schema) => {
    const table = nameTable();
    const warnings = watchWarnings();
    await createWriter(openIn(schema), table)();
    expect(warnings).toEqual([]);
    for (let clients = 0; clients < 2; clients++) await createWriter(openIn("b"), table)();
    expect(await countRows(`${schema}.${table}`)).toEqual({ keys: 3, markers: 1 });
    expect(warnings).toEqual([
      expect.stringMatching(`uses the table .*\\.${table}, .*not on the search_path.* option table`),
    ]);
  });

  it.each(["b", "b,a", '"$user",a'])("moves to a table that appears on the path %s", async (path) => {
    const table = nameTable();
    const schema = path.startsWith("b") ? "b" : "postgres";
    watchWarnings();
    await createWriter(openIn("a"), table)();
    const write = createWriter(openIn(path), table);
    await write();
    await ask(`CREATE SCHEMA IF NOT EXISTS ${schema}`);
    onTestFinished(() => ask("DROP SCHEMA IF EXISTS postgres CASCADE").then(() => undefined));
    await copyDefinition(table, schema);
    await write();
    expect((await countRows(`${schema}.${table}`)).keys).toBeGreaterThan(0);
  });

  it("leaves no marker in the table of the default path", async () => {
    const table = nameTable();
    await createWriter(openPg({ port: server.port }), table)();
    expect(await countRows(table)).toEqual({ keys: 1, markers: 0 });
  });

  it.each([
    ["a constraint", "ALTER TABLE a.T ADD CHECK (T::text NOT LIKE '%used by%')", "violates check constraint"],
    ["a view", "ALTER TABLE a.T RENAME TO T_rows; CREATE VIEW a.T AS SELECT * FROM a.T_rows", "not a plain table"],
  ])("leaves out a marker because of %s, and warns once", async (_, migration, reason) => {
    const table = nameTable();
    const warnings = watchWarnings();
    await createWriter(openIn("a"), table)();
    await ask(migration.replace(/\bT(?=\b|_)/g, table));
    for (const path of ["b,a", "c,a"]) await createWriter(openIn(path), table)();
    expect(await countRows(`a.${table}`)).toEqual({ keys: 3, markers: 0 });
    expect(warnings).toEqual([expect.stringMatching(`leaves no marker in a.${table}: .*${reason}.* copy the rows`)]);
  });

  it("does not wait for a marker that is not committed, and leaves its own later", async () => {
    const table = nameTable();
    const warnings = watchWarnings();
    await createWriter(openIn("a"), table)();
    await createWriter(openIn("b,a"), table)();
    const isMarker = "stored::text LIKE '%used by schema%'";
    await ask(`CREATE TABLE a.${table}_marker AS SELECT * FROM a.${table} AS stored WHERE ${isMarker};
      DELETE FROM a.${table} AS stored WHERE ${isMarker}`);
    const obstacle = openPg({ port: server.port, max: 1, idleTimeoutMillis: 0 });
    await obstacle.query(`BEGIN; INSERT INTO a.${table} SELECT * FROM a.${table}_marker`);
    const write = createWriter(openIn("b,a"), table);
    await write();
    await obstacle.query("ROLLBACK");
    await write();
    expect((await countRows(`a.${table}`)).markers).toBe(1);
    expect(warnings).toEqual([]);
  });

  it("creates one table for first clients with different paths", async () => {
    const table = nameTable();
    await Promise.all(["a", "b", "c"].map((schema) => createWriter(openIn(schema), table)()));
    expect(await listSchemas(table)).toHaveLength(1);
  });

  it("does not create its table again, and resumes when that is restored", async () => {
    const table = nameTable();
    const write = createWriter(openIn("a"), table);
    await write();
    await ask(`ALTER TABLE a.${table} RENAME TO ${table}_backup`);
    await expect(write()).rejects.toThrow(table);
    await expect(write()).rejects.toThrow(`POSTGRES_ERROR: the table a.${table} is gone`);
    await ask(`ALTER TABLE a.${table}_backup RENAME TO ${table}`);
    await write();
    expect(await listSchemas(table)).toEqual(["a"]);
  });

  it("keeps a table for each schema where there are several, and warns once", async () => {
    const table = nameTable();
    const warnings = watchWarnings();
    for (const schema of ["a", "b"]) await createWriter(openIn("c"), `${schema}.${table}`)();
    expect(warnings).toEqual([]);
    const write = createWriter(openIn("b"), table);
    await write();
    expect(await ask(`SELECT FROM b.${table}`)).toHaveLength(2);
    await createWriter(openIn("c"), table)();
    expect(await listSchemas(table)).toEqual(["a", "b", "c"]);
    expect(warnings).toEqual([expect.stringContaining(`${table} in several schemas, such as a and b`)]);
    await ask(`DROP TABLE b.${table}, c.${table}`);
    await expect(write()).rejects.toThrow(table);
    await expect(write()).rejects.toThrow(`b.${table} is gone`);
  });
});

it("tells a role what it needs for the table in the schema of another role", async () => {
  await ask(
    "CREATE ROLE web LOGIN; CREATE ROLE jobs LOGIN; CREATE SCHEMA AUTHORIZATION web; CREATE SCHEMA AUTHORIZATION jobs",
  );
  const acquire = (user: string) =>
    new PostgresLock({ pool: openPg({ port: server.port, user }), timeoutMs: 20_000 }).acquire("job");
  granted(await acquire("web"));
  expect(refused(await acquire("jobs")).message).toContain("UPDATE on web.faultline_locks, and USAGE on its schema");
  await ask("GRANT SELECT, INSERT, UPDATE ON web.faultline_locks TO jobs; GRANT USAGE ON SCHEMA web TO jobs");
  expect(await acquire("jobs")).toEqual({ outcome: "busy" });
});

describe("a lock whose schema gets a table of its own", () => {
  const LONG = { ttlMs: 600_000, autoExtend: false };
  const createLock = (table: string, schema: string) =>
    new PostgresLock({ pool: openIn(schema), table, timeoutMs: 20_000 });

  it("respects a grant in the former table, continues its tokens, and is then apart from it", async () => {
    const table = nameTable();
    watchWarnings();
    const owner = createLock(table, "a");
    const held = granted(await owner.acquire("job", { ...LONG, ...FROM_AHEAD }));
    const running = createLock(table, "b");
    expect(await running.acquire("job")).toEqual({ outcome: "busy" });
    await copyDefinition(table);
    for (const lock of [running, createLock(table, "b")])
      expect(await lock.acquire("job")).toEqual({ outcome: "busy" });
    await held.release();
    expect(granted(await running.acquire("job", LONG)).fencing).toBe(AHEAD + 2n);
    expect(granted(await owner.acquire("job", LONG)).fencing).toBe(AHEAD + 2n);
  });

  it("waits for a grant that began before that table existed", async () => {
    const table = nameTable();
    watchWarnings();
    await createLock(table, "a").findHolder("job");
    const running = createLock(table, "b");
    granted(await running.acquire("warm-up"));
    const obstacle = openIn("a");
    await obstacle.query(`BEGIN; INSERT INTO ${table} VALUES ('job', '', 0, now())`);
    const first = running.acquire("job", LONG);
    await waitForBlocked(1);
    await copyDefinition(table);
    const second = createLock(table, "b").acquire("job", LONG);
    await waitForBlocked(2);
    await obstacle.query("ROLLBACK");
    granted(await first);
    expect(await second).toEqual({ outcome: "busy" });
  });

  it("goes on after the former table is dropped", async () => {
    const table = nameTable();
    watchWarnings();
    await createLock(table, "a").findHolder("job");
    const running = createLock(table, "b");
    await granted(await running.acquire("job", FROM_AHEAD)).release();
    await copyDefinition(table);
    await granted(await running.acquire("job")).release();
    await ask(`DROP TABLE a.${table}`);
    expect(granted(await running.acquire("job")).fencing).toBe(AHEAD + 3n);
  });
});

it("serves the tenants of one adapter whose roles may use only their own schema", async () => {
  const table = nameTable();
  watchWarnings();
  const pools = [];
  for (const role of ["north", "south"]) {
    await ask(`CREATE ROLE ${role} LOGIN; CREATE SCHEMA AUTHORIZATION ${role}`);
    pools.push(openPg({ port: server.port, user: role }));
  }
  let current = pools[0]!;
  const pool = async (text: string, values: string[]) => (await current.query<object>(text, values)).rows;
  const lock = new PostgresLock({ pool, table, timeoutMs: 20_000 });
  granted(await lock.acquire("job"));
  await ask(
    `CREATE TABLE south.${table} (LIKE north.${table} INCLUDING ALL); ALTER TABLE south.${table} OWNER TO south`,
  );
  current = pools[1]!;
  granted(await lock.acquire("job"));
  for (current of pools) expect(await lock.acquire("job")).toEqual({ outcome: "busy" });
});

it.each([0, 1])("serves 40 connections in turn whose paths differ, with %i older tables elsewhere", async (older) => {
  const table = nameTable();
  watchWarnings();
  const createFor = (schema: string) =>
    new PostgresLock({ pool: openIn("a"), table: `${schema}.${table}`, timeoutMs: 20_000 });
  for (const schema of [...(older === 1 ? ["c"] : []), "a"]) await createFor(schema).findHolder("job");
  const pools = Array.from({ length: 40 }, (_, index) => openIn(`tenant${index},a`));
  let statements = 0;
  const pool = async (text: string, values: string[]) =>
    (await pools[statements++ % pools.length]!.query<object>(text, values)).rows;
  const lock = new PostgresLock({ pool, table, timeoutMs: 20_000 });
  for (let token = 1n; token <= 12n; token++) {
    const held = granted(await lock.acquire("job", FROM_AHEAD));
    expect(held.fencing).toBe(AHEAD + token);
    expect(await held.release()).toBe("released");
  }
  // Each request has a grant, a marker and a release. The first also has the lookup, its own marker and the server's clock.
  expect(statements).toBeLessThanOrEqual(3 * 12 + 4 + older);
  expect((await countRows(`a.${table}`)).markers).toBeGreaterThanOrEqual(12);
});

describe("a guard", () => {
  it("keeps the lock_timeout of the transaction in which it leaves a marker", async () => {
    const table = nameTable();
    await check(new SqlFencingGuard({ name: "a", table }), openIn("a"), 1);
    const pool = openIn("b,a");
    await pool.query("BEGIN; SET LOCAL lock_timeout = '7s'");
    await new SqlFencingGuard({ name: "a", table }).check(pool, 1);
    expect((await pool.query("SHOW lock_timeout")).rows).toEqual([{ lock_timeout: "7s" }]);
    await pool.query("COMMIT");
    expect((await countRows(`a.${table}`)).markers).toBe(1);
  });

  it("continues from a former table that forbids the token 0", async () => {
    const table = nameTable();
    watchWarnings();
    const guard = new SqlFencingGuard({ name: "a", table });
    await check(guard, openIn("a"), 1);
    await ask(`ALTER TABLE a.${table} ADD CHECK (token > 0)`);
    const pool = openIn("b,a");
    await check(guard, pool, 5);
    await copyDefinition(table);
    await expect(check(guard, pool, 4)).rejects.toBeInstanceOf(StaleTokenError);
  });

  it.each(["READ COMMITTED", "REPEATABLE READ"])(
    "refuses a token that was overtaken in a new table during its check, under %s",
    async (level) => {
      const table = nameTable();
      watchWarnings();
      const createGuard = () => new SqlFencingGuard({ name: "a", table });
      await check(createGuard(), openIn("a"), 1);
      const running = createGuard();
      const pool = openIn("b");
      for (const token of [5, 6]) await check(running, pool, token);
      const overtake = async (): Promise<void> => {
        await copyDefinition(table);
        await check(createGuard(), openIn("b"), 8);
      };
      let overtaking: Promise<void> | undefined;
      const pausedAfterLookup = async (text: string, values: string[]) => {
        if (text.startsWith("INSERT")) await (overtaking ??= overtake());
        return (await pool.query<object>(text, values)).rows;
      };
      await pool.query(`BEGIN ISOLATION LEVEL ${level}`);
      const code = level === "READ COMMITTED" ? "FENCING_STALE" : "40001";
      await expect(running.check(pausedAfterLookup, 7)).rejects.toMatchObject({ code });
      await pool.query("ROLLBACK");
    },
  );

  it("waits in a new table for a transaction that has passed its check in the former one", async () => {
    const table = nameTable();
    watchWarnings();
    const createGuard = () => new SqlFencingGuard({ name: "a", table });
    const pool = openIn("b");
    for (const client of [openIn("a"), pool]) await check(createGuard(), client, 1);
    await pool.query("BEGIN");
    await createGuard().check(pool, 8, "new key");
    await copyDefinition(table);
    const later = openIn("b");
    await later.query("BEGIN");
    const checking = createGuard()
      .check(later, 7, "new key")
      .catch((error: unknown) => error);
    await waitForBlocked(1);
    await pool.query("COMMIT");
    expect(await checking).toBeInstanceOf(StaleTokenError);
    await later.query("ROLLBACK");
  });

  it("leaves its marker again after a rollback", async () => {
    const table = nameTable();
    watchWarnings();
    await check(new SqlFencingGuard({ name: "a", table }), openIn("a"), 1);
    const guard = new SqlFencingGuard({ name: "a", table });
    const pool = openIn("b");
    await pool.query("BEGIN");
    for (const token of [5, 6]) await guard.check(pool, token);
    await pool.query("ROLLBACK");
    await check(guard, pool, 5);
    expect(await countRows(`a.${table}`)).toEqual({ keys: 1, markers: 1 });
  });

  it("finds a table that is newer than the snapshot of its transaction", async () => {
    const table = nameTable();
    const first = openIn("a");
    const second = openIn("b");
    await first.query("BEGIN");
    await new SqlFencingGuard({ name: "first", table }).check(first, 1);
    await second.query("BEGIN ISOLATION LEVEL REPEATABLE READ");
    const checking = new SqlFencingGuard({ name: "second", table }).check(second, 1);
    await expect.poll(() => ask("SELECT FROM pg_locks WHERE NOT granted"), { timeout: 20_000 }).toHaveLength(1);
    await first.query("COMMIT");
    await checking;
    await second.query("COMMIT");
    expect(await listSchemas(table)).toEqual(["a"]);
  });

  it("finds a table that its other transaction commits right after the lookup", async () => {
    const guard = new SqlFencingGuard({ name: "a", table: nameTable() });
    const first = openIn("a");
    const second = openIn("a");
    for (const pool of [first, second]) await pool.query("BEGIN");
    await guard.check(first, 5);
    const commitAfterwards = async (text: string, values: string[]) => {
      const { rows } = await second.query<object>(text, values);
      await first.query("COMMIT");
      return rows;
    };
    await expect(guard.check(commitAfterwards, 4)).rejects.toBeInstanceOf(StaleTokenError);
  });

  it("creates a table again whose savepoint was rolled back", async () => {
    const table = nameTable();
    const guard = new SqlFencingGuard({ name: "a", table });
    const pool = openIn("a");
    await pool.query("BEGIN; SAVEPOINT before");
    for (const token of [5, 6]) await guard.check(pool, token);
    await pool.query("ROLLBACK TO before; COMMIT");
    await check(guard, pool, 1);
    expect(await ask(`SELECT token FROM a.${table}`)).toEqual([{ token: "1" }]);
  });

  it("creates a table again whose transaction a crash has undone, although its ID is reused", async () => {
    const table = nameTable();
    const guard = new SqlFencingGuard({ name: "a", table });
    const pool = openIn("a");
    await pool.query("BEGIN");
    await guard.check(pool, 5);
    await crashServer(server.port);
    await ask("SELECT txid_current()");
    await check(guard, openIn("a"), 1);
    expect(await ask(`SELECT token FROM a.${table}`)).toEqual([{ token: "1" }]);
  });

  it("follows each transaction to the table of its tenant", async () => {
    const table = nameTable();
    watchWarnings();
    await check(new SqlFencingGuard({ name: "a", table: `a.${table}` }), openIn("a"), 1);
    await check(new SqlFencingGuard({ name: "a", table: `b.${table}` }), openIn("b"), 9);
    const guard = new SqlFencingGuard({ name: "a", table });
    await check(guard, openIn("a"), 5);
    await expect(check(guard, openIn("b"), 5)).rejects.toBeInstanceOf(StaleTokenError);
  });

  it("has a table in each database that it is used with", async () => {
    await ask("CREATE DATABASE other");
    const guard = new SqlFencingGuard({ name: "a", table: nameTable() });
    const pools = [openIn("a"), openIn("public", "other")];
    for (const pool of pools) await check(guard, pool, 5);
    for (const pool of pools) await expect(check(guard, pool, 4)).rejects.toBeInstanceOf(StaleTokenError);
  });
});
