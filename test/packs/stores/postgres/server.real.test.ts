import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { decodeRecord } from "../../../../src/trace/decoder.ts";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { testFolder } from "../../../e2e/run-cli.ts";
import { createScenario, runWithDatabase, TABLE } from "./database.ts";

const folder = testFolder();
const ROW1 = "UPDATE t SET v = v + 1 WHERE id = 1";

describe("connection strings", () => {
  const config = { user: "shop", password: "it's", database: "orders", port: 6432 };
  it.each([
    ["shop:it's@db:6432/orders?sslmode=require", "a: shop,orders,2", undefined],
    ["shop:it's@db:6432/orders?sslmode=require&sslnegotiation=direct", "a: shop,orders,2", undefined],
    ["shop:wrong@db:6432/orders", "a: refused 28P01", "config.user and config.password of db"],
    ["shop:it's@db:6432/shop", "a: refused 3D000", "config.database of db"],
  ])("%s", async (url, line, note) => {
    const steps = ["a: SELECT user, current_database(), count(*) FROM t"];
    const { lines, result, calls } = await runWithDatabase({ steps, config, url: `postgres://${url}` });
    expect(lines[0]).toBe(line);
    expect(result.notes).toEqual(note && [expect.stringContaining(note)]);
    expect(calls[0]).toMatchObject({ request: { isHandshake: true }, answered: { outcome: note ? "failed" : "ok" } });
  });
});

describe("config.init", () => {
  it("runs folders, dumps and text in order, as psql would", async () => {
    mkdirSync(join(folder.path, "sql/V10_last"), { recursive: true });
    folder.write(
      "sql/V2_first.sql",
      "\uFEFF\\restrict x\r\nCREATE TABLE t (s text);\r\nCOPY t FROM stdin;\r\na;ä\r\n\\.\r\nCREATE INDEX CONCURRENTLY ON t (s)",
    );
    folder.write("sql/V2_first.down.sql", "DROP TABLE t");
    writeFileSync(
      join(folder.path, "sql/V10_last/migration.sql.gz"),
      gzipSync("SELECT pg_sleep(5); INSERT INTO t VALUES ($$b;$$)"),
    );
    const init = [join(folder.path, "sql"), "CREATE DATABASE other;\n\\c other\nCREATE TABLE u AS SELECT 7"];
    const finals = [
      { sql: "SELECT s FROM t", equals: ["a;ä", "b;"] },
      { sql: "TABLE u", database: "other", equals: 7 },
    ];
    const { result } = await runWithDatabase({ config: { init, password: "x" }, scenario: { finally: finals } });
    expect(result.verdicts.find(({ checker }) => checker === "finally")).toMatchObject({ verdict: "holds", judged: 2 });
    expect(Object.keys(result.files!).filter((path) => path.includes("sql/V"))).toHaveLength(2);
  });

  it.each([
    [
      { init: "SELECT 1;\n\nSELECT\n  nothing" },
      /^config\.init:4:1 POSTGRES_INIT: column "nothing" does not exist \(SQLSTATE 42703\)/,
    ],
    [{ init: "SELECT 1;\n\\i other.sql" }, /:2:1 .* \\i other\.sql is not supported/],
    [{ init: "\\connect host=elsewhere" }, /\\connect host=elsewhere is not supported/],
    [
      { init: "CREATE DATABASE a TEMPLATE template0 LOCALE 'xx_XX.utf8'" },
      /locale xx_XX\.utf8 is not installed.*C\.UTF-8/,
    ],
    [{ init: "-- Dumped by pg_dump version 99.1\nSET future = 0" }, /comes from PostgreSQL 99.*config\.bin/],
    [{ init: "CREATE EXTENSION nothing" }, /Install that extension/],
    [{ init: "DROP TABLE nothing" }, /SQLSTATE 42P01/],
    [{ init: "-- PostgreSQL database dump\nCREATE ROLE a; CREATE ROLE a;" }, /SQLSTATE 42710/],
    [{ init: "SELECT pg_sleep(7200)", settings: { autovacuum: false } }, /did not finish/],
    [{ settings: { work_mem: "much" } }, /did not start:\n.*invalid value for parameter "work_mem"/],
  ])("refuses %j", async (config, message) => {
    await expect(runWithDatabase({ config })).rejects.toThrow(message);
  });

  it("follows psql's commands, and skips the limit that newer dumps switch off", async () => {
    const init = String.raw`SET transaction_timeout = 0; CREATE ROLE "a b" LOGIN SUPERUSER;
      \c - 'a b'
      \encoding SQL_ASCII
      CREATE TABLE t AS SELECT user, current_setting('client_encoding')`;
    expect((await runWithDatabase({ config: { init }, steps: ["a: TABLE t"] })).lines).toEqual(["a: a b,SQL_ASCII"]);
  });

  it("reads a file whose lines all end in carriage returns", async () => {
    folder.write("old.sql", "\\restrict x\rCREATE TABLE t AS SELECT 7;\r");
    const config = { init: join(folder.path, "old.sql") };
    expect((await runWithDatabase({ config, steps: ["a: TABLE t"] })).lines).toEqual(["a: 7"]);
  });

  it("runs just before the scenario's date", async () => {
    const config = { init: "CREATE TABLE t AS SELECT now() AS at" };
    const steps = ["a: SELECT to_char(at, 'YYYY'), now() - at BETWEEN '0s' AND '2s' FROM t"];
    expect((await runWithDatabase({ steps, config, scenario: { date: "2031-05-05" } })).lines).toEqual([
      "a: 2031,true",
    ]);
  });

  it("gives each run the same rows, whatever the run before did", async () => {
    await runWithDatabase({
      steps: ["a: DROP TABLE t", "a: CREATE DATABASE x", "a: ALTER SYSTEM SET work_mem = '1MB'", "a: CHECKPOINT"],
    });
    const steps = ["a: SELECT sum(v), (SELECT count(*) FROM pg_database), current_setting('work_mem') FROM t"];
    expect((await runWithDatabase({ steps })).lines).toEqual(["a: 2,3,4MB"]);
  });
});

