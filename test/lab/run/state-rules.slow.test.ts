import { describe, expect, it } from "vitest";
import { fingerprintOf } from "../../../src/examine/failure/failure.ts";
import { shrinkScenario } from "../../../src/search/shrink/shrink-scenario.ts";
import { casesOf } from "../../../src/output/results/run-cases.ts";
import { consoleReport } from "../../../src/output/console/console-report.ts";
import { defineProgram, defineScenario, runScenario, type ScenarioInput } from "../../../src/index.ts";
import { leaseServer, leaseWorker } from "./lock-cluster.ts";

const nodes = [
  { program: leaseServer, count: 1, prefix: "s" },
  { program: leaseWorker, count: 3 },
];
const oneHolder = { "at-most-one": { lock: "held" } };
const seeds = Array.from({ length: 20 }, (_, i) => String(i + 1));

async function verdictsOf(scenario: ScenarioInput, seed: string) {
  const { result } = await runScenario(scenario, { seed });
  return result.verdicts;
}

describe("at-most-one", () => {
  const paused = defineScenario({
    name: "paused-holder",
    nodes,
    faults: [{ id: "stall", kind: "pause", node: "random(1)", at: ["2s", "8s"], for: "3s" }],
    checks: [oneHolder, "eventually lock=held within=5s after=stall.stop"],
    duration: "12s",
  });

  it("finds the second holder that a pause makes, and names the pause, in the verdict and in the lines that say why", async () => {
    const failing: string[] = [];
    for (const seed of seeds) {
      const { result, trace } = await runScenario(paused, { seed, keepTrace: true });
      const { verdict, violation } = result.verdicts[0]!;
      if (verdict !== "violated") continue;
      failing.push(seed);
      expect(violation?.message).toMatch(
        /^(n\d) became lock=held at \S+ s while (n\d) still was, since \S+ s, because \2 has been paused since \S+ s by the fault "stall"$/,
      );
      expect(consoleReport({ result, trace })).toMatch(/because[\s\S]+fault stall \(pause\)/);
      expect(fingerprintOf(result, trace!)).toBe("at-most-one lock=held:state:delivered");
    }
    expect(failing.length).toBeGreaterThan(2);
    const shrunk = await shrinkScenario(paused, { seed: failing[0]! });
    expect(shrunk.scenario.faults).toMatchObject([{ id: "stall", kind: "pause" }]);
    expect(shrunk.scenario.checks).toEqual([oneHolder]);
  });

  it("holds for the same program in 20 seeds in which nobody is paused", async () => {
    const cut = defineScenario({
      name: "cut-holder",
      nodes,
      faults: [{ kind: "partition", shape: "isolate", node: "random(1)", at: ["2s", "8s"], for: "1s" }],
      checks: [oneHolder],
      duration: "12s",
    });
    for (const seed of seeds) expect(await verdictsOf(cut, seed)).toMatchObject([{ verdict: "holds" }]);
  });
});

describe("rules about states", () => {
  const moody = defineProgram("moody-node", ({ id, timers, observer }) => {
    observer.state("mode", "safe");
    observer.state("ready", "no");
    timers.create("ready", () => observer.state("ready", "yes")).arm(100);
    if (id === "n2") timers.create("unsafe", () => observer.state("mode", "unsafe")).arm(2_000);
    if (id === "n3") timers.create("stuck", () => observer.state("ready", "no")).arm(3_000);
  });
  const run = (...checks: NonNullable<ScenarioInput["checks"]> & unknown[]) =>
    runScenario(defineScenario({ name: "moody", nodes: [{ program: moody, count: 3 }], checks, duration: "5s" }), {
      seed: "1",
    });

  it("are each their own verdict, in the order of the list, and each catches its bug", async () => {
    const { result } = await run(
      { always: { mode: "safe" } },
      { always: { mode: "safe", node: "n1" } },
      "never mode=unsafe",
      { eventually: { "all-of": "all", ready: "yes", within: "1s" } },
      { eventually: { ready: "yes", within: "1s" } },
    );
    expect(result.verdicts.map(({ checker, verdict, violation }) => [checker, verdict, violation?.message])).toEqual([
      ["always mode=safe", "violated", "n2 became mode=unsafe at 2.000 s"],
      ["always mode=safe node=n1", "holds", undefined],
      ["never mode=unsafe", "violated", "n2 became mode=unsafe at 2.000 s"],
      [
        "eventually ready=yes all-of=all within=1s",
        "violated",
        "not all of n1, n2, n3 were ready=yes from 3.000 s to 4.000 s",
      ],
      ["eventually ready=yes within=1s", "holds", undefined],
    ]);
    expect(result.exitCode).toBe(1);
    expect(casesOf(result).map(({ path }) => path)).toContainEqual(["checks", 3]);
  });

  it("make no run green whose states nobody recorded, beside `all` neither", async () => {
    for (const checks of [[oneHolder], ["all", oneHolder]] as const) {
      const { result } = await run(...checks);
      expect(result).toMatchObject({ outcome: "inconclusive", exitCode: 3 });
      expect(result.verdicts.at(-1)).toMatchObject({
        checker: "at-most-one lock=held",
        verdict: "inconclusive",
        reason: 'no node recorded "lock"',
      });
    }
  });
});
