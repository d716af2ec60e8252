// An upgrade turns no red build green. `regressions` has services that got worse after a release had accepted their results, and that
// release fails each of them. A cost of a row that runs differently since then is not comparable without a base.
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { faultlineWarm } from "../e2e/in-process.ts";
import { testFolder } from "../e2e/run-cli.ts";
import type { SuiteResult } from "../../src/suite/suite.ts";
import { createFolder } from "../suite/folder.ts";

const folder = testFolder();
const here = import.meta.dirname;

const listScenarios = (kind: string): string[] => globSync(`*/${kind}/*.yaml`, { cwd: here }).sort();
const runSuite = (file: string, ...flags: string[]) =>
  faultlineWarm(folder.path, ["run", join(here, file), "--workers", "1", ...flags]);

it.each(listScenarios("regressions"))("does not pass %s", async (file) => {
  const { code, stdout, stderr } = await runSuite(file, "--no-report");
  const isOnlyCostlier = file.includes("/slow-");
  expect(code, stdout + stderr).toBe(isOnlyCostlier ? 3 : 1);
  // A lost promise fails a control run, which has no row while it passes.
  const change = file.includes("/unsaved-") ? "control run with a restart of all members is new" : "got worse";
  expect(stdout).toContain(isOnlyCostlier ? "is not comparable" : change);
});

it("lists the failures of a failed row where a reader of 0.10.0 looks for them", async () => {
  await runSuite("0.10.0/regressions/deployed.yaml");
  const text = readFileSync(join(folder.path, "reports/suite-deployed/suite.json"), "utf8");
  const { rows } = JSON.parse(text) as SuiteResult;
  expect(rows[0]?.cost?.fails).toEqual([expect.stringMatching(/^no-uncaught-exception: worker/)]);
});

it("compares a metric that was redefined since with the base", () => {
  const read = (name: string) => readFileSync(join(here, "0.10.0/redefined", name), "utf8");
  const repository = createFolder(
    Object.fromEntries(["slow.yaml", "slow.mjs", "slow.accepted"].map((name) => [name, read(name)])),
  );
  for (const command of ["init -q -b main", "add -A", "-c user.name=a -c user.email=a@example.com commit -qm first"])
    execFileSync("git", command.split(" "), { cwd: repository.path });
  expect(repository.run("run slow.yaml --no-report --base main").code).toBe(0);

  repository.edit("slow.mjs", "PAUSE_MS = 1_000", "PAUSE_MS = 12_000");
  const alone = repository.run("run slow.yaml --no-report");
  expect([alone.code, alone.text]).toEqual([3, expect.stringContaining("--base tells whether")]);
  const withBase = repository.run("run slow.yaml --no-report --base main");
  expect([withBase.code, withBase.text]).toEqual([1, expect.stringMatching(/downtime .*2 s → 12 s[^]*slow\.mjs:3/)]);
});
