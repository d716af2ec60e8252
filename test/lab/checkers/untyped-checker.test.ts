import { describe, expect, it } from "vitest";
import { defineChecker, defineScenario, runScenario } from "../../../src/index.ts";
import type { CheckerContext } from "../../../src/lab/checkers/checker.ts";

let count = 0;
const untyped = (options: object, name = "mine") => defineChecker(name, options as never);
const reporting = (violation: object) => (context: CheckerContext) => ({
  on: () => context.violated(violation as never),
});

async function resultOf(create: (context: CheckerContext) => unknown) {
  const checks = [untyped({ triggers: ["state:role"], create }, `untyped-${String(++count)}`)];
  const scenario = { name: "untyped", nodes: [{ program: "ha-node", count: 3 }], checks, duration: "1s" };
  return (await runScenario(defineScenario(scenario), { seed: "1" })).result;
}

describe("a checker from a file without a type check", () => {
  it("gets the texts that a report needs", async () => {
    const { verdicts } = await resultOf(reporting({ record: 0, time: 0, message: "no" }));
    const name = `untyped-${String(count)}`;
    expect(verdicts).toMatchObject([{ title: name, rule: name, violation: { nodes: [], expected: "", observed: "" } }]);
  });

  it("is refused without triggers or create", () => {
    expect(() => untyped({ triggers: "state", create: () => ({}) })).toThrow('Checker "mine" has no list of triggers');
    expect(() => untyped({ triggers: [] })).toThrow('Checker "mine" has no function create');
  });

  it.each([
    ["has no method on", () => ({})],
    ["has no method on", () => undefined],
    ["reported a violation without a time", reporting({ message: "no" })],
  ])("fails the run and says that it %s", async (lack, create) => {
    const result = await resultOf(create);
    expect(result.exitCode).not.toBe(0);
    expect(JSON.stringify(result)).toContain(lack);
  });
});