describe("settings", () => {
  it("are named if they can have no effect, wherever they are given", async () => {
    const { result } = await runWithDatabase({
      config: {
        settings: { log_statement: "all", work_mem: "1MB" },
        init: "CREATE TABLE t (log_duration int, event_source text); ALTER SYSTEM SET wal_sync_method = fsync; ALTER SYSTEM SET jit = off; ALTER ROLE postgres SET jit_above_cost TO 1",
      },
      url: "postgres://postgres@db/postgres?options=-c%20track_io_timing%3Don",
      steps: ["ab: SET LOCAL log_duration = on", "a: UPDATE t SET event_source = 'a'", "a: SET lock_timeout = 1"],
    });
    expect(result.notes?.map((note) => /^The setting (\w+) has no effect on db, because \w/.exec(note)?.[1])).toEqual([
      "log_statement",
      "wal_sync_method",
      "jit_above_cost",
      "track_io_timing",
      "log_duration",
    ]);
  });

  it("of keepalive free the lock of a client that lost its power", async () => {
    const settings = { tcp_keepalives_idle: 5, tcp_keepalives_interval: 1, tcp_keepalives_count: 3 };
    const { nodes } = createScenario({ config: { settings }, steps: ["a: BEGIN; LOCK t", 900_000] });
    const [, next] = createScenario({ steps: [1_000, "b: SELECT count(*) FROM t", 9_000] }).nodes;
    const faults = [{ kind: "crash", node: "app", at: "1s" }];
    const scenario = { nodes: [...nodes, { ...next, name: "next" }], faults, duration: "10s" };
    const { lines, story } = await runWithDatabase({ scenario });
    expect(lines).toEqual(["b: 2 after 7"]);
    expect(story).toContain("db ends a session of app, whose connection timed out.");
  });
});

describe("sql in finally", () => {
  it.each([
    [{ sql: "SELECT count(*) FROM t", equals: 3 }, "it returned 2; expected 3"],
    [{ sql: "SELECT * FROM u" }, 'it failed: relation "u" does not exist (SQLSTATE 42P01)'],
  ])("quotes the answer to %j", async (entry, message) => {
    const { result } = await runWithDatabase({ scenario: { finally: [entry] } });
    expect(result.exitCode).toBe(1);
    expect(result.verdicts.find(({ checker }) => checker === "finally")?.violation?.message).toContain(message);
  });

  it.each([
    ["9007199254740993", "holds"],
    ["9007199254740992", "violated"],
  ])("compares all digits of %s", async (digits, verdict) => {
    const equals = [{ $number: digits }, { id: { $number: digits } }];
    const sql = `SELECT 9007199254740993, '{"id": 9007199254740993}'::jsonb`;
    const { result } = await runWithDatabase({ scenario: { finally: [{ sql, equals }] } });
    expect(result.verdicts.find(({ checker }) => checker === "finally")).toMatchObject({ verdict });
  });

  it.each([
    ["VALUES ('2', 'true', '1.5'), ('1', 'true', '1.5')", "holds"],
    ["VALUES (1, true, 1.5), (1, true, 1.5)", "violated"],
  ])("gives its rows to sameAs: %s", async (sql, verdict) => {
    const first = { name: "all", sql: "SELECT id, v = 1, 1.50 FROM t" };
    const { result } = await runWithDatabase({ scenario: { finally: [first, { sql, sameAs: "all" }] } });
    expect(result.verdicts.find(({ checker }) => checker === "finally")).toMatchObject({ verdict });
  });

  it("fails when a forgotten transaction holds its lock", async () => {
    const { result } = await runWithDatabase({
      steps: ["a: BEGIN; LOCK t", 900_000],
      scenario: { finally: [{ sql: "TABLE t" }] },
    });
    expect(result.verdicts.find(({ checker }) => checker === "finally")?.violation?.message).toContain(
      "no answer within 30 s",
    );
  });
});

