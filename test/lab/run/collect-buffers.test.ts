import { join } from "node:path";
import { getHeapStatistics } from "node:v8";
import { expect, it } from "vitest";
import { runScenario } from "../../../src/lab/plan/run-scenario.ts";
import { collectBuffers } from "../../../src/lab/run/memory-guard.ts";
import { programFiles } from "../../sim/node/loader/hosted-world.ts";

const MB = 1_024 * 1_024;

it("frees the large buffers of an earlier run", () => {
  collectBuffers();
  const buffers = [Buffer.allocUnsafeSlow(400 * MB)];
  const before = getHeapStatistics().external_memory;
  buffers.pop();
  collectBuffers();
  expect(before - getHeapStatistics().external_memory).toBeGreaterThan(390 * MB);
});

it("keeps nothing of a program once its run has ended", async () => {
  const main = `
    const data = Buffer.allocUnsafeSlow(400 * ${MB});
    setInterval(() => data.length, 10);
    process.on("keep", () => data);`;
  const file = join(programFiles({ "main.cjs": main }), "main.cjs");
  collectBuffers();
  const before = getHeapStatistics().external_memory;
  await runScenario({ name: "large", nodes: [{ run: file }], duration: "50ms" }, { seed: "1" });
  collectBuffers();
  expect(getHeapStatistics().external_memory - before).toBeLessThan(100 * MB);
});
