// Every command must name the same failure of a run, also if the run breaks several rules.
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { simulate } from "../../src/integrations/tests/simulate.ts";
import { watchSimulations } from "../../src/lab/run/simulations.ts";
import { WRITTEN_ROW } from "../../src/lab/scenario/suite-schema.ts";
import { readAccount } from "../../src/results/account.ts";
import type { RunResult } from "../../src/results/result.ts";
import type { ScenarioFailure } from "../../src/integrations/tests/scenario-failure.ts";
import type { SweepResult } from "../../src/search/sweep/result.ts";
import type { SuiteResult } from "../../src/suite/suite.ts";
import { createLocalJobs } from "../../src/suite/suite-jobs.ts";
import { faultlineInProcess } from "../e2e/in-process.ts";

const folder = mkdtempSync(join(tmpdir(), "examine-"));
cpSync(join(import.meta.dirname, "programs"), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true }));

const faultline = (line: string) => faultlineInProcess(folder, line.split(" "));
const readJson = (path: string): unknown => JSON.parse(readFileSync(join(folder, path), "utf8"));
/** A shrunk run has other times and counts. */
const withoutNumbers = (text = "") => text.replace(/\d[\d.]*/g, "#");

function name(result: RunResult) {
  const { checker, headline } = readAccount(result) ?? {};
  return { exitCode: result.exitCode, rule: checker, headline: withoutNumbers(headline) };
}

async function playRow(file: string, timing: number) {
  const [loaded] = await loadFile(join(folder, file));
  const row = { name: WRITTEN_ROW, title: "", target: "", timings: 1 };
  const job = { row, timing, survey: undefined, known: [], confirmed: [] };
  return (await createLocalJobs(loaded!, new AbortController().signal)("timing", job))!.outcome;
}

describe.each(["split", "crash"])("the commands on %s", (scenario) => {
  const file = `${scenario}.yaml`;

  async function expectAgreement(seed: number) {
    const run = await faultline(`run ${file} --seed ${seed} --reports run`);
    const result = readJson(`run/${scenario}-${seed}/result.json`) as RunResult;
    const expected = name(result);
    expect(result.account!.otherFailures).not.toEqual([]);
    expect(run.code).toBe(1);

    const row = await playRow(file, seed);
    expect(row.verdict).toBe("failed");
    expect(withoutNumbers(row.reason)).toContain(expected.headline);

    const sweep = await faultline(`sweep ${file} --seeds ${seed} --workers 1 --reports sweep`);
    const { failures } = readJson(`sweep/sweep-${scenario}/sweep.json`) as SweepResult;
    const { what, headline, fingerprint } = failures[0]!;
    expect({ exitCode: sweep.code, rule: what[0], headline: withoutNumbers(headline) }).toEqual(expected);
    const { invariant } = result.verdicts.find(({ checker }) => checker === expected.rule)!;
    expect(fingerprint.split(":")[0]).toBe(invariant || expected.rule);

    const small = `small-${scenario}-${seed}`;
    const shrink = await faultline(`shrink ${file} --seed ${seed} --runs 6 --out ${small}.yaml`);
    expect(shrink.stdout).toContain(`  ${expected.rule}\n  fails in the same way`);
    await faultline(`run ${small}.yaml --seed ${seed} --reports run`);
    expect(name(readJson(`run/${small}-${seed}/result.json`) as RunResult)).toEqual(expected);

    const options = { seeds: [String(seed)], reports: false as const };
    const thrown = await simulate(join(folder, file), (sim) => sim.sleep("5s"), options).catch(
      (error: unknown) => error,
    );
    expect(name((thrown as ScenarioFailure).run.result)).toEqual(expected);
  }

  it.for([1, 2])("agree on the failure of seed %i", expectAgreement);
  it.for([3, 4, 5, 6, 7, 8, 9, 10])("agree on the failure of seed %i", expectAgreement);
});

describe("a timing that fails only because its row needs more requests", () => {
  it("is inconclusive in its table and by its seed, for one reason", async () => {
    // After the table, the seed would take its verdict from the cache.
    const alone = await faultline("run seats.yaml --seed incident.store-is-slow.1 --no-report");
    const table = await faultline("run seats.yaml --grep slow --reports seats");
    const { rows } = readJson("seats/suite-seats/suite.json") as SuiteResult;
    const { reason } = rows.find((row) => row.name === "store is slow")!;
    expect(reason).toContain("with more requests, the scenario fails even without faults");
    expect(alone.stdout.replace(/\s+/g, " ")).toContain(reason);
    expect(table.code).toBe(3);
    expect(alone.code).toBe(3);
  });
});

describe("replay --once", () => {
  it("makes the stored run and no other simulation", async () => {
    const purposes: string[] = [];
    const unwatch = watchSimulations({ onEnd: ({ purpose }) => purposes.push(purpose) });
    await faultline("run crash.yaml --seed 11 --reports once");
    expect(purposes.splice(0).length).toBeGreaterThan(1);
    const { stdout, code } = await faultline("replay once/crash-11 --once");
    unwatch();
    expect(purposes).toEqual(["run"]);
    expect(stdout).toContain("same digest as the stored run");
    expect(code).toBe(0);
  });
});