describe("calls", () => {
  it("have parameters, rows, errors, transactions and the holder of a lock", async () => {
    const steps = [
      "a: BEGIN",
      'a: update "t" set v = $1 where id = $2 returning * <- [5, 1]',
      `b: ${ROW1}`,
      "a: SELECT 1 / 0",
      "a: COMMIT",
    ];
    const { calls, story, trace } = await runWithDatabase({ steps });
    const [, update, blocked, failed, commit] = calls.filter(({ request }) => request.isHandshake !== true);
    expect(update).toMatchObject({
      request: {
        operation: "UPDATE t SET v = $1 WHERE id = $2 RETURNING * [5, 1]",
        details: { parameters: ["5", "1"] },
      },
      answered: {
        details: { tag: "UPDATE 1", rowCount: 1, columns: ["id", "v"], rows: [["1", "5"]], transaction: "open" },
      },
    });
    expect([blocked?.waited?.lock, blocked?.waited?.holder, update?.commit]).toEqual(["row", update, commit]);
    expect(failed?.answered).toMatchObject({
      outcome: "rejected",
      details: { sqlstate: "22012", transaction: "failed" },
    });
    expect(commit?.answered).toMatchObject({ outcome: "rejected", text: "ROLLBACK" });
    expect(story).toEqual([
      `app waits in db for a row lock that another of its connections holds: ${ROW1}`,
      "db answers app with 22012 (division by zero): SELECT 1 / 0",
      "app exits.",
    ]);
    const onPage = [...trace].map((record) => decodeRecord(createCatalog().decoders, trace, record)?.text);
    expect(onPage).toEqual(
      expect.arrayContaining([update?.request.operation, "→ UPDATE 1: (1, 5)", "→ 22012 division by zero"]),
    );
  });

  it("follow prepared statements, pipelines, cursors and COPY through TLS", async () => {
    const { calls } = await runWithDatabase({ run: "pipeline.mjs" });
    const shown = calls.map(
      ({ request, answered }) =>
        `${request.isHandshake ? "~" : ""}${request.operation} → ${answered?.text.slice(0, 14)}`,
    );
    expect(shown).toMatchInlineSnapshot(`
      [
        "~CONNECT postgres@postgres → ok",
        "~PREPARE SELECT v FROM t WHERE id = $1 → ok",
        "SELECT v FROM t WHERE id = $1 [1] → SELECT 1: (1)",
        "SELECT v FROM t WHERE id = $1 [2] → SELECT 1: (1)",
        "BEGIN → BEGIN",
        "~PREPARE INSERT INTO t VALUES ($1) → ok",
        "INSERT INTO t VALUES ($1) [3] → INSERT 0 1",
        "INSERT INTO t VALUES ($1) [1] → 23505 duplicat",
        "ROLLBACK → ROLLBACK",
        "SELECT id FROM t ORDER BY id → rows: (1)",
        "SELECT id FROM t ORDER BY id → rows: (2)",
        "SELECT id FROM t ORDER BY id → SELECT 0",
        "COPY t (id) FROM stdin → COPY 1",
        "SELECT 1 → SELECT 1: (1)",
      ]
    `);
    expect(calls[3]?.answered?.details).toMatchObject({ columns: ["v"] });
  });

  it.each([
    ["COMMIT", "violated"],
    ["ROLLBACK", "holds"],
    ["ROLLBACK TO s; COMMIT", "holds"],
  ])("have an effect in a transaction that ends with %s: %s", async (end, outcome) => {
    const insert = (id: number) => `a: INSERT INTO t VALUES ($1, $2) <- [${id}, 7]`;
    const steps = ["a: BEGIN; SAVEPOINT s", insert(3), `a: ${end}`, insert(4)];
    const checks = [{ "at-most-once": { call: "db INSERT INTO t", by: "$2" } }];
    expect((await runWithDatabase({ steps, scenario: { checks } })).result.outcome).toBe(outcome);
  });

  it("start faults: a held UPDATE loses an update, and a lost answer is stored", async () => {
    const steps = [
      "a: UPDATE t SET v = $1 WHERE id = 1 <- [5]",
      "b: UPDATE t SET v = 6 WHERE id = 1",
      500,
      "b: INSERT INTO t VALUES (3, 9)",
      "a: SELECT v FROM t ORDER BY id",
    ];
    const faults = [
      { kind: "hold", at: { before: "app -> db UPDATE t*" }, for: "500ms" },
      { kind: "reset", at: { after: "app -> db INSERT INTO t" } },
    ];
    const { lines } = await runWithDatabase({ steps, scenario: { faults } });
    expect(lines.toSorted()).toEqual(["a: 5 1 9", "a: done after 1", "b: ECONNRESET", "b: closed ECONNRESET"]);
  });
});

