// The rule against the answers of the real stores.
import { describe, expect, it } from "vitest";
import { runWithDatabase as runWithMongodb } from "../../packs/stores/mongodb/database.ts";
import { PROGRAMS, runWithDatabase as runWithMysql } from "../../packs/stores/mysql/database.ts";
import { hasServer } from "../../hosts/threaded/installed.ts";
import type { RunResult } from "../../../src/results/result.ts";

/** One run has a rule for each table, which saves starting the server for each case. */
const listVerdicts = ({ verdicts }: RunResult): string[] =>
  verdicts.filter(({ checker }) => checker.startsWith("at-most-once")).map(({ verdict }) => verdict);

describe.each(PROGRAMS)("at-most-once on %s", (program) => {
  const twice = (sql: string) => [`a: ${sql} <- [1]`, `a: ${sql} <- [1]`];
  const run = async (options: object, cases: readonly (readonly [string, string, readonly string[]])[]) => {
    const tables = cases.map(([call, columns]) => `CREATE TABLE ${call.split(" ").at(-1)!} ${columns}`);
    const steps = [`a: ${tables.join("; ")}`, 1_000, ...cases.flatMap(([, , own]) => own)];
    const checks = cases.map(([call]) => ({ "at-most-once": { call: `db ${call}*`, by: "$1" } }));
    return listVerdicts((await runWithMysql({ program, steps, options, scenario: { checks } })).result);
  };
  const UPSERT = [
    "INSERT INTO upserts",
    "(id int PRIMARY KEY)",
    twice("INSERT INTO upserts VALUES (?) ON DUPLICATE KEY UPDATE id = id"),
  ] as const;

  it("counts what changed, or is not decided", async () => {
    const kept = "a: INSERT INTO kept VALUES (?) <- [1]";
    const verdicts = await run({}, [
      UPSERT,
      [
        "UPDATE paid",
        "(id int, n int)",
        ["a: INSERT INTO paid VALUES (1, 0)", ...twice("UPDATE paid SET n = 1 WHERE id = ?")],
      ],
      [
        "INSERT INTO batches",
        "(id int)",
        ["a: INSERT INTO batches VALUES (?), (?) <- [10, 1]", "a: INSERT INTO batches VALUES (?), (?) <- [11, 1]"],
      ],
      ["INSERT INTO kept", "(id int) ENGINE=MyISAM", ["a: BEGIN", "a: SELECT * FROM t", kept, "a: ROLLBACK", kept]],
      // Without its key, the first upsert gets the same answers and leaves two rows.
      ["INSERT INTO keyless", "(id int)", twice("INSERT INTO keyless VALUES (?) ON DUPLICATE KEY UPDATE id = id")],
    ]);
    expect(verdicts.slice(0, 3)).toEqual(["inconclusive", "holds", "violated"]);
    expect(verdicts[3]).toMatch(/inconclusive|violated/);
    expect(verdicts[4]).toBe("inconclusive");
  });

  it("holds for an upsert whose answer counts only changed rows", async () => {
    expect(await run({ flags: ["-FOUND_ROWS"] }, [UPSERT])).toEqual(["holds"]);
  });
});

it.skipIf(!hasServer("mongodb"))("at-most-once on MongoDB counts each document that changed", async () => {
  const cases = {
    "insert t { b:": ["b", "t.insertMany([{ b: 10 }, { b: 1 }])", "t.insertMany([{ b: 11 }, { b: 1 }])"],
    "insert t { _id:": ["_id", "t.insertOne({ _id: 7 })", "t.insertMany([{ _id: 8 }, { _id: 7 }]).catch(() => 0)"],
    "update t { u:": [
      "u",
      ...Array<string>(2).fill("t.updateOne({ u: 1 }, { $setOnInsert: { n: 5 } }, { upsert: true })"),
    ],
    "update t { i:": ["i", ...Array<string>(2).fill("t.updateOne({ i: 1 }, { $inc: { n: 5 } }, { upsert: true })")],
    "findAndModify t": [
      "f",
      ...Array<string>(2).fill("t.findOneAndUpdate({ f: 1 }, { $set: { n: 5 } }, { upsert: true })"),
    ],
  };
  const checks = Object.entries(cases).map(([call, [by]]) => ({ "at-most-once": { call: `db ${call}*`, by } }));
  const steps = Object.values(cases).flatMap(([, ...own]) => own);
  const { result } = await runWithMongodb({ steps, scenario: { checks } });
  expect(listVerdicts(result)).toEqual(["violated", "holds", "holds", "violated", "inconclusive"]);
});
