import { describe, expect, it } from "vitest";
import { createCatalog } from "../../../src/catalog/catalog.ts";
import { formatProblem } from "../../../src/lab/scenario/problems.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { listVariants } from "../../../src/plans/matrix-variants.ts";

const BASE = {
  name: "base",
  nodes: [
    { program: "ha-node", count: 3 },
    { name: "w", run: "examples/billing/worker.ts", env: ["REGION=eu"] },
  ],
  faults: [{ id: "cut", kind: "partition", shape: "isolate", node: "n1", at: "1s", for: "1s" }],
  duration: "5s",
};
const check = (matrix: object) => checkScenario({ ...BASE, matrix }, createCatalog());
const expand = (matrix: object) => listVariants(check(matrix).loaded!);

describe("a matrix", () => {
  it("has a named variant for each combination, also of values that still have their default", () => {
    const variants = expand({ "nodes[0].config.electionTimeout": [null, "1s"], "faults.cut.for": ["2s", "3s"] });
    expect(variants.map(({ scenario, variant }) => `${scenario.name} ${variant!.name}`)).toEqual([
      "base-default-2s electionTimeout=default,cut.for=2s",
      "base-default-3s electionTimeout=default,cut.for=3s",
      "base-1s-2s electionTimeout=1s,cut.for=2s",
      "base-1s-3s electionTimeout=1s,cut.for=3s",
    ]);
    expect(variants[0]!.input.nodes[0]).toEqual(BASE.nodes[0]);
    expect(variants[3]!.input).toMatchObject({
      nodes: [{ config: { electionTimeout: "1s" } }, {}],
      faults: [{ for: "3s" }],
    });
    expect(variants[3]!.input).not.toHaveProperty("matrix");
  });

  it("adds a variable to those of a node", () => {
    expect(expand({ "nodes.w.env.LOCK_TTL_MS": [500] })[0]!.input.nodes[1]!.env).toEqual({
      REGION: "eu",
      LOCK_TTL_MS: 500,
    });
  });

  it("keeps secrets out of the names of its variants, and those names apart", () => {
    const variants = expand({ "nodes.w.env.DB_PASSWORD": ["hunter2-first-9", "hunter2-second-9"] });
    const names = variants.flatMap(({ scenario, variant }) => [scenario.name, variant!.name]);
    expect(names.join()).not.toContain("hunter2");
    expect(new Set(names).size).toBe(4);
  });

  it.each([
    [{ "nodes[0].config.electionTimeot": ["1s", "2s"] }, 'Did you mean "nodes[0].config.electionTimeout"?'],
    [{ "nodes[0].confg.heartbeat": ["10ms"] }, 'Did you mean "nodes[0].config.heartbeat"?'],
    [{ "node[0].count": [3] }, 'Did you mean "nodes[0].count"?'],
    [{ "faults.cutt.for": ["1s"] }, 'Did you mean "faults.cut.for"?'],
    [{ "netwrk.loss": ["1%"] }, 'Did you mean "network.loss"?'],
    [{ "nodes.w.env.LOCK_TTL_M": [1] }, 'Did you mean "nodes.w.env.LOCK_TTL_MS"?'],
    [{ "nodes[5].count": [3] }, "Expected one of ha-node, w."],
    [{ "duration.x": [3] }, '"duration" has no keys'],
    [{ name: ["a"] }, "this key cannot vary"],
    [{ "nodes[0].config.heartbeat": ["10ms", 20] }, "Invalid value 20"],
    [{ "faults.cut.for": ["1s", "1s"] }, "The value 1s is listed twice."],
    [{ "faults.cut.for": ["1s"], "faults[0].for": ["2s"] }, "names the same value"],
    [{ "nodes[0].config.batchMax": "1..20", "nodes[0].config.windowMax": "1..20" }, "at most 256; got 20 × 20 = 400"],
    [{ "faults.cut.for": [] }, "matrix"],
    [{}, "at least one path"],
  ])("refuses %j", (matrix, words) => {
    const { problems } = check(matrix);
    expect(problems).toHaveLength(1);
    expect(formatProblem(problems[0]!)).toContain(words);
  });

  it("names a combination whose values do not fit each other", () => {
    const matrix = { "faults.cut.at": ["1s", "4s"], duration: ["5s", "3s"] };
    expect(() => expand(matrix)).toThrow("The variant cut.at=4s,duration=3s is invalid");
  });
});
