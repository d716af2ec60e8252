import { describe, expect, it } from "vitest";
import { judgeRoute, type Setting } from "../../../service/calls/needs.ts";
import { runStack } from "../../../service/calls/stack.ts";
import { runWithDatabase, TABLE } from "./database.ts";

const judge = (route: string, faults: string, { pool = {}, ...setting }: Setting & { pool?: object } = {}) =>
  judgeRoute(route, faults, {
    nodes: `{ name: db, program: postgres, config: { init: "${TABLE}" } }`,
    env: `POOL: '${JSON.stringify(pool)}'`,
    ...setting,
  });
const hold = (phase: string, call: string, length = "900ms"): string =>
  `{ kind: hold, at: { ${phase}: "db ${call}", nth: 5 }, for: ${length} }`;

describe("no fault explains a conflict", () => {
  it.each<[string, string, string, Setting?]>([
    ["23505", "next", hold("after", "SELECT max*")],
    ["23505", "next", "{ kind: pause, node: db, at: 2s, for: 600ms }"],
    ["23505", "cachedNext", `{ kind: kill, node: cache, at: 0s }, ${hold("after", "SELECT max*")}`],
    ["23505", "insert/{n}", '{ kind: reset, at: { after: "api GET /insert*", nth: 5 } }', { step: "retries: 1" }],
    ["40001", "serializable", hold("before", "UPDATE")],
  ])("%s of /%s after %s", async (code, route, faults, setting) => {
    expect(await judge(route, faults, setting)).toMatch(
      new RegExp(`^violated: .*got ${code} .*no fault explains a conflict`),
    );
  });
});

describe("a fault excuses", () => {
  it.each<[string, string, string, object]>([
    ["a full pool", "select", hold("after", "SELECT"), { max: 1, connectionTimeoutMillis: 200 }],
    ["a full pool behind a held request", "select", hold("before", "SELECT"), { max: 1, connectionTimeoutMillis: 200 }],
    ["a time limit of the driver", "update", hold("after", "UPDATE", "700ms"), { query_timeout: 500 }],
    ["a time limit for a lock", "update", hold("before", "COMMIT"), { lock_timeout: 200 }],
    ["a time limit for a statement", "update", hold("after", "UPDATE"), { statement_timeout: 200 }],
    [
      "a time limit for an idle transaction",
      "update",
      hold("after", "UPDATE"),
      { idle_in_transaction_session_timeout: 200 },
    ],
    ["a terminated connection", "update", '{ kind: postgres-terminate, at: { before: "db UPDATE", nth: 5 } }', {}],
    ["a reset in a shared connection", "update", '{ kind: reset, at: { after: "db UPDATE", nth: 5 } }', { max: 1 }],
    ["a restart of the database", "update", "{ kind: kill, node: db, at: 2s, for: 1s }", {}],
  ])("%s", async (_, route, faults, pool) => {
    expect(await judge(route, faults, { pool })).toMatch(/^holds/);
  });
});

describe("a fault that stalls the holder of a lock excuses those who wait behind its waiters", () => {
  const PAUSE = "{ kind: pause, at: { after: api1 -> db UPDATE *, nth: 2 }, for: 36s }";
  const send = (node: string, ids: string, from = "0s"): string =>
    `{ kind: http, prefix: to-${node}-, target: "http://${node}", clients: 1, rate: 1/s, from: ${from}, rounds: 9, steps: [{ request: POST /rows/${ids}, expect: 200 }] }`;

  it.each([
    [PAUSE, {}],
    [PAUSE, { max: 1, connectionTimeoutMillis: 2_000 }],
    ["{ kind: hold, at: { after: api1 -> pay GET *, nth: 2 }, for: 36s }", {}],
  ])("%s with the pool %o", async (fault, pool) => {
    const { result, verdict } = await runStack(`
nodes:
  - { name: db, program: postgres, config: { init: "${TABLE}" } }
  - { name: pay, program: http-stub, config: { routes: { GET /rates: {} } } }
  - { name: api, run: needs.cjs, count: 3, after: db, env: { POOL: '${JSON.stringify(pool)}' } }
workload: [${send("api1", "1-pay", "300ms")}, ${send("api2", "2-1")}, ${send("api3", "2", "600ms")}]
faults: [${fault}]`);
    expect(result.story.map(({ text }) => text).join()).toContain("to-api3-1 fails at");
    expect([verdict("clients-succeed"), verdict("requests-end")]).toEqual(["holds: ", "holds: "]);
  });
});

