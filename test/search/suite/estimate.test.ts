import { expect, it } from "vitest";
import { describeEstimate, estimateTimeLeft } from "../../../src/cli/suite-estimate.ts";

const row = (...seconds: number[]) => ({
  needed: 8,
  outcomes: seconds as never[],
  wallTimesMs: seconds.map((time) => time * 1_000),
});

it("waits for the first timing of each row, and does not extrapolate a slow first timing", () => {
  expect(estimateTimeLeft([row(1), row()], 1)).toBeUndefined();
  expect(estimateTimeLeft([row(20), row(1), row(1)], 1)).toBe(21_000);
  expect(estimateTimeLeft([row(20, 2)], 4)).toBe(12_000);
});

it("counts the jobs for three minutes, or for the longest row", () => {
  const describe = (seconds: number) => describeEstimate(Array(30).fill(row(seconds)), { workers: 2, planMs: 20_000 });
  expect(describe(0.1)).toBeUndefined();
  expect(describe(5)).toMatch(/about 9 min on 2 workers.* 4 jobs .* about 3 min/);
  expect(describe(35)).toMatch(/ 15 jobs .* about 5 min/);
});
