import seedrandom from "seedrandom";
import { describe, expect, it } from "vitest";
import { hasEnoughPairs, judgeRatios } from "../bench/ratio.mjs";

const BOUNDS = { limit: 1.1, pairsMin: 2, pairsMax: 6 };
const TRIALS = 1_000;

/** The share of benchmarks that fail, if each pair is off by up to 15 %. */
function findFailureRate(trueRatio: number): number {
  const random = seedrandom("pairs");
  let failures = 0;
  for (let trial = 0; trial < TRIALS; trial++) {
    const ratios: number[] = [];
    while (!hasEnoughPairs([ratios], BOUNDS)) ratios.push(trueRatio * Math.exp(0.15 * (random() - random())));
    if (judgeRatios(ratios, BOUNDS.limit).verdict === "above") failures++;
  }
  return failures / TRIALS;
}

describe("the verdict of the benchmark", () => {
  it("does not fail an unchanged load for noise", () => {
    expect(findFailureRate(1)).toBe(0);
  });

  it("fails a load that is 25 % slower", () => {
    expect(findFailureRate(1.25)).toBeGreaterThan(0.95);
  });

  it("is undecided for one pair, or for an interval around the limit", () => {
    expect(judgeRatios([2], 1.1).verdict).toBe("undecided");
    expect(judgeRatios([1, 1.2, 1.05, 1.1], 1.1).verdict).toBe("undecided");
  });

  it("ends early only if all figures are within the limit", () => {
    const within = [1, 1.01];
    expect(hasEnoughPairs([within, within], BOUNDS)).toBe(true);
    expect(hasEnoughPairs([within, [1.5, 1.51]], BOUNDS)).toBe(false);
  });
});
