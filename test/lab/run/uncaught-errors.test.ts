import { describe, expect, it } from "vitest";
import { consoleReport } from "../../../src/output/console/console-report.ts";
import { casesOf } from "../../../src/output/results/run-cases.ts";
import { didFail } from "../../../src/output/results/test-result.ts";
import { defineProgram, defineScenario, runScenario } from "../../../src/index.ts";
import { failureText } from "../../../src/integrations/tests/scenario-failure.ts";

function throwsAtStart() {
  throw new TypeError("no such table");
}

const dies = defineProgram("dies", throwsAtStart);
const rejects = defineProgram("rejects", ({ timers }) => {
  const later = timers.create("later", () => {
    void Promise.reject(new Error("lost promise"));
  });
  later.arm(10);
});

function runOf(program: typeof dies, change: { checks?: string[]; allowErrors?: boolean | string[] } = {}) {
  const scenario = defineScenario({ name: "errors", nodes: [{ program, count: 2 }], duration: "1s", ...change });
  return runScenario(scenario, { seed: "1", keepTrace: true });
}

describe("an error that leaves a program", () => {
  it.each([dies, rejects])("fails the run, whatever rules it asks for ($name)", async (program) => {
    const { result } = await runOf(program, { checks: ["election-safety"] });
    expect(result).toMatchObject({ outcome: "violated", exitCode: 1 });
    expect(result.verdicts.at(-1)).toMatchObject({ checker: "no-uncaught-exception", verdict: "violated" });
  });

  it("keeps its stack in the result: the program's own frames, once for all nodes", async () => {
    const { result } = await runOf(dies);
    expect(result.errors).toHaveLength(1);
    const [error] = result.errors ?? [];
    expect(error).toMatchObject({ node: "n1", count: 2, isRejection: false, message: "TypeError: no such table" });
    expect(error?.place).toMatch(/^test\/lab\/run\/uncaught-errors\.test\.ts:\d+:\d+$/);
    expect(error?.stack[0]).toContain("throwsAtStart");
  });

  it("shows its stack on the console, to CI and in tests", async () => {
    const run = await runOf(dies);
    const failed = casesOf(run.result).filter(didFail);
    const texts = [consoleReport(run), failed.flatMap(({ details }) => details).join("\n"), failureText(run)];
    for (const text of texts) expect(text).toMatch(/at .*throwsAtStart.*uncaught-errors\.test\.ts:\d+/);
  });

  it.each([true, ["no such table"]])("passes where the scenario allows it (%s)", async (allowErrors) => {
    const { result } = await runOf(dies, { allowErrors });
    expect(result).toMatchObject({ outcome: "holds", exitCode: 0 });
    expect(result.errors).toHaveLength(1);
  });

  it("fails where the scenario allows another one", async () => {
    const { result } = await runOf(dies, { allowErrors: ["no such file"] });
    expect(result.exitCode).toBe(1);
  });
});
