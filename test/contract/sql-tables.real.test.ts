// Which table the lock, the guard and the book of epochs use, in a database with several schemas.
import type pg from "pg";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  PostgresLock,
  SqlEpochBook,
  SqlFencingGuard,
  StaleTokenError,
} from "../../src/system/components/lock/index.ts";
import { startServer } from "../differential/postgres-server.ts";
import { askOnce, crashServer, granted, nameTable, openPg, refused, watchWarnings } from "./postgres-pools.ts";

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
  it.each(["a", '"$1 ?\\""X"'])("uses the table in %s, whatever its search_path is", async (schema) => {
    const table = nameTable();
    await createWriter(openIn(schema), table)();
    await createWriter(openIn("b"), table)();
    expect(await ask(`SELECT FROM ${schema}.${table}`)).toHaveLength(2);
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

describe("a guard", () => {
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
