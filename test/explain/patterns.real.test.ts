import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

import { explainFailure, listLines } from "./screen.ts";

const FILE = join(import.meta.dirname, "fixtures/shop.cjs");
const SOURCE = readFileSync(FILE, "utf8").split("\n");
const INIT = `CREATE TABLE accounts (id int PRIMARY KEY, team text DEFAULT 'red', balance int DEFAULT 100, is_open boolean DEFAULT true, seen_at timestamp);
  INSERT INTO accounts (id) VALUES (1), (2); CREATE TABLE users (name text PRIMARY KEY); CREATE TABLE mails (id int, is_sent boolean DEFAULT false)`;
const check = (sql: string, equals: unknown) => ({ finally: [{ sql, node: "db", equals }] });
const BALANCE = (equals: number) => check("SELECT balance FROM accounts WHERE id = 1", equals);
const UNSENT = check("SELECT id FROM mails WHERE NOT is_sent", []);

/** Sends the paths 100 ms apart, each from a client of its own. */
function explain(paths: string, rest: object = {}, env = {}) {
  const workload = paths.split(" ").map((path, i) => ({
    kind: "http",
    target: "http://api",
    prefix: "xyz"[i],
    from: `${100 * (i + 1)}ms`,
    rounds: 1,
    steps: [{ request: `POST /${path}`, timeout: "3s", ...(!("faults" in rest) && { expect: 200 }) }],
  }));
  const nodes = [
    { name: "db", program: "postgres", config: { init: INIT } },
    { name: "cache", program: "redis" },
    { name: "api", run: FILE, after: ["db", "cache"], env },
  ];
  return explainFailure({ name: "shop", nodes, workload, ...rest });
}

const killAt = (call: string) => ({ faults: [{ kind: "kill", at: { before: `api -> db ${call}` }, for: "1ms" }] });

it.each([
  [
    "deposit/1 deposit/1",
    "lost-update",
    "Lost update in POST /deposit/*: balance in accounts is 110 instead of 120",
    2,
    BALANCE(120),
  ],
  [
    "leave/1 leave/2",
    "write-skew",
    'finds team "red" in accounts',
    2,
    check("SELECT team FROM accounts GROUP BY team HAVING NOT bool_or(is_open)", []),
  ],
  ["register/ann register/ann", "check-then-insert", "failed as a duplicate", 2, {}],
  [
    "count/1 count/2",
    "stale-snapshot",
    "came from the old snapshot and missed it",
    2,
    check("SELECT max(id) FROM mails", 1),
  ],
  ["move/1/2 move/2/1", "deadlock", /id = 1.* and then waited.*id = 2[^]*id = 2.* and then waited.*id = 1/, 2, {}],
  ["announce/7", "read-before-commit", "before the commit, and found no row", 2, UNSENT],
  ["outside/1", "split-transaction", "That change was kept", 1, BALANCE(100)],
  ["selfish/1", "split-transaction", "a lock that its own transaction held", 1, {}],
  ["forget/1", "open-transaction", "never ended it", 1, BALANCE(0)],
  ["pay/1", "half-done", "never happened", 1, { ...killAt("INSERT*"), ...check("SELECT count(*) FROM mails", 1) }],
  ["stall", undefined, "had been waiting at", 1, {}],
  ["crash", undefined, "threw the error", 1, {}],
  ["visit/1 visit/2", undefined, "finds id 2 in mails", 1, UNSENT],
])("explains %s as %s", async (paths, pattern, text, count, rest) => {
  const { screen, columns, ...explanation } = await explain(paths, rest);
  const route = paths.split(/[/ ]/, 1).join("");
  expect([explanation.pattern, columns.length]).toEqual([pattern, count]);
  expect(screen).toMatch(text);
  expect(explanation.remedy !== undefined).toBe(pattern !== undefined);
  const marked = SOURCE.flatMap((line, i) => (line.endsWith(`// ${route}`) ? i + 1 : []));
  expect(listLines(screen, "shop.cjs")).toEqual(expect.arrayContaining(marked));
});

it.each([
  ["leak/a leak/b leak/c", "had ended without releasing the connection"],
  ["nest nest", "waits for a second connection itself, idle in a transaction"],
])("names the lines that exhausted the pool in %s", async (paths, text) => {
  const { pattern, screen } = await explain(paths, {}, { POOL: "2" });
  expect(pattern).toBe("exhausted-pool");
  expect(screen).toContain(text);
  const marked = SOURCE.flatMap((line, i) => (line.endsWith(`// ${paths.slice(0, 4)}`) ? i + 1 : []));
  expect(listLines(screen, "shop.cjs")).toEqual(expect.arrayContaining(marked));
});

it("advises no unique constraint against a limit", async () => {
  const { pattern, remedy } = await explain("join/3 join/4", check("SELECT count(*) FROM accounts", 3));
  expect(pattern).toBe("check-then-insert");
  expect(remedy).toMatch(/^Lock the rows of the check/);
});

it("does not advise the lock that the code already takes", async () => {
  const { pattern, remedy } = await explain("topup/1 topup/1", BALANCE(120));
  expect(pattern).toBe("lost-update");
  expect(remedy).toBeUndefined();
});

it("names the read on which a relative update depends, and not a read of its own column", async () => {
  const { lede } = await explain("issue redeem/1 redeem/1", BALANCE(110));
  const check = SOURCE.findIndex((line) => line.endsWith("// redeem")) + 1;
  expect(lede[0]).toContain(`shop.cjs:${check}`);
});

it("blames the transaction that another request left open", async () => {
  const { pattern, columns } = await explain("forget/1 pay/2", check("SELECT count(*) FROM mails", 1), { POOL: "1" });
  expect([pattern, ...columns.map(({ name }) => name)]).toEqual(["open-transaction", "POST /forget/1", "POST /pay/2"]);
});

it("gives each of two faults at one call its own sentence, and calls no new request a retry", async () => {
  const at = { before: "api -> db UPDATE*" };
  const faults = [
    { kind: "pause", at, for: "4s" },
    { kind: "pause", node: "callee", at, for: "50ms" },
  ];
  const { screen } = await explain("pay/1", { faults, checks: [{ never: { request: "failed" } }] });
  expect(screen).toMatch(/Not needed for the failure: db is paused\.[^]*api is paused +for 4 s/);
  expect(screen).not.toContain("retry");
});

it("keeps the stack that a driver gives to an error of the connection", async () => {
  const { result } = await explain("crash", { faults: [{ kind: "kill", node: "db", at: "50ms", for: "2s" }] });
  expect(result.errors?.[0]?.stack.join()).toMatch(/later \(.*shop\.cjs:\d+/);
});
