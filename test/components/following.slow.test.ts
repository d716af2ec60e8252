// A run that follows its code at once has the result of a plain one.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { runScenario, type ScenarioInput } from "../../src/index.ts";

const PRINTS_STACK = "setTimeout(() => console.log(new Error().stack), 1);";

it.each([
  ["prints a stack", PRINTS_STACK, true],
  ["formats its stacks itself", `Error.prepareStackTrace = (_, frames) => frames.join(); ${PRINTS_STACK}`, true],
  ["has too many promises in one event", "for (let i = 0; i < 300_000; i++) Promise.resolve();", false],
])("keeps the digest of a program that %s", async (_, code, hasOrigins) => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-following-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const run = join(folder, "main.cjs");
  writeFileSync(run, code);
  const scenario = { name: "main", nodes: [{ name: "w", run }], duration: "1s" } as ScenarioInput;
  const plain = await runScenario(scenario, { seed: 1 });
  const { result, trace } = await runScenario(scenario, { seed: 1, keepTrace: true, isForPage: true });
  expect(result).toMatchObject({ digest: plain.result.digest, exitCode: 0 });
  expect(trace?.origins !== undefined).toBe(hasOrigins);
});

it("follows the tasks of a run at once after a rule has asked for them, with the same verdicts", async () => {
  const run = join(import.meta.dirname, "services/tasks.mjs");
  const nodes = [
    { name: "redis", program: "redis" },
    { name: "w", run, env: { SHAPE: "two-names", BUG: "yes" } },
  ];
  const scenario = { name: "two-names", nodes, duration: "2s" } as ScenarioInput;
  const first = await runScenario(scenario, { seed: 1 });
  const second = await runScenario(scenario, { seed: 1 });
  expect(first.result.outcome).toBe("violated");
  expect(second.result).toEqual({ ...first.result, timing: second.result.timing });
});
