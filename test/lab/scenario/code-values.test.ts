import { expect, it } from "vitest";
import { runScenario } from "../../../src/index.ts";

const loop: Record<string, unknown> = {};
loop["self"] = loop;

it.each([
  ["[Function: max]", Math.max],
  ["Symbol(x)", Symbol("x")],
  ["5n", 5n],
  ["[Circular *1]", loop],
])("names %s where a scenario needs plain data", async (shown, value) => {
  const good = { name: "odd", nodes: [{ program: "ha-node" }], duration: "1s" };
  for (const change of [{ about: value }, { duration: value }, { nodes: [{ program: "ha-node", count: value }] }])
    await expect(runScenario({ ...good, ...change } as never, { seed: "1" })).rejects.toThrow(shown);
});
