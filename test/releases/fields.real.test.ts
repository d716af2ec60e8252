// Programs read the JSON that Faultline writes, so no field of an earlier release may disappear from the same output of today.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { faultlineWarm } from "../e2e/in-process.ts";
import { testFolder } from "../e2e/run-cli.ts";
import { listLostFields } from "./lost-fields.ts";
import { RELEASES } from "./releases.ts";

const folder = testFolder();
const here = import.meta.dirname;

const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8")) as Record<string, unknown>;

/** Each stored run whose scenario is among the files of its release. */
const RUNS = RELEASES.flatMap((release) => {
  const files = readdirSync(join(here, release), { recursive: true, encoding: "utf8" });
  return readdirSync(join(here, release, "runs")).flatMap((run) => {
    const stored = readJson(here, release, "runs", run, "result.json");
    const name = (stored["source"] as { path: string } | undefined)?.path.split("/").at(-1);
    const file = files.find((one) => one.split("/").at(-1) === name && !one.startsWith("runs"));
    // fields.live.test.ts compares those of a live run.
    return file === undefined || "live" in stored ? [] : [{ release, run, stored, file: join(here, release, file) }];
  });
});

it("has runs of every release to compare", () => {
  expect([...new Set(RUNS.map(({ release }) => release))]).toEqual(RELEASES);
});

it.each(RUNS)("the result of $run still has every field that $release wrote", async ({ stored, file }) => {
  const seed = String(stored["seed"]);
  // Only a suite writes the run of a row that got worse.
  const isWorse = "regression" in stored;
  const choice = isWorse ? ["--grep", "written faults", "--workers", "1"] : ["--seed", seed];
  await faultlineWarm(folder.path, ["run", file, ...choice]);
  const prefix = `${String(stored["scenarioName"])}-`;
  const reports = readdirSync(join(folder.path, "reports"));
  const name = isWorse ? reports.find((own) => own.startsWith(`${prefix}worse-`))! : prefix + seed;
  const today = readJson(folder.path, "reports", name, "result.json");
  // Only a search knows from which file it shrank a finding.
  expect(listLostFields(stored, { shrunkFrom: "", ...today })).toEqual([]);
});

it("notices a field that is gone, at any depth", () => {
  const then = { explanation: { title: "x" }, faults: [{ id: "a", kind: "b" }], errors: [{ node: "n" }] };
  expect(listLostFields(then, { faults: [{ id: "a" }], errors: [] })).toEqual([
    ".explanation",
    ".explanation.title",
    ".faults[].kind",
  ]);
});
