import { describe, expect, it, onTestFinished, vi } from "vitest";
import { listClusterFacts } from "../../src/output/console/cluster-report.ts";
import type { WrittenFinding } from "../../src/output/console/explore-findings.ts";
import { describeShrinking } from "../../src/output/console/explore-report.ts";
import { Progress } from "../../src/output/console/progress.ts";
import { createCatalog } from "../../src/catalog/catalog.ts";
import type { ScenarioInput } from "../../src/lab/scenario/model.ts";
import { describeOmitted } from "../../src/report/words.ts";
import type { ClusterExplanation } from "../../src/results/cluster-explanation.ts";
import type { Failure } from "../../src/examine/failure/failure.ts";
import { groupFailures } from "../../src/search/findings/groups.ts";
import { withoutPowerLoss, type Disruption } from "../../src/plans/harshness.ts";
import { listDisruptions } from "../../src/search/strategies/disruptions.ts";
import type { SweptScenario } from "../../src/search/sweep/plan.ts";
import type { SweepResult } from "../../src/search/sweep/result.ts";
import { countShrinkRuns, mayPolish, needsRetry, ShrinkTurns } from "../../src/search/sweep/shrink-budget.ts";
import { listFurtherCauses, listHiddenRules, type SearchFinding } from "../../src/search/sweep/shrink-failures.ts";

it("takes cuts, pauses and delays for one disruption", () => {
  const list = (...kinds: string[]) =>
    listDisruptions({ faults: kinds.map((kind) => ({ kind, at: "1s" })) } as ScenarioInput, createCatalog().faultKinds);
  expect(list("partition", "pause", "hold", "loss", "disk-full", "write-burst")).toEqual(["silence"]);
  expect(list("disk-fsync-fails", "crash")).toEqual(["errors", "power-loss"]);
  expect(list("stop", "skew", "kill", "crash")).toEqual(["clocks", "power-loss", "restart"]);
});

it("keeps a generated fault listed when its power loss becomes a kill", () => {
  const faults = ["crash-1", "crash-2"].map((id) => ({ id, kind: "crash", at: "1s" }));
  const milder = withoutPowerLoss({ faults, found: { generated: ["crash-2"] } } as ScenarioInput)!;
  expect(milder.faults!.map(({ id }) => [id, milder.found!.generated!.includes(id!)])).toEqual([
    ["killed-1", false],
    ["killed-2", true],
  ]);
});

describe("a further finding", () => {
  it("of the same rule comes from the first run that lacks what each known one needs", async () => {
    const runs: Disruption[][] = [["silence"], ["clocks", "silence"], ["power-loss"], ["power-loss"], ["restart"]];
    const failures = runs.map((disruptions, place) => ({ fingerprint: "f", place, disruptions }) as unknown as Failure);
    const find = (failure: Failure) =>
      ({ failure, state: { causes: [failure.disruptions] } }) as unknown as SearchFinding;
    const shrink = vi.fn((failure: Failure) => Promise.resolve(find(failure.place === 4 ? failures[0]! : failure)));
    const further = await listFurtherCauses(failures, find(failures[0]!), shrink);
    expect(shrink.mock.calls.map(([{ place }]) => place)).toEqual([2, 4]);
    expect(further.map(({ failure }) => failure.place)).toEqual([2]);
  });

  it.each([
    ["is made for a rule that failed after a further fault", true, ["easy"], ["hard:secondary"]],
    ["is not made for a rule that failed after the same fault", undefined, ["easy"], []],
    ["is not made for a rule that the small scenario of a finding breaks too", true, ["easy", "hard"], []],
  ])("%s", async (_, isApart, brokenWhenSmall, expected) => {
    const also = [{ rule: "hard", message: "", isApart }];
    const failures = [{ fingerprint: "easy:state", what: ["easy", "hard"], also } as unknown as Failure];
    const verdicts = brokenWhenSmall.map((checker) => ({ checker, violation: {} }));
    const first = { run: { result: { verdicts } } } as unknown as SearchFinding;
    const result = { failures, groups: groupFailures(failures) } as unknown as SweepResult;
    const hidden = await listHiddenRules(result, [first], () => Promise.resolve(first));
    expect(hidden.map(({ failure }) => failure.fingerprint)).toEqual(expected);
  });
});

