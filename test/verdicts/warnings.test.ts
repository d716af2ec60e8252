import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { afterAll, describe, expect, it, vi } from "vitest";
import { sweepJsonl, sweepText } from "../../src/output/sweep-reporters.ts";
import { sweepJunit } from "../output/formats.ts";
import { runScenario, sweepScenario } from "../../src/index.ts";
import { assertHolds } from "../../src/integrations/tests/assert-holds.ts";
import { faultlineInProcess } from "../e2e/in-process.ts";
import { loadFile } from "../../src/cli/scenario-files.ts";
import type { LoadedScenario } from "../../src/lab/scenario/model.ts";

// A pack that a test defines itself would add its rule to the scenarios of every later test in this process.
const PACK = `
  import { defineChecker, definePack } from "faultline";
  const cautious = defineChecker("cautious", {
    title: "Nothing is odd",
    rule: "Nothing is odd.",
    triggers: ["state:process"],
    create: (context) => ({
      on: () => context.judged(),
      end() {
        context.warn("n1 looked odd");
        context.unchecked("the disks, because there are none");
      },
    }),
  });
  definePack({ name: "cautious", checkers: [cautious] });`;

const SCENARIO = { name: "odd", use: ["./pack.mjs"], nodes: [{ program: "redis" }], duration: "1s" };
const folder = realpathSync(mkdtempSync(join(tmpdir(), "faultline-warnings-")));
writeFileSync(join(folder, "pack.mjs"), PACK);
writeFileSync(join(folder, "odd.json"), JSON.stringify(SCENARIO));
afterAll(() => rmSync(folder, { recursive: true }));

async function load(checks?: string): Promise<LoadedScenario> {
  return (await loadFile(join(folder, "odd.json"), checks))[0] as LoadedScenario;
}

describe("a warning", () => {
  it("is printed, and the run passes without saying that every rule held", async () => {
    const { code, stdout } = await faultlineInProcess(folder, ["run", "odd.json", "--no-report"]);
    expect(code).toBe(0);
    expect(stdout).toContain("! warning cautious: n1 looked odd");
    expect(stdout).toContain("--reporter verbose lists what could not be checked");
    const verbose = await faultlineInProcess(folder, ["run", "odd.json", "--no-report", "--reporter", "verbose"]);
    expect(verbose.stdout).toContain("cautious did not check the disks, because there are none");
    expect(stdout).toContain("! Passed with 1 warning");
    expect(stdout).not.toContain("Every rule passed");
  });

  it("leaves the run inconclusive with --strict, which the replay line repeats", async () => {
    const { code, stdout } = await faultlineInProcess(folder, ["run", "odd.json", "--no-report", "--strict"]);
    expect(code).toBe(3);
    expect(stdout).toContain("inconclusive: n1 looked odd");
    expect(stdout).toContain("run odd.json --seed 1 --strict");
  });

  it("leaves the run inconclusive if the scenario names the rule", async () => {
    const { result } = await runScenario(await load("all,cautious"), { seed: "1" });
    expect(result.outcome).toBe("inconclusive");
  });

  it("reaches JUnit, GitHub and the dots", async () => {
    const flags = ["--no-report", "--reporter", "dot,github", "--output-file.junit=junit.xml"];
    const { stdout } = await faultlineInProcess(folder, ["run", "odd.json", ...flags]);
    expect(readFileSync(join(folder, "junit.xml"), "utf8")).toContain("<system-err>warning cautious: n1 looked odd<");
    expect(stdout).toMatch(/^::warning file=odd.json.*::n1 looked odd/m);
    expect(stdout).toContain("1/1 scenarios PASS; 1 with a warning");
  });

  it("reaches the reports of a sweep", async () => {
    const result = await sweepScenario(await load(), { seeds: "1..3" });
    const report = { result, exitCode: 0, startedAt: "2026-01-01T00:00:00Z" };
    const text = stripVTControlCharacters(sweepText(report));
    expect(text).toContain("! warning cautious: n1 looked odd (in 3 runs, first seed 1)");
    expect(text).toMatch(/^! 3 runs passed, 3 with a warning\n$/m);
    expect(sweepJunit(report)).toContain("warning cautious: n1 looked odd (in 3 runs, first seed 1)");
    expect(sweepJsonl(report)).toContain('"type":"warning"');
  });

  it("is printed once beside a test that passes", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
    const run = await runScenario(await load(), { seed: "1" });
    assertHolds(run);
    assertHolds(run, ["cautious"]);
    expect(warn.mock.calls).toEqual([["odd (seed 1): warning of cautious: n1 looked odd"]]);
    warn.mockRestore();
  });
});
