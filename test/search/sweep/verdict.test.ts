import { describe, expect, it } from "vitest";
import { sweepHtml, sweepJsonl, sweepText } from "../../../src/output/sweep-reporters.ts";
import { sweepJunit } from "../../output/formats.ts";
import { formatVerdict } from "../../../src/output/console/verdict-lines.ts";
import { listRequiredRules, requireListedRules } from "../../../src/lab/run/listed-rules.ts";
import { assertHolds } from "../../../src/integrations/tests/assert-holds.ts";
import { defineProgram, defineScenario, runScenario, sweep } from "../../../src/index.ts";
import type { ListSurvey, PairReport } from "../../../src/races/pair-model.ts";
import type { SweptScenario } from "../../../src/search/sweep/plan.ts";
import { createSweepResult, type SweepResult } from "../../../src/search/sweep/result.ts";
import { countRun, EMPTY_STATISTICS, type RunStatistics } from "../../../src/search/sweep/statistics.ts";
import { decideSweep, type Circumstances } from "../../../src/search/sweep/verdict.ts";

const LIST = {
  batches: [[[0, 0]], [[0, 1]]],
  skipped: 1,
  noise: [],
  bookkeeping: [],
  notes: [],
  unpaired: ["POST /mails"],
} as unknown as ListSurvey;
const pair = (verdict: PairReport["verdict"]): PairReport => ({ name: "p", rule: "serializable", tried: 1, verdict });

interface Search {
  readonly runs: number;
  readonly tally?: Partial<RunStatistics>;
  readonly swept?: Partial<SweptScenario>;
  readonly shard?: string;
  readonly seeds?: string;
}

/** A search of ten planned runs, of which the first ones passed. */
function search({ runs, tally, swept, shard, seeds = "1..10" }: Search): SweepResult {
  const scenario = { name: "shop", path: "shop.yaml", hash: "", ...swept };
  const checkers = { "requests-end": { judged: runs, holds: runs } };
  const tallies = { 0: { ...EMPTY_STATISTICS, runs, outcomes: { holds: runs }, checkers, ...tally } };
  const spans = runs === 0 ? [] : [{ from: 0, to: runs }];
  return createSweepResult({ scenarios: [scenario], seeds, plans: "search" }, [{ tallies, failures: [] }], {
    spans,
    shard,
  });
}

const WITH_LIST = { list: LIST, requiredRules: ["serializable"] };
const report = (result: SweepResult, circumstances: Circumstances = {}) => ({
  result,
  exitCode: decideSweep(result, circumstances).exitCode,
  startedAt: "2026-01-01T00:00:00Z",
  writtenTo: "sweep.json",
  ...circumstances,
});