describe("faults", () => {
  it("release the locks of a connection that is reset", async () => {
    const { result } = await runWithDatabase({
      steps: ["a: BEGIN", "a: UPDATE t SET v = 2", "a: SELECT 1"],
      scenario: {
        faults: [{ kind: "reset", at: { before: "db SELECT 1" } }],
        finally: [{ sql: "SELECT count(*) FROM pg_locks WHERE locktype = 'transactionid'", node: "db", equals: 0 }],
      },
    });
    expect(result.faults[0]?.touched).toBe(1);
    expect(result.verdicts.find(({ checker }) => checker === "finally")).toMatchObject({ verdict: "holds" });
  });

  const write = (fault: object, more: object = {}) =>
    runWithDatabase({
      run: "writer.mjs",
      scenario: { faults: [{ node: "db", at: "300ms", ...fault }], duration: "1200ms" },
      ...more,
    });

  it.each([
    [{ kind: "kill", for: "100ms" }, ["lost 0"]],
    [{ kind: "crash", for: "100ms" }, ["lost 0"]],
    [{ kind: "stop", for: "100ms" }, ["57P01", "lost 0"]],
    [{ kind: "postgres-terminate" }, ["57P01", "lost 0"]],
    [{ kind: "pause", for: "100ms" }, []],
    [{ kind: "wipe", for: "100ms" }, [expect.stringMatching(/^lost [1-9]\d/)]],
  ])("%j", async (fault, expected) => {
    const { lines, result } = await write(fault);
    expect([[...new Set(lines)], result.outcome]).toEqual([expected, "holds"]);
  });

  it("a kill loses rows without synchronous_commit", async () => {
    const { lines } = await write(
      { kind: "kill", for: "100ms" },
      { config: { settings: { synchronous_commit: "off" } } },
    );
    expect(lines).toEqual([expect.stringMatching(/^lost [1-9]/)]);
  });

  it("a failing disk ends the server, and its supervisor brings back every row", async () => {
    const { lines, result } = await write(
      { kind: "disk-fsync-fails", for: "150ms" },
      { db: { restart: "on-failure" } },
    );
    expect([lines, result.outcome]).toEqual([["58030", "lost 0"], "holds"]);
  });

  it.each([
    { kind: "disk-slow", syncBy: "100ms" },
    { kind: "postgres-slow", by: "200ms" },
  ])("%j delays statements", async (fault) => {
    const { calls } = await write({ ...fault, at: "0s" });
    expect(calls.length).toBeGreaterThan(4);
    expect(calls.length).toBeLessThan(30);
  });

  it("postgres-slow with a share spares the other statements", async () => {
    const slow = { kind: "postgres-slow", by: "200ms", at: "0s" };
    const all = await write(slow);
    const some = await write({ ...slow, share: "20%" });
    expect(some.calls.length).toBeGreaterThan(1.5 * all.calls.length);
  });

  it("postgres-terminate at a call ends that connection and its transaction", async () => {
    const steps = ["abc: BEGIN", `b: ${ROW1}`, "b: COMMIT", "ac: SELECT sum(v) FROM t"];
    const faults = [{ kind: "postgres-terminate", at: { before: "db COMMIT" } }];
    const { lines } = await runWithDatabase({ steps, scenario: { faults } });
    expect(lines.toSorted()).toEqual(["a: 2", "b: 57P01", "c: 2"]);
  });

  it("two servers have data of their own", async () => {
    const nodes = [{ name: "db", count: 2, program: "postgres", config: { init: TABLE } }];
    const finals = [
      { sql: "DELETE FROM t", node: "db1" },
      { sql: "SELECT count(*) FROM t", node: "db2", equals: 2 },
    ];
    expect((await runWithDatabase({ scenario: { nodes, finally: finals } })).result.outcome).toBe("holds");
  });
});

it("a statement that never ends leaves the run undecided, and the next run works", async () => {
  const endless = "DO $$ BEGIN LOOP END LOOP; END $$";
  const { result } = await runWithDatabase({
    steps: [`a: ${endless}`],
    scenario: { limits: { cpuPerEvent: "600ms" } },
  });
  expect([result.exitCode, result.error?.message]).toEqual([3, expect.stringContaining(endless)]);
  expect((await runWithDatabase({ steps: ["a: SELECT 1"] })).lines).toEqual(["a: 1"]);
});
