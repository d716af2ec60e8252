import { expect, it } from "vitest";
import { runScenario, type ScenarioInput } from "../../../src/index.ts";

async function runCut(length: readonly string[], seed: number) {
  const faults = [{ kind: "partition", shape: "isolate", node: "n1", at: "100ms", for: length }];
  const scenario = { name: "cut", nodes: [{ program: "ha-node", count: 3 }], faults, duration: "1s" };
  return (await runScenario(scenario as ScenarioInput, { seed })).result.faults[0]!;
}

it("lets the seed pick the duration of a fault from a range, and reports that duration", async () => {
  const lengthsMs = new Set<number>();
  for (const seed of [1, 2, 3, 4]) {
    const { startedAt, stoppedAt, spec } = await runCut(["200ms", "600ms"], seed);
    const lengthMs = (stoppedAt - startedAt) / 1_000;
    expect(lengthMs).toBeGreaterThanOrEqual(200);
    expect(lengthMs).toBeLessThanOrEqual(600);
    expect(spec).toMatchObject({ for: `${lengthMs}ms` });
    lengthsMs.add(lengthMs);
  }
  expect(lengthsMs.size).toBe(4);
});

it("refuses a range that begins with the longer duration", async () => {
  await expect(runCut(["600ms", "200ms"], 1)).rejects.toThrow("[shortest, longest]");
});
