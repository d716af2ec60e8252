// An upgrade changes the colour of no build. `regressions` has services that got worse after a release had accepted their results,
// and that release fails each of them. `unchanged` has services that it passes, and in which a later release finds more.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { faultlineWarm } from "../e2e/in-process.ts";
import { testFolder } from "../e2e/run-cli.ts";
import type { SuiteResult } from "../../src/suite/suite.ts";

const folder = testFolder();
const here = import.meta.dirname;

const listScenarios = (kind: string): string[] => globSync(`*/${kind}/*.yaml`, { cwd: here }).sort();
const runSuite = (file: string, ...flags: string[]) =>
  faultlineWarm(folder.path, ["run", join(here, file), "--workers", "1", ...flags]);

it.each(listScenarios("regressions"))("still fails %s", async (file) => {
  const { code, stdout, stderr } = await runSuite(file, "--no-report");
  expect(code, stdout + stderr).toBe(1);
  expect(stdout).toContain("got worse");
});

it.each(listScenarios("unchanged"))("only warns of what it now finds in %s", async (file) => {
  const { code, stdout, stderr } = await runSuite(file, "--no-report", "--require-accepted");
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toContain("so it only warns");
});

it("lists the failures of a failed row where a reader of 0.10.0 looks for them", async () => {
  await runSuite("0.10.0/regressions/deployed.yaml");
  const text = readFileSync(join(folder.path, "reports/suite-deployed/suite.json"), "utf8");
  const { rows } = JSON.parse(text) as SuiteResult;
  expect(rows[0]?.cost?.fails).toEqual([expect.stringMatching(/^no-uncaught-exception: worker/)]);
});
