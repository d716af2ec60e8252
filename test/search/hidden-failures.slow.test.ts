import { describe, expect, it } from "vitest";
import { recheck } from "../../src/plans/generate-plan.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { findGoal } from "../../src/search/confirm/goal.ts";
import { runRegressionCase } from "../../src/search/findings/corpus.ts";
import { judgeEveryExit, judgeViolations } from "../../src/runner/failures/judges.ts";
import { createRerun } from "../../src/runner/failures/trial.ts";
import { openRunner } from "../../src/search/shrink/candidate-runner.ts";
import { shrinkFailure } from "../../src/search/shrink/finding.ts";
import { judgeSeed, SeenFailures } from "../../src/search/sweep/judge-seed.ts";
import { describeViolation } from "../../src/results/headline.ts";
import { project } from "../lab/stack/project.ts";

const { load, run } = project({
  // Each pause lowers `easy`, and the second one `hard`. With THROWS, each has its own error.
  "member.cjs": `
    let last = performance.now();
    let pauses = 0;
    console.log("easy 5\\nhard 5");
    setInterval(() => {
      const length = performance.now() - last;
      last = performance.now();
      if (length < 300) return;
      if (process.env.THROWS && length < 800) throw new Error("short pause of " + length);
      if (process.env.THROWS) throw new RangeError("long pause");
      console.log("easy 1");
      if (++pauses === 2) console.log("hard 1");
    }, 100);`,
  "logs.cjs": `console.log("7:M 05 Jan 2026 10:00:01.123 # " + "and so on ".repeat(7) + "corrupt");`,
});

const pause = (second: number, length = "500ms") =>
  `{ id: p${second}, kind: pause, node: n, at: ${second}s, for: ${length} }`;
const TWO_RULES = `
  nodes: [{ name: n, run: ./member.cjs, observe: { easy: 'easy (\\d+)', hard: 'hard (\\d+)' } }]
  faults: [${[pause(1), pause(2, "50ms"), pause(3), pause(5)].join()}]
  checks: [{ never-decreases: easy }, { never-decreases: hard }]
  duration: 60s`;
const throwing = (...faults: string[]) => `
  nodes: [{ name: n, run: ./member.cjs, env: { THROWS: "1" }, restart: and-report }]
  faults: [${faults.join()}]
  duration: 6s`;
const SHRINKING = { seed: "1", judge: judgeViolations, goal: "cause" } as const;

it("a trial ends at its violation", async () => {
  const loaded = await load(TWO_RULES);
  const { runner } = (await openRunner(loaded, SHRINKING))!;
  const judged = (await runner.run(loaded.input))!;
  expect(runner.select(judged)).toBeDefined();
  expect(judged.run.result.endTime).toBeLessThanOrEqual(2_000_000);
});

describe("a rule that fails after another one", () => {
  it("gets a finding with its own faults and fingerprint, and earlier files keep theirs", async () => {
    const loaded = await load(TWO_RULES);
    const { input } = (await shrinkFailure(loaded, { ...SHRINKING, rule: "never-decreases hard", runs: 0 }))!;
    expect(input.found.rule).toBe("never-decreases hard");
    expect(input.found.fingerprint).toMatch(/^never-decreases hard:/);
    const fingerprint = input.found.fingerprint.replace("hard", "easy");
    for (const found of [input.found, { ...input.found, fingerprint }])
      expect((await runRegressionCase(recheck(loaded, { ...input, found }), "1")).fingerprint).toBe(found.fingerprint);
    const again = await shrinkFailure(recheck(loaded, input), { ...SHRINKING, judge: judgeEveryExit });
    expect(again?.input.found.needs).toEqual(["p1", "p3"]);
  });
});

describe("the failures of a seed", () => {
  async function judge(yaml: string, known?: SeenFailures) {
    const loaded = await load(yaml);
    const first = await runScenario(loaded, { seed: "1", keepTrace: known !== undefined, isBrief: true });
    let reruns = 0;
    const { failed } = await judgeSeed(
      { ...first, written: () => loaded, family: "pauses" },
      { judge: judgeViolations, rerun: (scenario) => (reruns++, createRerun("1")(scenario)), known },
    );
    known?.addRun(failed.map(({ failure }) => failure));
    return { failed, failures: failed.map(({ failure }) => failure), reruns };
  }

  it("include a crash that comes after another one", async () => {
    const { failed } = await judge(throwing(pause(1), pause(3, "1s"), pause(5)));
    expect(failed.map(({ crash }) => crash)).toEqual(["Error: short pause of #", "RangeError: long pause"]);
    expect(failed[1]?.written().input.allowErrors).toEqual(["Error: short pause of"]);
  });

  it("are the same without the repetition, which only a new signature gets", async () => {
    const known = new SeenFailures();
    const plain = await judge(TWO_RULES);
    expect(plain.failures[0]?.also).toMatchObject([{ rule: "never-decreases hard", isApart: true }]);
    expect(await judge(TWO_RULES, known)).toMatchObject({ failures: plain.failures, reruns: 1 });
    expect(await judge(TWO_RULES, known)).toMatchObject({ failures: plain.failures, reruns: 0 });
  });
});

it("confirm awaits the crash of a fixed finding, and no other one", async () => {
  const loaded = await load(throwing(pause(1)));
  const { input } = (await shrinkFailure(loaded, SHRINKING))!;
  const fixed = recheck(loaded, { ...input, faults: [] });
  const goal = findGoal(fixed, await runScenario(fixed, { seed: "1", keepTrace: true }));
  expect(goal).toMatchObject({ name: "no-uncaught-exception", simulated: undefined });
  expect(goal?.findIn(await run(throwing(pause(2, "400ms"))))).toContain("short pause");
  expect(goal?.findIn(await run(throwing(pause(2, "1s"))))).toBeUndefined();
});

it("quotes the end of a long line in place of its date", async () => {
  const { result } = await run(`
    nodes: [{ name: n, run: ./logs.cjs, observe: { data=bad: corrupt } }]
    checks: [{ never: { data: bad } }]
    duration: 1s`);
  const verdict = result.verdicts.find(({ violation }) => violation)!;
  expect(describeViolation(verdict, result)).toMatch(/^and so on .* corrupt$/);
});

it("warns of a placeholder that only a command gets", async () => {
  const { result } = await run(`
    nodes: [{ name: n, run: ./logs.cjs, env: { NAME: "{name}", SCRIPT: "\${name}", ID: "{id}" } }]
    duration: 1s`);
  expect(result.warnings?.filter(({ kind }) => kind === "setup")).toMatchObject([
    { text: expect.stringContaining("The variable NAME keeps the text {name}") },
  ]);
});
