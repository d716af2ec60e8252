// What a live run refuses, what it checks, and how a result of one is treated. No node starts here.
import { mkdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { consoleReport } from "../../../src/output/console/console-report.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";
import { defineChecker } from "../../../src/lab/checkers/checker.ts";
import { clientsSucceed } from "../../../src/service/failures/clients-succeed.ts";
import { finallyHolds } from "../../../src/lab/checkers/stack/finally-holds.ts";
import { noFailedExit } from "../../../src/service/failures/no-failed-exit.ts";
import type { RunFindings } from "../../../src/lab/run/extension.ts";
import { checkSchema, leadsRulesOf } from "../../../src/lab/scenario/check-schema.ts";
import { LIST_RULES } from "../../../src/lab/scenario/list-rules.ts";
import type { LoadedScenario } from "../../../src/lab/scenario/model.ts";
import { findLiveObstacles, isCheckedLive } from "../../../src/runner/live.ts";
import { LiveRules } from "../../../src/examine/live/live-rules.ts";
import { listGroupsWithDisks } from "../../../src/examine/live/obstacles.ts";
import { replayRun } from "../../../src/runner/replay.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";
import type { RunResult } from "../../../src/results/result.ts";
import type { Verdict } from "../../../src/results/verdict.ts";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { testFolder } from "../../e2e/run-cli.ts";

const REFERENCE = readFileSync(new URL("../../../docs/reference/checks.md", import.meta.url), "utf8");
const LIVE_SECTION = REFERENCE.slice(REFERENCE.indexOf("## Live runs"));
const CLUSTER = [{ program: "ha-node", count: 3 }];
const COMMAND = [{ name: "db", command: ["sleep", "9"] }];

function load(keys: object): LoadedScenario {
  return toLoadedScenario({ name: "live", nodes: CLUSTER, duration: "10s", ...keys });
}

describe("a live run refuses by name", () => {
  it.each([
    ["The fault disk-full", { faults: [{ kind: "disk-full", node: "n1", at: "1s" }] }],
    [
      "The fault disk-slow cannot run live with opBy",
      { faults: [{ kind: "disk-slow", node: "n1", opBy: "1s", at: "1s" }] },
    ],
    ['at the step "disk write *"', { faults: [{ kind: "kill", at: { before: "n1 disk write *" } }] }],
    [
      "The fault skew cannot run live on db",
      { nodes: COMMAND, faults: [{ kind: "skew", node: "db", offset: "1s", at: "1s" }] },
    ],
    ["the program postgres", { nodes: [{ program: "postgres" }] }],
    ["its setting appendonly", { nodes: [{ program: "redis", config: { appendonly: "yes" } }] }],
    ["its setting watchdog", { nodes: [{ program: "ha-node", config: { watchdog: "5s" } }] }],
    ["it has the image", { nodes: [{ name: "db", image: "example.invalid/db:1" }] }],
    [
      "The workload http",
      { nodes: COMMAND, workload: [{ kind: "http", target: "http://db", steps: [{ request: "GET /" }] }] },
    ],
    ["The key date", { date: "2030-01-01T00:00:00Z" }],
    ["The key plan", { plan: {} }],
  ])("%s", async (words, keys) => {
    expect((await findLiveObstacles(load(keys))).join("\n")).toContain(words);
  });

  it("before it starts anything", async () => {
    const loaded = load({ faults: [{ kind: "wipe", node: "n1", at: "1s" }] });
    await expect(runScenario(loaded, { seed: 1, live: true })).rejects.toMatchObject({ code: "LIVE_UNSUPPORTED" });
  });
});

describe("a real disk, and so root, is needed", () => {
  const nodes = [...CLUSTER, { name: "cache", program: "redis" }];

  it.each([
    [["n"], { kind: "crash", node: "n2" }],
    [["n"], { kind: "crash", node: "leader" }],
    [["n"], { kind: "restart", node: "n1", down: "1s" }],
    [[], { kind: "restart", node: "n1", how: "kill", down: "1s" }],
    [[], { kind: "crash", node: "cache" }],
  ])("by %j for %j", (labels, fault) => {
    const { scenario } = load({ nodes, faults: [{ ...fault, at: "1s" }] });
    expect(listGroupsWithDisks(scenario, {}).map(({ label }) => label)).toEqual(labels);
  });
});

describe("the rules of a live run", () => {
  it("each have a case in which they fail live, and a place in the reference", () => {
    const { ruleCases } = createRequire(import.meta.url)("./rule-cases.mjs") as { ruleCases: { rules: string[] }[] };
    const { checkers, workloads } = createCatalog();
    const defined = [
      ...checkers,
      ...workloads.flatMap(({ rules = [] }) => rules),
      noFailedExit,
      clientsSucceed,
      finallyHolds,
    ];
    const { anyOf = [] } = checkSchema.toJSONSchema({ io: "input", unrepresentable: "any" });
    const written = anyOf.flatMap(({ properties = {} }) => Object.keys(properties));
    const needOtherRuns = [...Object.keys(LIST_RULES), "leads-to"];
    const notLive = [...needOtherRuns, "survives-restart"];
    const optedIn = [
      ...defined.flatMap(({ name, live }) => (live === undefined ? [] : name)),
      ...written.filter((name) => !notLive.includes(name) && !defined.some((rule) => rule.name === name)),
    ];
    expect(new Set(ruleCases.flatMap(({ rules }) => rules))).toEqual(new Set(optedIn));
    expect(optedIn.filter((name) => !LIVE_SECTION.includes(`\`${name}\``))).toEqual([]);
  });

  it("do not include survives-restart", () => {
    const loaded = load({ checks: [{ "survives-restart": "role" }, { "never-decreases": "role" }] });
    expect(isCheckedLive(loaded, "never-decreases role")).toBe(true);
    expect(isCheckedLive(loaded, "survives-restart role")).toBe(false);
  });

  it("can be asked for by name", () => {
    const loaded = load({ checks: ["all", { never: { role: "leader" } }] });
    const names = ["election-safety", "no-failed-exit", "never role=leader", "vote-durability", "unknown"];
    expect(names.filter((name) => isCheckedLive(loaded, name))).toEqual(names.slice(0, 3));
  });

  it("do not include leads-to, whose run must be continued", () => {
    const leadsTo = { from: "n1 POST /orders", id: "json.id", call: "n2 POST /charges" };
    const loaded = load({ checks: [{ "leads-to": leadsTo }] });
    const names = [loaded.scenario.checks]
      .flat()
      .flatMap(leadsRulesOf)
      .map(({ name }) => name);
    expect(names.map((name) => [name.split(" ")[0], isCheckedLive(loaded, name)])).toEqual([["leads-to", false]]);
  });

  /** Reviews a violation at 8 s, and an expectation that was not met between 7 s and 8 s. */
  function review(
    live: "safety" | "timing" | "deadline",
    stallsMs: readonly (readonly [number, number])[],
  ): RunFindings {
    const faults = [{ id: "cut", kind: "pause", node: "n1", at: "7s" }];
    const { scenario } = load({
      faults,
      expect: [{ node: "n1", state: { role: "leader" }, within: "1s", after: "cut.start" }],
    });
    const rules = new LiveRules(
      scenario,
      stallsMs.map(([from, until]) => ({ from: from * 1_000, until: until * 1_000 })),
    );
    rules.admit(
      defineChecker("rule", { title: "", rule: "", live, triggers: [], create: () => ({ on: () => undefined }) }),
    );
    const verdict = {
      checker: "rule",
      verdict: "violated",
      violation: { time: 8_000_000, message: "it was late" },
    } as Verdict;
    const missed = { undecided: false, outcome: { text: "n1 leads", held: false, at: 8_000_000 } };
    return rules.review({
      verdicts: [verdict],
      expects: [missed],
      faults: [],
      unproven: [],
      unmatched: [],
      warnings: [],
      notes: [],
    });
  }

  it.each([
    { stalls: [], verdict: "violated", isUndecided: false },
    {
      stalls: [
        [1_000, 2_900],
        [8_100, 9_000],
      ],
      verdict: "violated",
      isUndecided: false,
    },
    {
      stalls: [
        [7_200, 7_400],
        [7_200, 7_400],
        [7_200, 7_400],
      ],
      verdict: "violated",
      isUndecided: true,
    },
    { stalls: [[4_000, 4_600]], verdict: "inconclusive", isUndecided: false },
    { stalls: [[7_950, 8_010]], verdict: "inconclusive", isUndecided: true },
  ] as const)("call a missed deadline $verdict after the stalls $stalls", ({ stalls, verdict, isUndecided }) => {
    const { verdicts, expects } = review("deadline", stalls);
    expect(verdicts[0]?.verdict).toBe(verdict);
    expect(expects[0]?.undecided).toBe(isUndecided);
  });

  it("doubt a violation of timing only for a stall at its moment", () => {
    expect(review("timing", [[0, 7_800]]).verdicts[0]?.verdict).toBe("violated");
    expect(review("timing", [[7_950, 8_010]]).verdicts[0]?.verdict).toBe("inconclusive");
  });

  it("keep a violation of safety, whatever the lag", () => {
    expect(review("safety", [[0, 9_000]]).verdicts[0]?.verdict).toBe("violated");
  });
});

describe("the result of a live run", async () => {
  const folder = testFolder();
  const simulated = await runScenario(load({ duration: "1s" }), { seed: 1 });
  const live = {
    lagMs: { median: 1, p99: 2, max: 3 },
    lostFrames: 0,
    loadAverage: 1,
    kernel: "Linux",
    heldSyncs: false,
    unchecked: [],
  };
  const result: RunResult = { ...simulated.result, source: { path: "a.yaml", sha256: "" }, digest: "", live };
  mkdirSync(join(folder.path, "run"));
  folder.write("run/result.json", JSON.stringify(result));
  folder.write("a.yaml", "name: a\nnodes: [{ program: ha-node }]\nduration: 1s\n");

  it("is printed without a digest or a replay", () => {
    const text = consoleReport({ result });
    expect(text).toContain("rerun  faultline run a.yaml --seed 1 --live");
    expect(text).not.toMatch(/digest|replay/);
  });

  it("is refused by replayRun", async () => {
    await expect(replayRun({ result })).rejects.toMatchObject({ code: "RESULT_LIVE" });
  });

  it.each([
    ["replay run", "RESULT_LIVE"],
    ["shrink run", "RESULT_LIVE"],
    ["diff run run", "RESULT_LIVE"],
    ["run a.yaml --live --verify", "--verify cannot be used with --live"],
    ["sweep a.yaml --live", "Only faultline run takes --live"],
    ["explore a.yaml --live", "Only faultline run takes --live"],
  ])("is refused by faultline %s", async (line, words) => {
    const { code, stderr } = await faultlineInProcess(folder.path, line.split(" "));
    expect(stderr).toContain(words);
    expect(code).toBe(2);
  });
});
