// The metrics against the true costs of generated programs. `npm run bench:costs` scores any other set of them.
import { expect, it } from "vitest";
import { runScenario } from "../../src/index.ts";
import { longCount } from "../long-count.ts";
import { draw, UNEVEN_FAMILIES } from "./generate.mjs";
import { scoreRun, sumScores, type ScoredRun } from "./score.mjs";

const FAMILIES = 21;

async function score(set: string, count: number) {
  const runs: ScoredRun[] = [];
  for (let index = 0; index < count; index++) runs.push(await scoreRun(runScenario, { set, index }));
  return sumScores(runs);
}

it("measures one program of each family", async () => {
  const { right, falseZeros, falseOutages } = await score("gate", FAMILIES);
  expect(Object.keys(right).sort()).toEqual(["downtime", "lost", "recovery", "repeated", "unserved", "wait"]);
  for (const [metric, { count, of }] of Object.entries(right))
    expect(count, metric).toBeGreaterThanOrEqual(Math.floor(0.9 * of));
  expect(falseZeros.count).toBe(0);
  expect(falseOutages.count).toBe(0);
});

it("keeps its score for idle replicas and small shards whose jobs come regularly", async () => {
  const runs: ScoredRun[] = [];
  for (let index = 0; index < 30; index++)
    if (draw("gate", index, UNEVEN_FAMILIES).config.arrival === "regular")
      runs.push(await scoreRun(runScenario, { set: "gate", index, isUneven: true }));
  expect(sumScores(runs).right["downtime"]).toEqual({ count: 15, of: 19 });
});

it("is right in nine of ten runs", { timeout: 1_800_000 }, async () => {
  const runs = longCount({ release: 10 * FAMILIES, full: 40 * FAMILIES });
  const { right, falseZeros, falseOutages } = await score("first-result", runs);
  for (const [metric, { count, of }] of Object.entries(right)) expect(count / of, metric).toBeGreaterThanOrEqual(0.9);
  expect(falseZeros.count / falseZeros.of).toBeLessThanOrEqual(0.02);
  expect(falseOutages.count / falseOutages.of).toBeLessThanOrEqual(0.02);
});
