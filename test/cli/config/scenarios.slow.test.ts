import { describe, expect, it } from "vitest";
import { DEFAULTS } from "../../../src/cli/config/defaults.ts";
import { pathsOf } from "../../../src/cli/config/settings.ts";
import { replayLine } from "../../../src/results/replay-line.ts";
import { loadScenarios, scenarioFiles } from "../../../src/cli/scenario-files.ts";
import { hashScenario, createSweepPlan } from "../../../src/search/sweep/plan.ts";
import { sweepSource } from "../../../src/cli/sweep-source.ts";
import { runScenario } from "../../../src/examine/examine.ts";

const PATH = "scenarios/examples/split-2-3.yaml";

describe("the files a verb takes", () => {
  it("are those it is given, else those of the settings", () => {
    const settings = { ...DEFAULTS, scenarios: ["scenarios"] };
    expect(pathsOf(["a.yaml", 7], settings)).toEqual(["a.yaml", "7"]);
    expect(pathsOf([], settings)).toEqual(["scenarios"]);
    expect(() => pathsOf([], DEFAULTS)).toThrow("Missing file; expected scenario files or folders");
  });

  it("may be patterns, in order of names", () => {
    const found = scenarioFiles(["scenarios/examples/*.yaml", "scenarios/{examples,nowhere}/split-*.yaml"]);
    expect(found).toContain(PATH);
    expect(found).toEqual([...new Set(found)].toSorted());
    expect(() => scenarioFiles(["scenarios/examples/*.txt"])).toThrow("SCENARIO_NOT_FOUND");
  });
});

describe("--checks", () => {
  it("judges other rules than the scenario's own, and the replay line says so", async () => {
    const [own] = await loadScenarios([PATH]);
    const [other] = await loadScenarios([PATH], "election-safety,log-matching");
    if (own === undefined || other === undefined) throw new Error("There is no scenario.");
    expect(own.scenario.checks).not.toEqual(other.scenario.checks);
    const { result } = await runScenario(other, { seed: "1", keepTrace: false });
    expect(result.verdicts.map(({ checker }) => checker)).toEqual(["election-safety", "log-matching"]);
    expect(replayLine(result)).toBe(`faultline run ${PATH} --seed 1 --checks "election-safety,log-matching"`);
  });

  it("makes another plan of a sweep, which its workers load alike", async () => {
    const plan = createSweepPlan(await loadScenarios([PATH], "all"), { seeds: "1..3", plans: "written" });
    expect(plan.scenarios[0]?.checks).toBe("all");
    const source = await sweepSource(plan);
    expect(source.scenarios.map(hashScenario)).toEqual(plan.scenarios.map(({ hash }) => hash));
    const [named] = createSweepPlan(await loadScenarios([PATH], "log-matching"), {
      seeds: "1..3",
      plans: "written",
    }).scenarios;
    expect(named?.hash).not.toBe(plan.scenarios[0]?.hash);
  });

  it("refuses a rule nobody knows", async () => {
    await expect(loadScenarios([PATH], "election-saftey")).rejects.toThrow(
      /the setting checks SCENARIO_UNKNOWN_CHECK: .*\n.*Did you mean "election-safety"\?/,
    );
  });
});
