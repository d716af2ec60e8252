// A test in which both a rule and an assertion fail, from its message to its regression case.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { faultline, testFolder } from "../../e2e/run-cli.ts";
import { attempt } from "./helpers.ts";

const folder = testFolder();
const writeProgram = (failsAtMs: number) =>
  folder.write(
    "worker.mjs",
    `setInterval(() => console.log("tick"), 100);
     setTimeout(() => console.log("corrupt"), ${failsAtMs});`,
  );

let message = "";
beforeAll(async () => {
  writeProgram(500);
  const scenario = {
    nodes: [
      { name: "w", run: join(folder.path, "worker.mjs"), observe: { "data=good": "tick", "data=bad": "corrupt" } },
    ],
    checks: [{ never: { data: "bad" } }],
  };
  // A result stores paths from the working directory, and the commands below run in the folder.
  const before = process.cwd();
  process.chdir(folder.path);
  const { error } = await attempt(scenario, (sim) => sim.sleep("1s").then(() => assert.equal(1, 2)), {
    reports: join(folder.path, "reports"),
  }).finally(() => process.chdir(before));
  message = error?.message ?? "";
});

it("tells the output at the violation from the output at the assertion", () => {
  expect(message).toMatch(/printed[^]*corrupt[^]*When the script failed, at 1\.0\d+ s:\n *printed/);
});

it("names the file that a command in another folder cannot find", () => {
  const report = resolve(folder.path, dirname(/report {2}(\S+)/.exec(message)![1]!));
  const { code, stderr } = faultline(report, ["replay", report]);
  expect(stderr).toContain("The run used worker.mjs, which does not exist.");
  expect(code).toBe(2);
});

it("is kept without its assertion, and so catches a bug that returns after it", () => {
  const report = dirname(/report {2}(\S+)/.exec(message)![1]!);
  const kept = faultline(folder.path, ["shrink", report, "--keep"]);
  expect(kept.code, kept.stdout + kept.stderr).toBe(0);
  const path = /wrote (\S+)/.exec(kept.stdout)![1]!;
  expect(readFileSync(join(folder.path, path), "utf8")).not.toContain("The script fails");

  writeProgram(1e9);
  faultline(folder.path, ["corpus", "--fixed-by", "a fix"]);
  const fixed = faultline(folder.path, ["run", "scenarios"]);
  expect(fixed.stdout).toContain("kept failure (fixed): it passes  3 of 3 new seeds pass");

  writeProgram(3_000);
  expect(faultline(folder.path, ["corpus"]).code).toBe(1);
});
