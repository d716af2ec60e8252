import { expect, it } from "vitest";
import { defineProgram, runScenario } from "../../../src/index.ts";
import { buildCatalog } from "../../../src/catalog/catalog.ts";
import { findLargest, IDLE } from "../../../src/lab/checkers/meter.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { PACKS } from "../../../src/packs/list.ts";

/** The least CPU time after which a built-in program is suspected. */
const LIMITS = { cpuPerEvent: "2s" };

/** Runs a timer's callback in place of the built-in `redis`. */
async function runAsBuiltIn(callback: () => unknown) {
  const program = defineProgram("redis", ({ timers }) => timers.create("work", callback).arm(100));
  const redis = PACKS.flatMap(({ programs = [] }) => programs).find(({ name }) => name === "redis")!;
  const catalog = buildCatalog([{ name: "broken", programs: [{ ...redis, load: async () => program }] }]);
  const input = { name: "forever", nodes: [{ name: "cache", program: "redis" }], duration: "1s", limits: LIMITS };
  return (await runScenario(checkScenario(input, catalog).loaded!, { seed: "1" })).result;
}

it("reports a built-in program that spins in Faultline's own code as a bug of Faultline", async () => {
  // Bound functions leave no frame of this file on the stack.
  const iterator = { next: Object.bind(null, { done: false, value: IDLE }) };
  const endless = { [Symbol.iterator]: Object.bind(null, iterator) };
  const result = await runAsBuiltIn(findLargest.bind(null, endless));
  const error = { code: "BUILT_IN_WITHOUT_END", node: "cache" };
  expect(result).toMatchObject({ outcome: "internal-error", exitCode: 70, error });
  expect(result.error?.message).toContain("This is a bug in Faultline");
});

it("does not blame Faultline for code of the user that a built-in program calls", async () => {
  const result = await runAsBuiltIn(() => {
    for (let i = 0; i >= 0;) i = 1;
  });
  expect(result).toMatchObject({ outcome: "inconclusive", error: { code: "DRAIN_WITHOUT_END" } });
});
