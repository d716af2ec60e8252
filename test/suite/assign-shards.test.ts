import * as fc from "fast-check";
import { expect, it } from "vitest";
import { assignShards } from "../../src/suite/shard.ts";

it("deals tests of equal weight to the shards in turn", () => {
  expect(assignShards([1, 1, 1, 1, 1], 3)).toEqual([1, 2, 3, 1, 2]);
});

it("keeps any two shards within the weight of one test", async () => {
  const weights = fc.array(fc.integer({ min: 0, max: 1_000 }), { minLength: 1, maxLength: 60 });
  await fc.assert(
    fc.property(weights, fc.integer({ min: 1, max: 8 }), (all, count) => {
      const shards = assignShards(all, count);
      const loads = Array.from({ length: count }, (_, i) =>
        all.reduce((sum, weight, test) => sum + (shards[test] === i + 1 ? weight : 0), 0),
      );
      expect(loads.reduce((a, b) => a + b)).toBe(all.reduce((a, b) => a + b));
      expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(Math.max(...all));
    }),
  );
});
