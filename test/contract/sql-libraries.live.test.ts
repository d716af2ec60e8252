// The adapters of the manual, with the real libraries on a real server.
import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import {
  PostgresLock,
  SqlEpochBook,
  SqlFencingGuard,
  StaleTokenError,
  type SqlClient,
} from "../../src/components/lock/index.ts";
import { startServer } from "../differential/postgres-server.ts";
import { run } from "../e2e/npm.ts";
import { reservePort } from "../ports.mjs";
import {
  acquireAfterSwitchOver,
  AHEAD,
  FROM_AHEAD,
  granted,
  nameTable,
  openLink,
  openPg,
  refused,
} from "./postgres-pools.ts";
import { ADAPTERS, LIBRARY_NAMES, loadLibraries, type Libraries, type Library } from "./sql-libraries.ts";

const project = mkdtempSync(join(tmpdir(), "faultline-sql-libraries-"));
let server: Awaited<ReturnType<typeof startServer>>;
let libraries: Libraries;
beforeAll(async () => {
  server = await startServer({}, false);
  libraries = await loadLibraries(project);
}, 600_000);
afterAll(async () => {
  rmSync(project, { recursive: true });
  await server.stop();
});

function open(
  name: (typeof LIBRARY_NAMES)[number],
  { port = server.port, user = "postgres", timeoutMs = 30_000 } = {},
): Library {
  const library = libraries[name](`postgres://${user}@127.0.0.1:${port}/postgres`, timeoutMs);
  onTestFinished(() => library.close());
  return library;
}

describe.each(LIBRARY_NAMES)("with %s", (name) => {
  it.each([false, true])("a guard refuses a stale token in a transaction; concurrent: %s", async (concurrent) => {
    const library = open(name);
    const guard = new SqlFencingGuard({ name, table: nameTable(), concurrent });
    const check = (token: bigint) => library.transact((client) => guard.check(client, token, "$1 ? $$ :key"));
    const large = 9_007_199_254_740_993n;
    for (const token of [5n, large, large]) await check(token);
    await expect(check(large - 1n)).rejects.toBeInstanceOf(StaleTokenError);
    await expect(check(5n)).rejects.toMatchObject({ facts: { highest: String(large) } });
    await expect(guard.check(library.pool, large)).rejects.toMatchObject({ code: "FENCING_TRANSACTION" });
  });

  it("a book numbers its servers", async () => {
    const { epochOf } = new SqlEpochBook({ client: open(name).pool, table: nameTable() });
    expect([await epochOf("a"), await epochOf("b"), await epochOf("a")]).toEqual([1, 2, 1]);
  });

  it("a lock is granted, extended, passed on and released", async () => {
    const admin = openPg({ port: server.port });
    const table = nameTable();
    const lock = new PostgresLock({ pool: open(name).pool, table, timeoutMs: 20_000 });
    const key = "$1 ? $$ :key \0";
    const first = granted(await lock.acquire(key, { holder: "a", above: 2n ** 60n }));
    expect(await lock.acquire(key)).toEqual({ outcome: "busy" });
    expect(await lock.findHolder(key)).toEqual({ holder: "a", fencing: 2n ** 60n + 1n });
    const readRows = async () => (await admin.query<object>(`SELECT expires_at::text FROM ${table}`)).rows;
    const before = await readRows();
    expect(await first.extend()).toBe(true);
    expect(await readRows()).not.toEqual(before);
    const second = granted(await lock.takeOver(key, first.offer() as string));
    expect(second.fencing).toBe(first.fencing + 1n);
    expect(await second.release()).toBe("released");
    expect(await lock.findHolder(key)).toBeUndefined();
  });

  it("a lock tells a missing server from a missing permission", async () => {
    const user = name.toLowerCase();
    await openPg({ port: server.port }).query(`CREATE ROLE ${user} LOGIN`);
    const ask = async (library: Library) =>
      refused(await new PostgresLock({ pool: library.pool, timeoutMs: 20_000 }).acquire("job")).message;
    expect(await ask(open(name, { port: await reservePort() }))).toMatch(/^POSTGRES_UNAVAILABLE/);
    expect(await ask(open(name, { user }))).toMatch(
      /^POSTGRES_ERROR: .* failed: permission denied for schema public\. Run/,
    );
  });

  it("a lock outlives a dead connection, with the time limit of the manual", async () => {
    const link = await openLink(server.port);
    const lock = new PostgresLock({ pool: open(name, { port: link.port, timeoutMs: 500 }).pool, table: nameTable() });
    await granted(await lock.acquire("job", { ...FROM_AHEAD, waitMs: 20_000 })).release();
    link.breakNow("half open");
    expect(granted(await lock.acquire("job", { waitMs: 20_000 })).fencing).toBe(AHEAD + 2n);
  });

  it("a lock leaves a connection that may not write, with the setting of the manual", async () => {
    expect(granted(await acquireAfterSwitchOver(server.port, (user) => open(name, { user }).pool)).fencing).toBe(
      AHEAD + 1n,
    );
  });

  it("the library's own object is refused", () => {
    expect(() => new PostgresLock({ pool: open(name).db as SqlClient })).toThrow("has adapters for");
  });
});

