import { expect, it } from "vitest";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { explainFailure } from "../../explain/screen.ts";
import { allRight, BURST, explain, fixture, grade } from "./explain.ts";

it.each(["express", "fastify"])(
  "finds the request and line of each statement behind a pool, under %s",
  async (FRAMEWORK) => {
    const api = { name: "api", run: fixture("bank.cjs"), env: { FRAMEWORK }, after: "db" };
    const run = await explain({ nodes: [{ name: "db", program: "postgres" }, api, BURST] });
    expect(grade(run)).toEqual(allRight("pool client shared outer inner other"));
  },
);

it("names the pool whose error event has no listener", async () => {
  const nodes = [
    { name: "db", program: "postgres" },
    { name: "api", run: fixture("unheard.cjs"), after: "db" },
  ];
  const scenario = { name: "unheard", duration: "3s", nodes, faults: [{ kind: "kill", node: "db", at: "2s" }] };
  const { lede, remedy } = await explainFailure(scenario as ScenarioInput);
  expect(lede.at(-2)).toMatch(/^The pool that was created .*unheard\.cjs:2.* has no listener/);
  expect(lede.at(-1)).toContain("from the package `pg`");
  expect(remedy).toContain('pool.on("error"');
});
