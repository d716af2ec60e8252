import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  findGaps,
  findStrides,
  RunIndex,
  joinRanges,
  selectShard,
  computeBatchSize,
  splitIntoBatches,
} from "../../../src/search/sweep/plan.ts";
import { scenarioAt } from "../../../src/search/sweep/result.ts";

describe("units and shards", () => {
  it("are a partition of the runs, for any number of runs and shards", async () => {
    const shards = fc.integer({ min: 1, max: 40 });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 300_000 }), shards, (total, of) => {
        const spans = Array.from({ length: of }, (_, i) => selectShard(total, `${String(i + 1)}/${String(of)}`));
        expect(spans[0]?.from).toBe(0);
        expect(spans.at(-1)?.to).toBe(total);
        spans.forEach(({ to }, i) => {
          expect(spans[i + 1]?.from ?? total).toBe(to);
        });
        const units = [...splitIntoBatches(spans, total)];
        expect(joinRanges(units)).toEqual([{ from: 0, to: total }]);
        expect(Math.max(...units.map(({ from, to }) => to - from))).toBeLessThanOrEqual(1_000);
      }),
    );
  });

  it("leave no shard without work while there are units enough", () => {
    for (let index = 1; index <= 4; index++) {
      const { from, to } = selectShard(2_000, `${String(index)}/4`);
      expect(to - from).toBe(500);
    }
    expect(computeBatchSize(2_000)).toBe(20);
    expect(computeBatchSize(10_000_000)).toBe(1_000);
  });

  it("fill exactly what is open, and end where other units end", () => {
    const gaps = findGaps({ from: 0, to: 200 }, [
      { from: 10, to: 13 },
      { from: 4, to: 10 },
      { from: 100, to: 250 },
    ]);
    expect(gaps).toEqual([
      { from: 0, to: 4 },
      { from: 13, to: 100 },
    ]);
    const units = [...splitIntoBatches([{ from: 3, to: 45 }], 2_000)];
    expect(units.map(({ to }) => to)).toEqual([20, 40, 45]);
  });
});

describe("scenarios that share the time of a search", () => {
  const index = (costs: readonly number[]) =>
    new RunIndex({
      seeds: "1..120",
      plans: "search",
      scenarios: findStrides(costs).map((stride, i) => ({ name: `s${i}`, path: "", hash: "", stride })),
    });

  it("get runs in inverse proportion to their costs", () => {
    const places = index([3_000, 1_000, 2_100, 90_000]);
    const runs = [0, 1, 2, 3].map((scenario) => places.countRunsOf(scenario, { from: 0, to: places.total }));
    expect(runs).toEqual([40, 120, 60, 20]);
  });

  it("keep their own failures in the reports", () => {
    const scenarios = [1, 3, 2].map((stride, i) => ({ name: `s${i}`, path: "", hash: "", stride }));
    const result = { plan: { seeds: "1..12", plans: "search", scenarios }, total: 22 } as never;
    expect([0, 1, 2, 3, 4, 5, 6, 7].map((place) => scenarioAt(result, { place }))).toEqual([0, 1, 2, 0, 0, 2, 0, 1]);
  });

  it("each take their seeds in order, and none twice", async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 5 }), (costs) => {
        const places = index(costs);
        const counts = costs.map(() => 0);
        for (let place = 0; place < places.total; place++) {
          const scenario = places.resolveScenario(place);
          expect(places.findPlace(scenario, counts[scenario]!)).toBe(place);
          expect(places.seedOf(place)).toBe(`${++counts[scenario]!}`);
        }
      }),
      { numRuns: 20 },
    );
  });
});