describe("the verdict of a search", () => {
  it("passes if every run did", () => {
    expect(decideSweep(search({ runs: 10 }))).toMatchObject({
      state: "passed",
      exitCode: 0,
      headline: "10 runs, no finding",
    });
  });

  it("says in its last line how little two runs show", () => {
    const print = (runs: number): string => formatVerdict(report(search({ runs, seeds: `1..${runs}` }))).join("\n");
    expect(print(2)).toContain("too few runs to rule out a bug that shows in up to 78% of runs");
    expect(print(100)).not.toContain("too few runs");
  });

  it("is not decided without a run", () => {
    expect(decideSweep(search({ runs: 0, swept: WITH_LIST }), { isTimed: true })).toMatchObject({
      exitCode: 3,
      headline: expect.stringMatching(/^Inconclusive: no run was finished \(0 runs, no finding in 0 of 3 pairs/),
      doubts: [{ nextStep: "Give --for more time." }],
    });
  });

  it("is not decided for a shard that has run nothing, unless it had nothing to run", () => {
    expect(decideSweep(search({ runs: 0, shard: "1/2" })).exitCode).toBe(3);
    const codes = ["1/2", "2/2"].map((shard) => decideSweep(search({ runs: 0, shard, seeds: "1" })).exitCode);
    expect(codes.sort()).toEqual([0, 3]);
  });

  it("is not decided if one of its scenarios had no run", () => {
    const one = search({ runs: 1 });
    const scenarios = [...one.plan.scenarios, { name: "bank", path: "", hash: "" }];
    const two = { ...one, plan: { ...one.plan, scenarios }, tallies: [...one.tallies, EMPTY_STATISTICS] };
    expect(decideSweep(two).doubts).toMatchObject([{ scenario: 1, reason: "no run of bank was finished" }]);
  });

  it.each(["not-tried", "not-decided"] as const)("is not decided if every pair is %s", (verdict) => {
    const pairs = { "0+0": pair(verdict), "0+1": pair(verdict) };
    expect(decideSweep(search({ runs: 10, swept: WITH_LIST, tally: { pairs } }))).toMatchObject({
      exitCode: 3,
      doubts: [
        { reason: "the listed rule serializable had nothing to check", nextStep: expect.stringContaining("reason") },
      ],
    });
  });

  it("is not decided if the list has no pair, and says what the list needs", () => {
    const swept = { ...WITH_LIST, list: { ...LIST, batches: [], skipped: 0 } };
    expect(decideSweep(search({ runs: 10, swept })).doubts[0]?.nextStep).toContain("No two requests");
  });

  it("leaves an idle rule to the merge of shards, and ignores it in a repetition", () => {
    expect(decideSweep(search({ runs: 5, swept: WITH_LIST, shard: "1/2" })).exitCode).toBe(0);
    expect(decideSweep(search({ runs: 10, swept: WITH_LIST }), { isRepeat: true }).exitCode).toBe(0);
  });

  it("is not decided if most runs, or all, were not", () => {
    const most = { outcomes: { holds: 4, inconclusive: 6 }, families: { kills: { holds: 4, inconclusive: 6 } } };
    const half = { outcomes: { holds: 5, inconclusive: 5 }, families: { kills: { holds: 5, inconclusive: 5 } } };
    const all = { outcomes: { inconclusive: 10 }, families: { collisions: { inconclusive: 10 } } };
    expect([most, half, all].map((tally) => decideSweep(search({ runs: 10, tally })).exitCode)).toEqual([3, 0, 3]);
  });

  it("says how far it got when the time or a signal ends it", () => {
    const result = search({ runs: 1, swept: WITH_LIST, tally: { pairs: { "0+0": pair("holds") } } });
    expect(decideSweep(result, { isTimed: true })).toMatchObject({
      exitCode: 0,
      headline: "1 run, no finding in 1 of 3 pairs; the time ran out, and 9 of 10 did not run",
    });
    expect(decideSweep(result, { cutBy: 130 })).toMatchObject({
      state: "partial",
      exitCode: 130,
      headline: "1 run, no finding in 1 of 3 pairs; interrupted, and 9 of 10 did not run",
    });
  });

  it("is the last line, and reaches every format", () => {
    const idle = report(search({ runs: 10, swept: WITH_LIST }));
    for (const text of [
      sweepText(idle).trimEnd().split("\n").at(-1),
      sweepJunit(idle),
      sweepJsonl(idle),
      sweepHtml(idle, "."),
    ])
      expect(text).toContain("the listed rule serializable had nothing to check");
    expect(sweepJunit(idle)).toContain("<error");
  });

  it("comes after the routes and the traffic that were not tested", () => {
    const swept = { ...WITH_LIST, unreachable: ["api -> api (within one machine)"] };
    const text = sweepText(report(search({ runs: 10, swept })));
    expect(text).toContain("These routes write, but are in no pair: POST /mails.");
    expect(text).toMatch(/No fault can be injected into this traffic:\n +api -> api/);
  });
});

describe("a rule that is listed beside all, and judges nothing", async () => {
  const program = defineProgram("leads", (env) => env.observer.state("role", "leader"));
  const checks = ["all", "requests-end", { "at-most-one": { role: "leader" } }];
  const scenario = defineScenario({ name: "quiet", nodes: [{ program }], duration: "1s", checks });
  const { result } = await runScenario(scenario, { seed: "1" });

  it("leaves a command of single runs undecided, unless another of them judged it", () => {
    expect(requireListedRules(result)).toMatchObject({
      exitCode: 3,
      unproven: [expect.stringContaining("The listed rule requests-end had nothing to check")],
    });
    expect(() => assertHolds(result)).toThrow("requests-end had nothing to check");
    const verdicts = result.verdicts.map((verdict) => ({ ...verdict, judged: 1 }));
    expect(requireListedRules(result, [{ verdicts }]).exitCode).toBe(0);
  });

  it("leaves a sweep undecided", async () => {
    expect(decideSweep(await sweep([scenario], { seeds: "1..2" }))).toMatchObject({
      exitCode: 3,
      doubts: [{ reason: "the listed rule requests-end had nothing to check" }],
    });
  });

  it("is required like serializable, but not of a finding", () => {
    expect(listRequiredRules({ checks: ["recovers", { serializable: {} }] })).toEqual(["serializable"]);
    expect(listRequiredRules({ checks: ["all", "serializable"], found: {} as never })).toEqual([]);
  });

  it("counts a run once for all its generated faults of one kind", () => {
    const fault = (id: string, touched: number) => ({ id, kind: "delay", startedAt: touched - 1, touched });
    const faults = [fault("a", 2), fault("b", 3), fault("c", 0)] as never;
    expect(countRun({ place: 0, result: { ...result, faults }, probes: {}, written: new Set() }).faults).toEqual({
      delay: { planned: 1, started: 1, touched: 1, touches: 5 },
    });
  });
});
