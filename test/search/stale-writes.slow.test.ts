// A protected write that is held back across a takeover: the rule under written faults, and the search within a budget.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { surveyScenario } from "../../src/examine/discovery.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import type { FaultInput, ScenarioInput } from "../../src/lab/scenario/model.ts";
import type { RunResult } from "../../src/results/result.ts";
import { DrawnRuns } from "../../src/search/strategies/drawn-runs.ts";

const PROGRAMS = join(import.meta.dirname, "../verdicts/metamorphic/programs");
const ACCEPTED = "store accepted a write with a stale fencing token";
const SEARCH_RUNS_MAX = 60;

const WRITE = "w -> store POST /rows";
const hold = (length: string) => ({ kind: "hold", node: "caller", at: { before: WRITE, nth: 5 }, for: length });
// A restart ends all connections, and so does the store's timeout for idle ones. A write that is still connecting survives both.
const RESET = { kind: "reset", links: [["caller", "callee"]], at: { before: WRITE, nth: 5 } };
// The store restarts after the first write of the next holder, which must not tell it the new token again.
const RESTART = [
  { kind: "kill", node: "callee", at: { after: WRITE, nth: 6 }, for: "200ms" },
  { kind: "pause", node: "caller", at: { after: WRITE, nth: 6 }, for: "3s" },
];

const BUGS = [
  { title: "checks no token", bug: "yes", scale: 1, faults: [hold("2900ms")] },
  {
    title: "checks no token, with a takeover that outlasts an idle connection",
    bug: "yes",
    scale: 3,
    faults: [hold("9s"), RESET],
  },
  {
    title: "forgets its highest token in a restart",
    bug: "forgets",
    scale: 1,
    faults: [hold("2900ms"), RESET, ...RESTART],
  },
];

function createScenario(bug: string, scale: number): ScenarioInput {
  return {
    name: "tokens",
    nodes: [
      { name: "redis", program: "redis" },
      { name: "store", run: join(PROGRAMS, "token-store.mjs"), env: { BUG: bug, REFUSAL: 200 } },
      { name: "w", count: 2, run: join(PROGRAMS, "holder.mjs"), env: { SHAPE: "fence", SCALE: scale } },
    ],
    duration: "4s",
  };
}

const findVerdict = ({ verdicts }: RunResult) => verdicts.find(({ checker }) => checker === "no-stale-token")!;

describe.each(BUGS)("a resource that $title", ({ bug, scale, faults }) => {
  async function runWritten(planted: string) {
    const scenario = { ...createScenario(planted, scale), faults: faults as FaultInput[], duration: `${7 * scale}s` };
    return findVerdict((await runScenario(scenario, { seed: "1" })).result);
  }

  it("fails under written faults", async () => {
    expect((await runWritten(bug)).violation?.headline).toBe(ACCEPTED);
  });

  it("passes once it refuses the write, even in the body of a success", async () => {
    expect((await runWritten("")).verdict).toBe("holds");
  });

  it(`is found within ${SEARCH_RUNS_MAX} runs`, async () => {
    const loaded = toLoadedScenario(createScenario(bug, scale));
    const search = new DrawnRuns(loaded, (await surveyScenario(loaded)).survey);
    let headline: string | undefined;
    for (let seed = 1; seed <= SEARCH_RUNS_MAX && headline === undefined; seed++) {
      const { result } = await search.run({ seed: String(seed) }, { mayChangeLoad: true });
      headline = findVerdict(result).violation?.headline;
    }
    expect(headline).toBe(ACCEPTED);
  });
});
