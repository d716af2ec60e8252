import { expect, it } from "vitest";
import { defineProgram, defineScenario, runScenario } from "../../../src/index.ts";

const spins = defineProgram("spins", () => {
  for (let i = 0; i >= 0;) i = 1;
});
const rearms = defineProgram("rearms", ({ timers }) => {
  const timer = timers.create("later", () => {
    timer.arm(0);
  });
  timer.arm(0);
});

it.each([
  [spins, "DRAIN_WITHOUT_END", 5],
  [rearms, "TIME_STANDS_STILL", 9],
])("ends code that goes on for ever, and names its line (%$)", async (program, code, line) => {
  const scenario = defineScenario({
    name: "forever",
    nodes: [{ program }],
    duration: "1s",
    limits: { cpuPerEvent: "300ms" },
  });
  const { result } = await runScenario(scenario, { seed: "1" });
  expect(result).toMatchObject({ outcome: "inconclusive", exitCode: 3, error: { code, node: "n1" } });
  expect(result.error?.message).toMatch(/raise limits\.(cpuPerEvent|eventsAtOnce)/);
  expect(result.error?.message).toContain(`test/lab/run/spinning.real.test.ts:${String(line)}:`);
});