it("writes in the manual's example only with a current token", async () => {
  const admin = openPg({ port: server.port });
  await admin.query("CREATE TABLE payouts (token bigint)");
  const { db } = open("Drizzle");
  const guard = new SqlFencingGuard({ name: "payouts" });
  await libraries.pay(db, guard, 5n);
  await expect(libraries.pay(db, guard, 4n)).rejects.toBeInstanceOf(StaleTokenError);
  expect((await admin.query("SELECT * FROM payouts")).rows).toEqual([{ token: "5" }]);
});

it("takes the raw() of Knex without an adapter for its parameters", async () => {
  const guard = new SqlFencingGuard({ name: "raw", table: nameTable() });
  const knex = open("Knex");
  const check = (token: number) =>
    knex.transact((_, trx) => guard.check((text, values) => (trx as Knex).raw(text, values), token));
  await check(5);
  await expect(check(4)).rejects.toBeInstanceOf(StaleTokenError);
});

it("does not ask the read replica of Sequelize", async () => {
  const at = (port: number) => ({ host: "127.0.0.1", port, username: "postgres" });
  const replication = { write: at(server.port), read: [at(await reservePort())] };
  const db = libraries.createSequelize({ dialect: "postgres", database: "postgres", logging: false, replication });
  onTestFinished(() => db.close());
  const lock = new PostgresLock({ pool: libraries.fromSequelize(db), table: nameTable(), timeoutMs: 20_000 });
  expect(granted(await lock.acquire("job", FROM_AHEAD)).fencing).toBe(AHEAD + 1n);
});

it("has models with which Prisma reads the three tables", async () => {
  await openPg({ port: server.port }).query("CREATE DATABASE models");
  const library = libraries.Prisma(`postgres://postgres@127.0.0.1:${server.port}/models`, 30_000);
  onTestFinished(() => library.close());
  granted(await new PostgresLock({ pool: library.pool, timeoutMs: 20_000 }).acquire("job"));
  await library.transact((client) => new SqlFencingGuard({ name: "a" }).check(client, 1));
  await new SqlEpochBook({ client: library.pool }).epochOf("a");
  const models = library.db as Record<string, { findMany(): Promise<unknown[]> }>;
  for (const name of ["locks", "tokens", "epochs"])
    expect(await models[`faultline_${name}`]?.findMany()).toHaveLength(1);
});

it("refuses the pair of rows and metadata that Sequelize gives by default", async () => {
  const guard = new SqlFencingGuard({ name: "pair", table: nameTable() });
  const sequelize = open("Sequelize");
  await sequelize.transact((client) => guard.check(client, 5));
  const checking = sequelize.transact((_, transaction) =>
    guard.check((text, bind) => (sequelize.db as Sequelize).query(text, { bind, transaction }), 4),
  );
  await expect(checking).rejects.toThrow(/^OPTION_INVALID: .*\[rows, metadata\]/);
});

it("has adapters that compile with the types of the libraries", () => {
  cpSync(ADAPTERS, project, { recursive: true });
  const uses = `import { drizzle } from "drizzle-orm/node-postgres";
    import type { Knex } from "knex";
    import type { Kysely } from "kysely";
    import type { Sequelize } from "sequelize";
    import type { PrismaClient } from "./prisma-client/index.js";
    import { fromDrizzle } from "./drizzle.js";
    import { fromKnex } from "./knex.js";
    import { fromKysely } from "./kysely.js";
    import { fromPrisma } from "./prisma.js";
    import { fromSequelize } from "./sequelize.js";
    const db = drizzle("", { schema: {} });
    export const use = (prisma: PrismaClient, knex: Knex, kysely: Kysely<{ a: { b: string } }>, sequelize: Sequelize) => [
      [fromDrizzle(db), db.transaction(async (tx) => fromDrizzle(tx))],
      [fromPrisma(prisma), prisma.$transaction(async (tx) => fromPrisma(tx))],
      [fromKnex(knex), knex.transaction(async (tx) => fromKnex(tx))],
      [fromKysely(kysely), kysely.transaction().execute(async (tx) => fromKysely(tx))],
      [fromSequelize(sequelize), sequelize.transaction(async (tx) => fromSequelize(sequelize, tx))],
    ];`;
  writeFileSync(join(project, "uses.ts"), uses);
  const config = {
    extends: resolve("tsconfig.json"),
    compilerOptions: {
      typeRoots: [resolve("node_modules/@types")],
      paths: { "faultline/components/lock": [resolve("src/components/lock/index.ts")] },
    },
    include: ["uses.ts", ...readdirSync(ADAPTERS)],
  };
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify(config));
  const compiled = run(project, [process.execPath, resolve("node_modules/typescript7/bin/tsc")]);
  expect(compiled).toEqual({ code: 0, text: "" });
});

interface Knex {
  raw(text: string, values: string[]): Promise<unknown[]>;
}

interface Sequelize {
  query(text: string, options: object): Promise<unknown[]>;
}
