import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { BUILT_IN_FAULTS } from "../../../src/catalog/all-packs.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";

const CLUSTER = { prefix: "n", count: 3, program: "ha-node" };
const CACHE = { name: "cache", program: "redis" };

function listProblems(fault: object, nodes: readonly object[] = [CLUSTER, CACHE]): readonly unknown[] {
  return checkScenario({ name: "wrong-target", duration: "10m", nodes, faults: [fault] }, createCatalog()).problems;
}

describe("a built-in fault for one program", () => {
  const kinds = BUILT_IN_FAULTS.all.flatMap(({ kind, program, examples: [example = ""] }) =>
    program === undefined ? [] : { kind, program, example },
  );

  it.each(kinds)("is refused at a node with another program: $kind", ({ kind, program, example }) => {
    const { nodes: _, ...fault } = parse(example) as Record<string, unknown>;
    expect(listProblems({ ...fault, node: "n1" })).toContainEqual(
      expect.objectContaining({
        code: "SCENARIO_FAULT_REFUSED",
        message: `A fault of kind ${kind} acts only on the program ${program}, which n1 does not run.`,
      }),
    );
  });

  it("is told the nodes that run its program", () => {
    const fault = { kind: "redis-loading", at: "2s", for: "2s" };
    expect(listProblems({ ...fault, nodes: ["n1"] })).toMatchObject([{ expected: "cache" }]);
    expect(listProblems({ ...fault, nodes: ["cache"] })).toEqual([]);
  });

  it("is refused if no node runs its program", () => {
    expect(listProblems({ kind: "redis-down", at: "2s", for: "2s" }, [CLUSTER])).toMatchObject([
      { code: "SCENARIO_FAULT_REFUSED", expected: "a node with program: redis" },
    ]);
  });
});
