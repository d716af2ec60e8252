// `leads-to` against the answers of the real stores. In each, the second order is never shipped.
import { expect, it } from "vitest";
import type { RunResult } from "../../../src/results/result.ts";
import { runWithDatabase as runWithMongodb } from "../../packs/stores/mongodb/database.ts";
import { PROGRAMS, runWithDatabase as runWithMysql } from "../../packs/stores/mysql/database.ts";
import { runWithDatabase as runWithPostgres } from "../../packs/stores/postgres/database.ts";
import { hasServer } from "../../hosts/threaded/installed.ts";

const LOST = /^1 of 2 accepted .* The first, with \S+ "8"/;
const describeLoss = ({ verdicts }: RunResult) =>
  verdicts.find(({ checker }) => checker.startsWith("leads-to"))?.violation?.message;
const check = (rule: object) => ({ checks: [{ "leads-to": { within: "2s", ...rule } }] });

const SQL = { from: "db INSERT INTO t", call: "db UPDATE t SET v = 9", by: "id" };
const listSteps = (returning: string) => [
  `a: INSERT INTO t (id, v) VALUES (7, 0), (8, 0)${returning}`,
  "a: UPDATE t SET v = 9 WHERE id = 7",
  "a: BEGIN",
  "a: UPDATE t SET v = 9 WHERE id = 8",
  "a: ROLLBACK",
];

it("PostgreSQL: an id in the answer, and an effect that is rolled back", async () => {
  const { result } = await runWithPostgres({
    steps: listSteps(" RETURNING id"),
    scenario: check({ ...SQL, id: "answer.id" }),
  });
  expect(describeLoss(result)).toMatch(LOST);
});

it.each(PROGRAMS)("%s: an id in a column", async (program) => {
  const { result } = await runWithMysql({ program, steps: listSteps(""), scenario: check({ ...SQL, id: "id" }) });
  expect(describeLoss(result)).toMatch(LOST);
});

it.skipIf(!hasServer("mongodb"))("MongoDB: an update that finds no document", async () => {
  const steps = [
    "t.insertMany([{ order: 7 }, { order: 8 }])",
    "t.updateOne({ order: 7 }, { $set: { n: 9 } })",
    "t.updateOne({ order: 8, n: 1 }, { $set: { n: 9 } })",
  ];
  const rule = { from: "db insert t", id: "order", call: "db update t", by: "order" };
  expect(describeLoss((await runWithMongodb({ steps, scenario: check(rule) })).result)).toMatch(LOST);
});
