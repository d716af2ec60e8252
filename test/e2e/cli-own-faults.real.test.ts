import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { faultline, testFolder } from "./run-cli.ts";

const folder = testFolder();
// The file is the one that the guide shows.
const code = readFileSync("examples/faults/gc-pauses.ts", "utf8");
folder.write("gc-pauses.ts", code);
const SCENARIO = `name: collecting
use: [./gc-pauses.ts]
nodes: [{ program: ha-node, count: 3 }]
faults:
  - { kind: gc-pauses, node: n2, every: 1s, pause: 200ms, at: 3s, for: 2s }
  - { kind: kill, node: n3, at: 6s, for: 1s }
checks: [{ never: { process: paused } }]
duration: 8s
`;
folder.write("collecting.yaml", SCENARIO);

describe("a scenario that uses a file with a kind of fault", () => {
  it("runs, runs again from its result, and shrinks to a file that uses it too", () => {
    const run = faultline(folder.path, ["run", "collecting.yaml"]);
    expect(run.stdout).toContain("n2 begins to pause for garbage collection (for 2 s).");
    expect(run.stdout).not.toContain("No fault is involved");
    expect(run.code).toBe(1);
    expect(faultline(folder.path, ["replay", "reports/collecting-1"]).stdout).toContain("✓ the same run");
    const shrunk = faultline(folder.path, ["shrink", "reports/collecting-1", "--out", "small/one.yaml"]);
    expect(shrunk.stdout).toContain("fails in the same way in a new process");
    const small = readFileSync(join(folder.path, "small/one.yaml"), "utf8");
    expect(small).toContain("\nuse: [ ../gc-pauses.ts ]\n");
    expect(small).not.toContain("kill");
  });

  it("is swept by other processes", () => {
    const args = ["sweep", "collecting.yaml", "--seeds", "1..4", "--workers", "2", "--no-report"];
    expect(faultline(folder.path, args).stdout).toContain("4 runs, 4 failed (1 distinct failure)");
  });

  it("is refused where the file is not there, or the stored run's file has changed", () => {
    folder.write("lost.yaml", SCENARIO.replace("gc-pauses.ts", "gc-pauzes.ts"));
    expect(faultline(folder.path, ["validate", "lost.yaml"]).stderr).toBe(
      "lost.yaml:2:7 SCENARIO_RUN_FILE: File ./gc-pauzes.ts not found.\n" +
        "  Expected a Node.js file, relative to the scenario file.\n",
    );
    folder.write("gc-pauses.ts", `${code}\n`);
    const { stderr, code: exit } = faultline(folder.path, ["replay", "reports/collecting-1"]);
    expect(stderr).toContain("gc-pauses.ts has changed since the result was written.");
    expect(exit).toBe(2);
  });

  it("has its kind in the schema for editors", () => {
    expect(faultline(folder.path, ["schema", "gc-pauses.ts"]).stdout).toContain('"const": "gc-pauses"');
    expect(faultline(folder.path, ["schema"]).stdout).not.toContain("gc-pauses");
  });
});
