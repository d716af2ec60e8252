import { expect, it } from "vitest";
import type { SweptScenario } from "../../../src/search/sweep/plan.ts";
import { measureProgress, noteReached } from "../../../src/search/sweep/progress.ts";
import { createSweepResult } from "../../../src/search/sweep/result.ts";
import { EMPTY_STATISTICS, type RunStatistics } from "../../../src/search/sweep/statistics.ts";

const SWEPT: SweptScenario = {
  name: "shop",
  path: "shop.yaml",
  hash: "",
  aims: [{ actions: [], sites: [] }],
  unreachable: ["api -> dns (no fault is permitted there)"],
  incidents: [
    { id: "down", title: "db is down", seed: "incidents-1" },
    { id: "slow", title: "db is slow", seed: "incidents-2" },
    { id: "full", title: "the disk is full", obstacle: "nothing writes" },
  ],
};

/** @param runs  What some runs have had, by their places. */
function search(count: number, runs: Readonly<Record<number, Partial<RunStatistics>>>) {
  const outcomes = Array.from({ length: count }, (_, place) => {
    const run = { ...EMPTY_STATISTICS, runs: 1, ...runs[place] };
    return { tallies: { 0: { ...run, firstRuns: noteReached(SWEPT, run, place) } }, failures: [] };
  });
  const plan = { scenarios: [SWEPT], seeds: `1..${count}`, plans: "search" } as const;
  return measureProgress(createSweepResult(plan, outcomes.reverse(), { spans: [{ from: 0, to: count }] }));
}

const cut = { tactics: { cut: 1 }, tacticEffects: { cut: 1, pause: 0 } };
const properties = [
  { kind: "sometimes", name: "a retry", place: "a.js:1", reached: 1, broken: 0 },
  { kind: "unreachable", name: "a bad state", place: "a.js:2", reached: 0, broken: 0 },
] as const;

it("counts only what the scenario can reach, each at its first run", () => {
  const incidents = { down: { verdict: "passed", seed: "incidents-1", place: 3 } } as const;
  expect(search(6, { 0: cut, 3: { ...cut, incidents, properties }, 5: { properties } })).toMatchObject({
    kinds: [
      { title: "incidents", reached: 1, total: 2 },
      { title: "recipes", reached: 1, total: 2 },
      { title: "assertions", reached: 1, total: 1 },
    ],
    steps: [
      { run: 1, count: 1 },
      { run: 4, count: 2 },
    ],
    advice: "Search longer: 2 of 5 situations not reached yet",
    missedBug: "too few runs to rule out a bug that shows in up to 39% of runs",
  });
});

it("says when a long search has levelled off", () => {
  expect(search(300, { 9: cut })).toMatchObject({
    advice: "It has levelled off: nothing new in the last 290 runs",
    // The rule of three.
    missedBug: "it could still have missed a bug that shows in up to 1% of runs",
  });
  expect(search(300, { 200: cut }).advice).toMatch(/^Search longer/);
});