describe("the budget of shrinking", () => {
  it("has fewer runs for a cluster, and for long runs", () => {
    expect(countShrinkRuns({ records: 500 } as Failure, "cause")).toBe(100);
    expect(countShrinkRuns({ records: 50_000 } as Failure, "cause")).toBe(40);
    expect(countShrinkRuns({ records: 5_000_000 } as Failure, "polish")).toBe(12);
    expect(countShrinkRuns({ records: 500, disruptions: [] } as unknown as Failure, "cause")).toBe(15);
  });

  it.each([
    ["a cluster with a fault in doubt", [], true, true],
    ["a cluster whose faults are all needed", [], undefined, false],
    ["a service", undefined, true, false],
  ])("decides on further trials for %s", (_, disruptions, unfinished, isRetried) => {
    const finding = { failure: { disruptions }, input: { found: { unfinished } } };
    expect(needsRetry(finding as unknown as SearchFinding)).toBe(isRetried);
  });

  it.each([
    [{ cut: 2 }, false],
    [{ cut: 2, pause: 1 }, true],
  ])("lets a cluster's finding be polished after the tactics %o: %s", (tactics, isPolished) => {
    const plan = { plans: "search", seeds: "1..3", scenarios: [{}] };
    const tallies = [{ runs: 3, tactics, tacticEffects: { cut: 2, pause: 0 } }];
    const failure = { place: 0, disruptions: [] } as unknown as Failure;
    expect(mayPolish(failure, { plan, tallies } as unknown as SweepResult)).toBe(isPolished);
  });
});

describe("the line about shrinking", () => {
  const describeWith = (changes: object) =>
    describeShrinking({
      input: { faults: [{}] },
      faultsBefore: 3,
      runs: 2,
      isShrunk: true,
      failure: { time: 9_000_000 },
      run: { result: { error: {}, endTime: 4_000_000 } },
      ...changes,
    } as unknown as WrittenFinding);

  it("names both times of a failure that moved when only idle faults were dropped", () => {
    expect(describeWith({ isShrunk: false })).toContain(
      "dropped 2 faults that came too late or had no effect, so the failure moved from 9.000 s to 4.000 s. The rest is not shrunk",
    );
    expect(describeWith({ isShrunk: false, failure: { time: 4_000_000 } })).toContain("had no effect. The rest");
  });

  it("says what is left after a pause", () => {
    expect(describeWith({ state: { progress: { finished: ["cause"] } } })).toBe(
      "shrunk from 3 to 1 fault in 2 runs; faultline shrink can shorten its faults and its load",
    );
  });
});

it("says what the trials without each fault have shown", () => {
  const trial = (second: number, runs: number, isNeeded = true) => ({ time: second * 1e6, runs, isNeeded });
  const trials = [trial(2, 3), trial(5, 3), trial(9, 1, false)];
  const explanation = { omitted: {}, steps: [{ marks: [{ type: "fault" }] }], trials };
  expect(describeOmitted(explanation as unknown as ClusterExplanation)).toBe(
    "Each of the faults at 2.000 s and 5.000 s is needed: the failure vanished in 3 of 3 runs without it. " +
      "The fault at 9.000 s may be needed: the failure vanished in a run without it, which may be chance.",
  );
});

it("does not say that services which call each other form a cluster", () => {
  const swept = { survey: { cluster: { role: "part", peers: ["w1", "ledger"] } } } as unknown as SweptScenario;
  expect(listClusterFacts(swept).join()).toContain("Some runs try the recipes for a cluster on w1 and ledger.");
});

it("leaves the time of shrinking out of the time that a search has left", () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const progress = new Progress({ write: (text: string) => lines.push(text) } as unknown as NodeJS.WriteStream);
  progress.expect(40, { sites: 0, workers: 1, limitMs: undefined });
  for (let place = 0; place < 9; place++) progress.run({ place, exitCode: 0, what: "" });
  vi.advanceTimersByTime(10_000);
  progress.run({ place: 9, exitCode: 1, what: "rule" });
  progress.show("finding", "shrinking");
  vi.advanceTimersByTime(100_000);
  progress.show("finding", "1 fault after 9 runs");
  expect(lines.map((line) => /(\d+) s left/.exec(line)?.[1])).toEqual(["30", "30"]);
});

it("gives shrinking a quarter of the runs until each tactic has had one", () => {
  const turns = new ShrinkTurns({ scenarios: [{ openingRuns: 50 } as SweptScenario], seeds: "1..99", plans: "search" });
  const starts: number[] = [];
  let runs = 0;
  for (const budget of [12, 24]) turns.request(budget, () => starts.push(runs));
  while (++runs < 99) turns.countSearchRun();
  expect(starts).toEqual([36, 50]);
});
