// Each classic mistake is reported by one row at six requests a second, and its correct form survives that row.
import { describe, expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import { MISTAKES, writeScenario } from "./generate.mjs";
import { agrees, openCluster } from "./score.ts";

const ISOLATED = "the leader of n is isolated";
const BOTH = /both acknowledged writes for \d/;

const VOTER = "a voter of n restarts during a cut";
const STALE = /returned .* after a write/;

/** The mistake, the workload, the row, its verdict, its reason, and the first timing that shows it. */
const CASES: [string, string, string, string, RegExp, number?][] = [
  ["no-quorum-check", "http", ISOLATED, "failed", BOTH],
  ["unleased-reads", "marked", ISOLATED, "failed", STALE],
  ["no-pre-vote", "register", "the link of a follower of n flaps", "warned", /lost its leadership/],
  ["deaf-leader-stays", "http", "the leader of n cannot receive", "failed", /A connected majority served nothing/],
];
const FURTHER_CASES: typeof CASES = [
  ["wall-clock-lease", "register", `${ISOLATED} while its clock goes back`, "failed", STALE],
  ["no-quorum-check", "register", ISOLATED, "failed", BOTH],
  ["early-ack", "http", ISOLATED, "failed", BOTH],
  ["unleased-reads", "register", ISOLATED, "failed", STALE],
  ["deaf-leader-stays", "register", "the leader of n cannot receive", "failed", /A connected majority served nothing/],
  ["lease-from-ack", "register", "the leader of n is cut off behind slow links", "failed", STALE, 2],
  ["forgets-promise", "register", VOTER, "failed", STALE],
  ["no-catch-up", "register", VOTER, "failed", STALE, 4],
  ["unsaved-state", "register", VOTER, "failed", STALE],
];

async function expectReport([MISTAKE, workload, row, verdict, reason, timing]: (typeof CASES)[number]): Promise<void> {
  const mistaken = await (await openCluster({ ...MISTAKES[MISTAKE], MISTAKE, workload })).play(row, timing);
  expect(mistaken.reason).toMatch(reason);
  expect(mistaken.verdict).toBe(verdict);
  const correct = await (await openCluster({ ...MISTAKES[MISTAKE], workload })).play(row, timing);
  expect(correct.reason ?? correct.verdict).toBe("passed");
}

describe("a cluster with a mistake", () => {
  it.for(CASES)("%s is reported under %s", expectReport);
  it.for(FURTHER_CASES)("%s is reported under %s", expectReport);
});

it("measures an overlap in a cluster without a leader, but shows no two leaders in its row", async () => {
  const { verdict, measured, trial } = await (
    await openCluster({ ELECTION: "gossip", workload: "http" })
  ).play("n1 is isolated");
  // The cut lasts 5.3 s.
  expect(agrees(trial.result.metrics!["overlap"]!.value / 1e6, 5.3)).toBe(true);
  expect(measured.overlap).toBe(0);
  expect(verdict).toBe("passed");
});

it("writes the probes into the scenario, which then repeats the timing", async () => {
  const { play } = await openCluster({ ELECTION: "votes", STANDBY: "refuse", TELL: "term" });
  const { trial, measured } = await play("the leader of n is cut off behind slow links", 2);
  const { result } = await runScenario(trial.written(), { seed: trial.result.seed });
  expect(result.nodes.map(({ id }) => id)).toContain("probe-n3");
  expect(result.digest).toBe(trial.result.digest);
  expect(result.metrics?.["failover"]?.value).toBe(measured.failover * 1e6);
});

it("aims a written fault at the node that alone acknowledges writes", async () => {
  const { incidents: _, ...cluster } = writeScenario({
    ...MISTAKES["no-quorum-check"],
    MISTAKE: "no-quorum-check",
    workload: "http",
  });
  const faults = [{ kind: "partition", shape: "isolate", node: "leader", at: "8s", for: "6s" }];
  const { result } = await runScenario({ ...cluster, faults } as never, { seed: "1" });
  expect(result.metrics?.["overlap"]?.value).toBeGreaterThan(2e6);
});

it("sees the outage after the end of a leader, although its client asks it no more", async () => {
  const { incidents: _, ...cluster } = writeScenario({ ELECTION: "votes", STANDBY: "refuse", workload: "http" });
  const faults = [{ kind: "kill", nodes: ["leader", "any-follower"], at: "8s" }];
  const { result } = await runScenario({ ...cluster, faults } as never, { seed: "1" });
  expect(result.metrics?.["downtime"]).toMatchObject({ isOpen: true, value: expect.toSatisfy((us) => us > 5e6) });
});

it("charts only the refusals of the time in which no node serves", async () => {
  const { play } = await openCluster({ ELECTION: "votes", STANDBY: "refuse", TELL: "nothing", workload: "http" });
  const { chart, trial, truth } = await play("the leader of n cannot receive");
  // The leader's one client sends two requests a second.
  expect(Math.abs(trial.result.metrics!["unserved"]!.value - 2 * truth.downtime)).toBeLessThan(4);
  const red = chart?.failed.filter((count) => count > 0) ?? [];
  expect(red.length).toBeGreaterThan(0);
  expect(red.length).toBeLessThan(8);
});

it("meets a limit on the overlap if it never has two leaders", async () => {
  const { incidents: _, ...cluster } = writeScenario({ ELECTION: "votes", STANDBY: "refuse", TELL: "nothing" });
  const faults = [{ kind: "kill", node: "n1", at: "8s", for: "3s" }];
  const { result } = await runScenario({ ...cluster, faults, expect: [{ metric: "overlap", max: "0s" }] } as never, {
    seed: "1",
  });
  expect([result.expects[0]?.held, result.exitCode]).toEqual([true, 0]);
});
