// These tests measure the memory of the whole process, so they cannot share one with other files.
import { join } from "node:path";
import { getHeapStatistics } from "node:v8";
import { expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import { collectBuffers } from "../../../src/lab/run/memory-guard.ts";
import { outsideNodes } from "../../../src/sim/node/patches/sandbox.ts";
import { project } from "../stack/project.ts";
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

const { load } = project({
  "large.cjs": "const table = Buffer.allocUnsafeSlow(200 * 2 ** 20); setInterval(() => table.length, 3_600_000);",
});

it("frees the buffers of a killed process within its run, although it had a timer", async () => {
  const loaded = await load(`
    nodes: [{ name: app, run: ./large.cjs }]
    faults: [${[1, 2, 3, 4, 5].map((second) => `{ kind: kill, node: app, at: ${second}s, for: 100ms }`).join()}]
    duration: 6s`);
  const sizes: number[] = [];
  const on = (): void => void sizes.push(outsideNodes(() => getHeapStatistics().external_memory / 2 ** 20));
  await runScenario(loaded, { seed: "1", listeners: [{ triggers: ["state:process"], on }] });
  expect(Math.max(...sizes)).toBeGreaterThan(200);
  expect(Math.max(...sizes)).toBeLessThan(750);
});
