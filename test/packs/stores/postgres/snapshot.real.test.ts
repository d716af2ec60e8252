import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { testFolder } from "../../../e2e/run-cli.ts";
import { createScenario, runWithDatabase, type Setup } from "./database.ts";

const folder = testFolder();
const MIGRATION = [
  30_000,
  "m: CREATE UNLOGGED TABLE u (id serial, at timestamptz DEFAULT now())",
  "m: INSERT INTO u DEFAULT VALUES",
  "m: !destroy",
];

/** A node that migrates, and then the script of the test. */
function fromSnapshot(setup: Setup, seed = "1"): ReturnType<typeof runWithDatabase> {
  const [db, app] = createScenario(setup).nodes;
  const migrate = { ...createScenario({ steps: MIGRATION }).nodes[1], name: "migrate" };
  const nodes = [db, migrate, { ...app, after: "migrate" }];
  return runWithDatabase({ ...setup, seed, scenario: { snapshot: true, nodes, ...setup.scenario } });
}

describe("a database in a snapshot", () => {
  it("starts each run with the rows of the set-up, which lie in the recent past", async () => {
    const steps = [
      "a: INSERT INTO u DEFAULT VALUES",
      "a: SELECT id, now() - at BETWEEN '0s' AND '5s' FROM u ORDER BY id",
    ];
    const runs = [await fromSnapshot({ steps }), await fromSnapshot({ steps }, "2"), await fromSnapshot({ steps })];
    for (const { lines } of runs) expect(lines).toEqual([expect.stringMatching(/^Skipped/), "a: 1,true 2,true"]);
    expect(runs[2]?.result.digest).toBe(runs[0]?.result.digest);
  });

  it("has only its init after a wipe", async () => {
    const faults = [{ kind: "wipe", nodes: ["db"], at: "100ms", for: "100ms" }];
    const steps = [1_000, "a: SELECT count(*) FROM t", "a: TABLE u"];
    expect((await fromSnapshot({ steps, scenario: { faults } })).lines.slice(1)).toEqual(["a: 2", "a: 42P01"]);
  });

  it("is made again after a change of an init script", async () => {
    const seen = [];
    for (const value of [1, 2]) {
      const init = join(folder.path, folder.write("init.sql", `CREATE TABLE t AS SELECT ${value}`));
      seen.push((await fromSnapshot({ steps: ["a: TABLE t"], config: { init } })).lines.at(-1));
    }
    expect(seen).toEqual(["a: 1", "a: 2"]);
  });
});
