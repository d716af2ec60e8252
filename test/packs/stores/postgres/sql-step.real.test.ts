import { expect, it } from "vitest";
import { runStack, server } from "../../http/stack.ts";

const run = (keys: string) =>
  runStack(
    `nodes:
  - { name: db, program: postgres, config: { database: shop, init: "CREATE TABLE t (id serial, name text UNIQUE)" } }
  - { name: api, run: ./api.cjs, after: db }
workload: [{ kind: http, target: "http://api:3000", clients: 1, rounds: 1, ${keys} }]`,
    { "api.cjs": server(`console.log(q.url, body); s.setHeader("set-cookie", "csrf=it%27s; Path=/").end();`) },
  );
const DATABASE = 'database: "postgres://db/shop"';

it("a step with sql uses kept values, and keeps those of its rows", async () => {
  const { lines, outcome } = await run(`${DATABASE}, setup: [{ sql: "INSERT INTO t (name) VALUES ('a')" }], steps: [
    { request: GET /, keep: { name: cookies.csrf } },
    { sql: "INSERT INTO t (name) VALUES ('{name}') RETURNING *", keep: { row: "json[0]" } },
    { request: POST /, json: "{row}" }]`);
  expect([outcome, ...lines]).toEqual(["holds", "/ ", `/ {"id":2,"name":"it's"}`]);
});

it.each([
  [false, []],
  [true, ["/ "]],
])("a refused statement leaves the run undecided, with keepGoing: %s", async (keepGoing, printed) => {
  const steps = `[{ sql: "INSERT INTO t (name) VALUES ('a'), ('a')" }, { request: GET / }]`;
  const { lines, outcome, findings } = await run(`${DATABASE}, keepGoing: ${keepGoing}, steps: ${steps}`);
  expect([outcome, lines]).toEqual(["inconclusive", printed]);
  expect(findings).toMatch(/"SQL INSERT INTO t" never succeeded: .*duplicate key/);
});

it.each([
  ["steps: [{ sql: SELECT 1 }]", /the address of a node with PostgreSQL/],
  ['database: "postgres://pg/shop", steps: [{ sql: SELECT 1 }]', /No node has the host name "pg"/],
  [`${DATABASE}, steps: [{ sql: SELECT 1, expect: 200 }]`, /only keep beside sql/],
  ["steps: [{ expect: 200 }]", /a method and a path/],
])("%s is refused", async (keys, message) => {
  await expect(run(keys)).rejects.toThrow(message);
});
