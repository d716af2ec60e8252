import { expect, it } from "vitest";
import { adviseOnShards, describeEstimate, estimateTimeLeft } from "../../src/cli/suite-estimate.ts";

const row = (...seconds: number[]) => ({
  needed: 8,
  outcomes: seconds as never[],
  wallTimesMs: seconds.map((time) => time * 1_000),
});

it("does not estimate from one timing, and does not extrapolate a slow first timing", () => {
  expect(estimateTimeLeft([row(1), row()], 1)).toBeUndefined();
  expect(estimateTimeLeft([row(9, 9, 9), row(), row()], 1)).toBeUndefined();
  expect(estimateTimeLeft([row(20), row(1), row(1)], 1)).toBe(21_000);
  expect(estimateTimeLeft([row(20, 2)], 4)).toBe(12_000);
});

it("estimates the rows that have had no timing from a few other rows, but does not announce that", () => {
  const rows = [row(20, 2, 2), row(2), row(2), row()];
  expect(estimateTimeLeft(rows, 1)).toBe((5 + 7 + 7 + 8) * 2_000);
  expect(describeEstimate({ rows, weights: [1, 1, 1, 1], workers: 1, planMs: 0 })).toBeUndefined();
});

const table = (seconds: number[]) => ({
  rows: seconds.map((time) => row(time)),
  weights: seconds,
  workers: 2,
  planMs: 20_000,
});
const thirty = (seconds: number) => table(Array<number>(30).fill(seconds));

it("announces only a long wait", () => {
  expect(describeEstimate(thirty(0.1))).toBeUndefined();
  expect(describeEstimate(thirty(5))).toBe("The remaining timings will take about 9 min on 2 workers.");
});

it("counts the jobs for three minutes, or for the longest row", () => {
  expect(adviseOnShards(thirty(1))).toBeUndefined();
  // Eight rows of 40 s on two cores, after 20 s of planning.
  expect(adviseOnShards(thirty(5))).toMatch(/ 4 jobs .* about 3 min.*"shard: \[1, 2, 3, 4\]"/);
  // One row takes 280 s, so a job can have only one row for each core.
  expect(adviseOnShards(thirty(35))).toMatch(/ 15 jobs .* about 5 min/);
});
