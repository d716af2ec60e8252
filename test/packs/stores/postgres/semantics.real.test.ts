// One case for each kind of PostgreSQL's own isolation specs, and for each thing that the library replaces.
import { describe, expect, it } from "vitest";
import { runWithDatabase } from "./database.ts";

const ROW1 = "UPDATE t SET v = v + 1 WHERE id = 1";
const ROW2 = "UPDATE t SET v = v + 1 WHERE id = 2";
const skew = (level: string) => [
  `ab: BEGIN ISOLATION LEVEL ${level}; DO 'BEGIN PERFORM sum(v) FROM t; END'`,
  `a: ${ROW1}`,
  `b: ${ROW2}`,
  "a: COMMIT",
  "b: COMMIT",
];
/** `a` holds for two seconds what `b` asks for. */
const wait = (held: string, asked: string) => [`a: BEGIN; ${held}`, `b: ${asked}`, 1_900, "a: COMMIT"];

describe("PostgreSQL under the scheduler", () => {
  it.each<[string, (string | number)[], string[]]>([
    ["permits write skew under REPEATABLE READ", skew("REPEATABLE READ"), []],
    ["refuses write skew under SERIALIZABLE", skew("SERIALIZABLE"), ["b: 40001"]],
    ["reads a row again after its lock", wait(ROW1, `${ROW1} RETURNING v`), ["b: 3 after 2"]],
    [
      "refuses a concurrent update under REPEATABLE READ",
      wait(ROW1, `BEGIN ISOLATION LEVEL REPEATABLE READ; ${ROW1}`),
      ["b: 40001 after 2"],
    ],
    [
      "waits for a key of a unique index",
      wait("INSERT INTO t VALUES (9)", "INSERT INTO t VALUES (9)"),
      ["b: 23505 after 2"],
    ],
    [
      "waits in an upsert",
      wait(
        "INSERT INTO t VALUES (9, 1)",
        "INSERT INTO t VALUES (9) ON CONFLICT (id) DO UPDATE SET v = t.v + 1 RETURNING v",
      ),
      ["b: 2 after 2"],
    ],
    [
      "waits for a foreign key",
      ["a: CREATE TABLE c (t int REFERENCES t)", ...wait("DELETE FROM t", "INSERT INTO c VALUES (1)")],
      ["b: 23503 after 2"],
    ],
    ["waits for a table", wait("LOCK t", "SELECT count(*) FROM t"), ["b: 2 after 2"]],
    [
      "waits for an advisory lock",
      wait("DO 'BEGIN PERFORM pg_advisory_xact_lock(1); END'", "SELECT pg_advisory_lock(1)"),
      ["b: done after 2"],
    ],
    ["builds an index after older transactions", wait(ROW1, "CREATE INDEX CONCURRENTLY ON t (v)"), ["b: done after 2"]],
    [
      "skips locked rows, or refuses to wait",
      [`a: BEGIN; ${ROW1}`, "b: SELECT id FROM t FOR UPDATE SKIP LOCKED", "b: SELECT id FROM t FOR UPDATE NOWAIT"],
      ["b: 2", "b: 55P03"],
    ],
    [
      "detects a deadlock",
      [`a: BEGIN; ${ROW1}`, `b: BEGIN; ${ROW2}`, `a: ${ROW2}`, `b: ${ROW1}`, 1_000],
      ["a: 40P01 after 1", "b: done after 1"],
    ],
    ["ends a wait at lock_timeout", wait(ROW1, `SET lock_timeout = '1s'; ${ROW1}`), ["b: 55P03 after 1"]],
    [
      "ends a sleep at statement_timeout",
      ["a: SET statement_timeout = '30s'", "a: SELECT pg_sleep(90)", 30_000],
      ["a: 57014 after 30"],
    ],
    [
      "ends an idle transaction",
      [`a: SET idle_in_transaction_session_timeout = '5s'; BEGIN; ${ROW1}`, `b: ${ROW1}`, 5_000],
      ["a: closed 25P03", "b: done after 5"],
    ],
    [
      "notifies at the commit",
      ["b: LISTEN c", "a: BEGIN; NOTIFY c", "b: SELECT 1", "a: COMMIT"],
      ["b: 1", "b: notified c"],
    ],
    ["takes a request to cancel", ["a: SELECT pg_sleep(9)", 900, "a: !cancel"], ["a: 57014 after 1"]],
    ["rolls back when a client vanishes", [`a: BEGIN; ${ROW1}`, "a: !destroy", `b: ${ROW1} RETURNING v`], ["b: 2"]],
    [
      "has the node's time",
      [1_000, "a: SELECT to_char(now(), 'YYYY-MM-DD MI:SS'), clock_timestamp() = 'now'::timestamptz"],
      ["a: 2026-01-01 00:01,true"],
    ],
    [
      "carries a megabyte each way",
      [`a: SELECT length($1::text) <- ["${"x".repeat(1e6)}"]`, 900, "b: SELECT repeat('x', 1000000); SELECT 1", 900],
      [expect.stringMatching(/^a: 1000000/), expect.stringMatching(/^b: 1/)],
    ],
    ["knows more letters than ASCII", ["a: SELECT lower('ÄЖ'), inet_client_addr() << '10.0.0.0/8'"], ["a: äж,true"]],
  ])("%s", async (_, steps, expected) => {
    const { lines, result } = await runWithDatabase({ steps });
    expect([lines.toSorted(), result.outcome]).toEqual([expected, "holds"]);
  });

  it("wakes the waiters of one commit in an order of the seed", async () => {
    const steps = ["a: CREATE SEQUENCE s; BEGIN; LOCK t", "bcdef: SELECT nextval('s') FROM t LIMIT 1", "a: COMMIT"];
    const order = async (seed: string) => (await runWithDatabase({ steps, seed })).lines.toSorted().join();
    const orders = [await order("1"), await order("2"), await order("3"), await order("1")];
    expect(new Set(orders).size).toBe(3);
    expect(orders[3]).toBe(orders[0]);
  });

  it("lets single statements overlap while their commits wait for the disk", async () => {
    const insert = "ab: INSERT INTO t SELECT pg_backend_pid(), 7 WHERE NOT EXISTS (SELECT FROM t WHERE v = 7)";
    const steps = [insert, "a: SELECT count(*) FROM t WHERE v = 7"];
    expect((await runWithDatabase({ steps, scenario: { disk: { sync: "20ms" } } })).lines).toEqual(["a: 2"]);
  });

  it("repeats random values, ids, statistics and parallel plans for a seed, and only for it", async () => {
    const steps = [
      'a: CREATE EXTENSION "uuid-ossp"; CREATE EXTENSION pgcrypto; CREATE TABLE big AS SELECT g, random() r FROM generate_series(1, 9000) g',
      "a: SELECT random(), gen_random_uuid(), uuid_generate_v4(), uuid_generate_v1(), gen_salt('bf'), txid_current(), pg_current_wal_lsn()",
      "a: SET parallel_setup_cost = 0; SET min_parallel_table_scan_size = 0; EXPLAIN ANALYZE SELECT sum(r) FROM big",
      "a: VACUUM VERBOSE t",
      70_000,
      "a: SELECT last_autoanalyze IS NOT NULL FROM pg_stat_user_tables WHERE relname = 'big'",
    ];
    const first = await runWithDatabase({ steps });
    const other = await runWithDatabase({ steps, seed: "2" });
    const again = await runWithDatabase({ steps });
    expect(first.lines[1]).toContain("Workers Launched: 2");
    expect(first.lines[2]).toBe("a: true");
    expect(again.result.digest).toBe(first.result.digest);
    const values = ({ lines }: typeof first) => lines[0]!.split(",").slice(0, 5);
    expect(values(other).filter((value) => values(first).includes(value))).toEqual([]);
  });
});
