import { expect, it } from "vitest";
import { runScenario } from "../../src/examine/examine.ts";
import { defineScenario } from "../../src/index.ts";
import { buildModel } from "../../src/report/model/build-model.ts";

it("draws faults that overlap in rows of their own, and uses a row again once it is free", async () => {
  const scenario = defineScenario({
    name: "overlapping",
    nodes: [{ program: "ha-node", count: 3 }],
    faults: [
      { id: "long", kind: "pause", node: "n1", at: "100ms", for: "600ms" },
      { id: "during", kind: "pause", node: "n2", at: "200ms", for: "100ms" },
      { id: "later", kind: "pause", node: "n3", at: "400ms", for: "100ms" },
      { id: "after", kind: "pause", node: "n2", at: "800ms", for: "100ms" },
    ],
    duration: "1s",
  });
  const { result, trace } = await runScenario(scenario, { seed: "1", keepTrace: true });
  const rows = Object.fromEntries(buildModel(result, trace!).faults.map(({ id, row }) => [id, row]));
  expect(rows).toEqual({ long: 0, during: 1, later: 1, after: 0 });
});
