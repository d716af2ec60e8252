import { describe, expect, it } from "vitest";
import { defineProgram, defineScenario, runScenario, type Assumption, type Verdict } from "../../src/index.ts";
import { CheckerSet } from "../../src/lab/checkers/checker-set.ts";
import * as engine from "../../src/lab/checkers/checker.ts";
import { replayTrace } from "../../src/trace/listeners.ts";

const AWAKE: Assumption = { text: "A node is not paused.", brokenBy: ["pause"], coveredBy: ["witness"] };

/** Records `late` at 3 s and at 6 s. */
const sleeper = defineProgram("sleeper", ({ timers, observer }) => {
  for (const ms of [3_000, 6_000]) timers.create(`late-${ms}`, () => observer.point("late", {})).arm(ms);
});

/** Each `late` is a violation, which a pause in the 2 s before it explains. */
function definePunctual(assumption: Assumption): engine.Checker {
  return engine.defineChecker("punctual", {
    title: "Nodes are punctual",
    rule: "No node is late.",
    assumptions: [assumption],
    triggers: ["point:late"],
    create: (context) => ({
      on({ id, time, node }) {
        if (node !== "n1") return;
        context.judged();
        const violation = { record: id, time, nodes: [node], message: `${node} was late`, expected: "", observed: "" };
        context.violated(violation, { assumption, from: time - 2_000_000 });
      },
    }),
  });
}

function defineWitness(node: string): engine.Checker {
  return engine.defineChecker("witness", {
    title: "Witness",
    rule: "Nothing came of it.",
    triggers: ["point:late"],
    create: (context) => ({
      on() {
        context.judged();
        context.covers(node);
      },
    }),
  });
}

interface Trial {
  readonly pauses: readonly (readonly [node: string, at: string])[];
  readonly catalogue?: readonly engine.Checker[];
  readonly checks?: "all" | readonly string[];
  readonly isStrict?: boolean;
}

async function judge({
  pauses,
  catalogue = [definePunctual(AWAKE)],
  checks = "all",
  isStrict = false,
}: Trial): Promise<Verdict> {
  const faults = pauses.map(([node, at], i) => ({ kind: "pause" as const, id: `nap${i}`, node, at, for: "100ms" }));
  const scenario = defineScenario({
    name: "late",
    nodes: [{ program: sleeper, count: 2 }],
    faults,
    duration: "7s",
  });
  const { result, trace } = await runScenario(scenario, { seed: "1", keepTrace: true });
  const facts = result.faults.map(({ id, kind, spec }) => ({ id, kind, spec, family: "processes" }));
  const run = { nodes: result.nodes, faults: facts, endTime: result.endTime, bounds: {}, isStrict };
  const set = new CheckerSet({ run, checks, catalogue });
  replayTrace(trace as NonNullable<typeof trace>, set.listeners);
  return set.finish(result.endTime)[0] as Verdict;
}

const BOTH_EXPLAINED = [
  ["n1", "2s"],
  ["n1", "5s"],
] as const;

describe("a violation that a fault explains", () => {
  it("passes with a warning that names the fault, and is stored", async () => {
    const verdict = await judge({ pauses: BOTH_EXPLAINED });
    expect(verdict.verdict).toBe("holds");
    expect(verdict.warnings?.[0]).toBe(
      'n1 was late; tolerated because n1 was paused from 2.000 s to 2.100 s (fault "nap0")',
    );
    expect(verdict.tolerated).toHaveLength(2);
    expect(verdict.tolerated?.[1]).toMatchObject({
      assumption: AWAKE.text,
      disturbance: { kind: "pause", nodes: ["n1"], from: 5_000_000, until: 5_100_000, fault: "nap1" },
      handling: "warning",
      count: 1,
      violations: [{ nodes: ["n1"], message: "n1 was late" }],
    });
  });

  it("does not explain a later violation", async () => {
    const verdict = await judge({ pauses: [["n1", "2s"]] });
    expect(verdict.verdict).toBe("violated");
    expect(verdict.violation?.time).toBeGreaterThanOrEqual(6_000_000);
  });

  it("is a violation if the fault was on another node", async () => {
    const verdict = await judge({
      pauses: [
        ["n2", "2s"],
        ["n2", "5s"],
      ],
    });
    expect(verdict.verdict).toBe("violated");
    expect(verdict.tolerated).toBeUndefined();
  });

  it("is a violation if the fault is of another kind", async () => {
    const catalogue = [definePunctual({ ...AWAKE, brokenBy: ["clock-step"] })];
    expect((await judge({ pauses: BOTH_EXPLAINED, catalogue })).verdict).toBe("violated");
  });

  it.each([{ checks: ["punctual"] }, { isStrict: true }])("is inconclusive with %j", async (options) => {
    const verdict = await judge({ pauses: BOTH_EXPLAINED, ...options });
    expect(verdict.verdict).toBe("inconclusive");
    expect(verdict.reason).toContain("tolerated because n1 was paused");
  });

  it("is only counted if another rule shows that it was harmless, also in a strict run", async () => {
    const catalogue = [definePunctual(AWAKE), defineWitness("n1")];
    const verdict = await judge({ pauses: BOTH_EXPLAINED, catalogue, isStrict: true });
    expect(verdict.verdict).toBe("holds");
    expect(verdict.warnings).toBeUndefined();
    expect(verdict.tolerated?.[0]).toMatchObject({ handling: "counted", coveredBy: ["witness"] });
  });

  it("is not covered by a rule that checked only other nodes", async () => {
    const verdict = await judge({ pauses: BOTH_EXPLAINED, catalogue: [definePunctual(AWAKE), defineWitness("n2")] });
    expect(verdict.warnings).toHaveLength(2);
  });

  it("is only counted if the rule expects it", async () => {
    const catalogue = [definePunctual({ ...AWAKE, isExpected: true })];
    const verdict = await judge({ pauses: BOTH_EXPLAINED, catalogue, checks: ["punctual"] });
    expect(verdict.verdict).toBe("holds");
    expect(verdict.tolerated?.map(({ handling }) => handling)).toEqual(["counted", "counted"]);
  });

  it("is an error of the rule if it has not declared the assumption", async () => {
    const catalogue = [{ ...definePunctual(AWAKE), assumptions: [] }];
    await expect(judge({ pauses: [], catalogue })).rejects.toThrow("an assumption that it does not declare");
  });
});
