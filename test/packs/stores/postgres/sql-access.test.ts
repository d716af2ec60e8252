import { expect, it } from "vitest";
import { Statement } from "../../../../src/packs/stores/postgres/protocol/statement.ts";

function describeAccesses(sql: string, ...values: string[]): string[] {
  return new Statement(sql, values).accesses.map(({ mode, name, where, sets, isLoose, isLocking }) =>
    [
      mode,
      name,
      ...Object.entries(where ?? {}).map(([column, own]) => `${column}=${own.join("|")}`),
      ...Object.entries(sets ?? {}).map(([column, value]) => `${column}:=${value ?? "?"}`),
      ...(isLoose ? ["loose"] : []),
      ...(isLocking ? ["locking"] : []),
    ].join(" "),
  );
}

it.each([
  ['select * from "public"."a" where "a"."id" = $1 for update', ["read a id=7 locking"]],
  ["SELECT 1 FROM a WHERE id IN (1, 2) AND name = 'x WHERE b = 3'", ["read a id=1|2 name=x WHERE b = 3"]],
  ["SELECT 1 FROM a WHERE id = ANY('{1,2}') AND (n = 1 OR m = 2) AND NOT (k = 3)", ["read a id=1|2"]],
  ["SELECT 1 FROM a WHERE id = 1 OR n = 2", ["read a id=1 n=2 loose"]],
  ["SELECT 1 FROM a WHERE id NOT IN (1) AND n <> 2 AND m >= 3", ["read a loose"]],
  ["SELECT count(*) FROM a", ["read a"]],
  [
    "SELECT p.id FROM payment p JOIN orders o ON o.id = p.order_id WHERE o.id = $1",
    ["read payment order_id=7", "read orders id=7"],
  ],
  ["SELECT * FROM (SELECT * FROM a WHERE id = 1) AS b", ["read a id=1"]],
  [
    "UPDATE a SET n = n - 1, s = 'x, y', f = true WHERE id = $1::int RETURNING n",
    ["update a id=7 n:=? s:=x, y f:=true"],
  ],
  ["INSERT INTO a (id, t) VALUES (1, now()), (2, DEFAULT) ON CONFLICT DO NOTHING", ["insert a id=1|2"]],
  ["INSERT INTO a (id, n) VALUES ($1, 5) ON CONFLICT (id) DO UPDATE SET n = excluded.n", ["update a id=7 n:=5"]],
  ["INSERT INTO a (id) SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM a WHERE id = 1)", ["insert a", "read a id=1"]],
  [
    "WITH c AS (DELETE FROM a WHERE id = 1 RETURNING id) INSERT INTO b (id) SELECT id FROM c",
    ["insert b", "delete a id=1"],
  ],
  ["SELECT 1 FROM a WHERE constructor = 1 AND (((", ["read a constructor=1", "unknown *"]],
  ["BEGIN", []],
])("reads the rows of %s", (sql, wanted) => {
  expect(describeAccesses(sql, "7")).toEqual(wanted);
});

it("shortens a statement to its table and its conditions", () => {
  const sql = 'SELECT "L"."id" AS "L_id", "L"."address" AS "L_address" FROM "links" "L" WHERE "L"."address" = $1';
  expect(new Statement(sql, ["k2"]).brief).toBe("SELECT … FROM links WHERE address = 'k2'");
});

it("gives each statement of one text the rows of its own parameters", () => {
  const sql = "SELECT n FROM stock WHERE id = $1";

  const described = ["7", "7", "8", "7"].flatMap((id) => describeAccesses(sql, id));

  expect(described).toEqual(["read stock id=7", "read stock id=7", "read stock id=8", "read stock id=7"]);
});

it.each([
  ["SELECT n FROM shelf WHERE id = $1", true],
  ["WITH gone AS (DELETE FROM shelf WHERE id = $1 RETURNING n) SELECT n FROM gone", false],
  ["SELECT restock($1)", false],
])("knows whether %s only reads, also when it comes again with other parameters", (sql, isRead) => {
  const answers = ["7", "8"].map((id) => new Statement(sql, [id]).isRead);

  expect(answers).toEqual([isRead, isRead]);
});
