import { describe, expect, it } from "vitest";
import { findChange, listCounterparts } from "../../../../src/packs/stores/sql/changes.ts";

const INSERT = "INSERT INTO t (id, n) VALUES ($1, $2)";
const BATCH = `${INSERT}, ($3, $4)`;

describe("the change of a statement", () => {
  it.each([
    [INSERT, { affected: 1 }, "changed"],
    [`${BATCH} ON CONFLICT DO NOTHING`, { affected: 2 }, "changed"],
    [`${BATCH} ON CONFLICT DO NOTHING`, { affected: 1 }, "unknown"],
    [`${INSERT} ON CONFLICT (id) DO UPDATE SET n = excluded.n`, { affected: 1 }, "unknown"],
    [`${INSERT} ON CONFLICT (id) DO UPDATE SET n = excluded.n + 1`, { affected: 1 }, "unknown"],
    [`${INSERT} ON CONFLICT (id) DO UPDATE SET n = t.n + 1`, { affected: 1 }, "changed"],
    [`${INSERT} ON CONFLICT (id) DO UPDATE SET n = $2 WHERE t.n <> $2`, { affected: 1 }, "changed"],
    [`WITH x AS (SELECT 1) ${INSERT} ON CONFLICT (id) DO UPDATE SET n = 1`, { affected: 1 }, "unknown"],
    [`${INSERT} ON DUPLICATE KEY UPDATE id = id`, { affected: 1, ofUnchangedRow: 1 }, "unknown"],
    [`${INSERT} ON DUPLICATE KEY UPDATE id = id`, { affected: 1, ofUnchangedRow: 0 }, "changed"],
    [`${INSERT} ON DUPLICATE KEY UPDATE n = VALUES(n)`, { affected: 2, ofUnchangedRow: 1 }, "changed"],
    [`${BATCH} ON DUPLICATE KEY UPDATE n = VALUES(n)`, { affected: 2, ofUnchangedRow: 1 }, "unknown"],
    [INSERT, { affected: 0 }, "unknown"],
    [`WITH x AS (${INSERT} ON CONFLICT DO NOTHING RETURNING id) SELECT count(*) FROM x`, { affected: 1 }, "unknown"],
    ["WITH x AS (UPDATE u SET n = 1 RETURNING id) INSERT INTO t SELECT id FROM x", { affected: 1 }, "changed"],
    ["WITH x AS (UPDATE u SET n = 1 RETURNING id) INSERT INTO t SELECT id FROM x", { affected: 0 }, "unknown"],
    [`WITH x AS (${INSERT}) DELETE FROM u`, { affected: 0 }, "changed"],
    ["WITH x AS (UPDATE t SET n = 1 WHERE n = 0) SELECT 1", { affected: 1 }, "unknown"],
    ["REPLACE INTO t VALUES (1, 2)", { affected: 2 }, "unknown"],
    ["UPDATE t SET n = 1", { affected: 1, changed: 0 }, "unchanged"],
    ["UPDATE t SET n = 1", { affected: 1, changed: 1 }, "changed"],
    ["UPDATE t SET n = 1", { affected: 1 }, undefined],
  ])("%s with %j is %s", (sql, counts, change) => {
    expect(findChange(sql, counts)).toBe(change);
  });
});

it.each([
  [BATCH, 2, [2, 4]],
  ["INSERT INTO t VALUES (DEFAULT, lower($1)), ($2, lower($3)), (1, 'x') RETURNING (id)", 1, [1, 3, undefined]],
  ["INSERT INTO t VALUES ($1, $2), ($1, $3)", 1, undefined],
  [INSERT, 1, undefined],
  [`${BATCH} ON CONFLICT (id) DO UPDATE SET n = $5`, 5, undefined],
])("in %s, the parameter %i has the counterparts %j", (sql, parameter, counterparts) => {
  expect(listCounterparts(sql, parameter)).toEqual(counterparts);
});