it("a call on another connection is not taken for the one that a fault holds", async () => {
  const holds = [3, 4, 5].map((nth) => `{ kind: hold, at: { before: db SELECT, nth: ${nth} }, for: 3s }`);
  const { result, verdict } = await runStack(`
network: { latency: 2ms }
nodes:
  - { name: db, program: postgres }
  - { name: api, run: needs.cjs, after: db, env: { POOL: '{ "max": 2, "query_timeout": 2000 }' } }
workload:
  - { kind: http, target: "http://api", clients: 2, rate: 1/s, until: 14s, collide: same-values, steps: [{ request: GET /keeps, expect: 200 }] }
faults: [${holds.join()}]`);
  expect([result.counts.operations - result.counts.ok >= 4, verdict("clients-succeed")]).toEqual([true, "holds: "]);
});

describe("at-most-once agrees with the table", () => {
  const PAY = "INSERT INTO pay VALUES (7)";
  const config = {
    init: `CREATE TABLE pay (id int); CREATE TABLE late (id int UNIQUE DEFERRABLE INITIALLY DEFERRED)`,
    settings: { max_prepared_transactions: 5 },
  };
  // Each case runs after one committed payment. `|` separates queries, and `b: ` names a second session.
  const CASES = [
    "BEGIN | PAY | PREPARE TRANSACTION 'g' | b: COMMIT PREPARED 'g'",
    "BEGIN | PAY | PREPARE TRANSACTION 'g' | b: ROLLBACK PREPARED 'g' | BEGIN | PREPARE TRANSACTION 'g' | COMMIT PREPARED 'g'",
    "BEGIN | PAY | PREPARE TRANSACTION 'g' | BEGIN | PREPARE TRANSACTION 'G' | COMMIT PREPARED 'G'",
    "BEGIN | SAVEPOINT s | PAY | SAVEPOINT s | RELEASE s | ROLLBACK TO s | COMMIT",
    'BEGIN | SAVEPOINT "S" | PAY | SAVEPOINT s | ROLLBACK WORK TO SAVEPOINT "S" | END',
    "BEGIN | SAVEPOINT s | PAY | SAVEPOINT S | ROLLBACK TO s | COMMIT",
    "BEGIN | SAVEPOINT s | PAY | SELECT 1/0 | SAVEPOINT s | ROLLBACK TO s | COMMIT",
    "BEGIN | PAY | SAVEPOINT s | SELECT 1/0; COMMIT | ROLLBACK TO s | COMMIT",
    "BEGIN | PAY | COMMIT AND CHAIN | ROLLBACK",
    "BEGIN | ROLLBACK AND CHAIN | PAY | ABORT",
    "BEGIN | COMMIT AND NO CHAIN | PAY | ROLLBACK",
    "BEGIN | PAY | INSERT INTO late VALUES (1), (1) | COMMIT",
    "BEGIN; PAY; COMMIT",
    "PAY; ROLLBACK",
    "PAY; BEGIN | ROLLBACK",
    "PAY; SELECT 1/0",
    "PAY; COMMIT; SELECT 1/0",
    "SELECT ';'; /* ; */ ; PAY;",
    "BEGIN | PAY | !destroy",
    // The statements of a pipeline form one transaction up to its Sync.
    "!pipeline PAY & SELECT 1",
    "!pipeline PAY & SELECT 1/0",
    "!pipeline SELECT 1/0 & PAY",
    "!pipeline PAY & INSERT INTO late VALUES (1), (1)",
    "!pipeline PAY & Sync & SELECT 1/0",
    "!pipeline SELECT 1/0 & Sync & PAY",
    "!pipeline PAY & COMMIT & SELECT 1/0",
    "!pipeline PAY & ROLLBACK",
    "!pipeline PAY & BEGIN | ROLLBACK",
    "!pipeline BEGIN & PAY & Sync & SELECT 1/0 & COMMIT | COMMIT",
  ];

  it.each(CASES)("%s", async (text) => {
    const queries = `PAY | ${text}`.replaceAll("PAY", PAY).split(" | ");
    const steps = [...queries.map((one) => (one.startsWith("b: ") ? one : `a: ${one}`)), "c: SELECT count(*) FROM pay"];
    const checks = [{ "at-most-once": { call: "db INSERT INTO pay" } }];
    const { result, lines } = await runWithDatabase({ steps, config, scenario: { checks } });
    expect(`c: ${{ holds: 1, violated: 2 }[result.outcome as string]}`).toBe(lines.at(-1));
  });

  it("is not decided after a procedure that failed after its commit", async () => {
    const init = "CREATE PROCEDURE pay() LANGUAGE plpgsql AS $$ BEGIN COMMIT; RAISE 'late'; END $$";
    const checks = [{ "at-most-once": { call: "db CALL pay*" } }];
    const { result } = await runWithDatabase({
      steps: ["a: CALL pay()", "a: CALL pay()"],
      config: { init },
      scenario: { checks },
    });
    expect(result.outcome).toBe("inconclusive");
  });
});
