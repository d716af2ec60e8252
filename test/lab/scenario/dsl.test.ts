import { describe, expect, it } from "vitest";
import type { Program } from "../../../src/ports/node.ts";
import * as faultline from "../../../src/index.ts";
import { at, defineScenario } from "../../../src/catalog/define-scenario.ts";
import { ScenarioError } from "../../../src/lab/scenario/problems.ts";
import { scenarioSchema } from "../../../src/lab/scenario/model.ts";
import { crash, flap, partition, skew } from "../../../src/sim/faults/kinds.ts";
import { FAULT_KINDS } from "../../sim/faults/built-in.ts";
import { registerProgram } from "../../../src/catalog/register.ts";

const program = (name: string): Program => ({ name, start: () => ({}) });

describe("a scenario in TypeScript", () => {
  it("is the same data as one in YAML", () => {
    const scenario = defineScenario({
      name: "same",
      nodes: [{ program: "ha-node", count: 5 }],
      faults: [
        at("5s", flap({ shape: { shape: "isolate", nodes: ["n1"] }, up: "300ms", down: "200ms", for: "20s" })),
        at("8s", skew({ node: "n3", offset: "+250ms" })),
        at(["9s", "12s"], crash({ nodes: ["leader"], for: "2s" })),
      ],
      duration: "60s",
    });
    expect(scenario).toEqual({
      name: "same",
      nodes: [{ program: "ha-node", count: 5 }],
      faults: [
        { kind: "flap", shape: { shape: "isolate", nodes: ["n1"] }, up: "300ms", down: "200ms", for: "20s", at: "5s" },
        { kind: "skew", node: "n3", offset: "+250ms", at: "8s" },
        { kind: "crash", nodes: ["leader"], for: "2s", at: ["9s", "12s"] },
      ],
      duration: "60s",
    });
    expect(scenarioSchema.safeParse(scenario).error).toBeUndefined();
  });

  it("has the types of its faults checked by the compiler", () => {
    // @ts-expect-error a split has groups
    const lacking = partition({ shape: "split" });
    // @ts-expect-error a duration is text with its unit
    const bare = crash({ node: "n1", for: 5 });
    expect([lacking.kind, bare.kind]).toEqual(["partition", "crash"]);
  });

  it("puts the name of code in its place, and knows the code by it", () => {
    const own = program("dsl-own");
    expect(defineScenario({ name: "own", nodes: [{ program: own }], duration: "1s" }).nodes).toEqual([
      { program: "dsl-own" },
    ]);
    // The same object again is no conflict; in the registry, another one of the name is.
    defineScenario({ name: "own-2", nodes: [{ program: own }], duration: "1s" });
    expect(() => registerProgram(program("dsl-own"))).toThrow(ScenarioError);
  });

  it("has a function for every kind of fault", () => {
    for (const { kind } of FAULT_KINDS) {
      const name = kind.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
      const make = (faultline as unknown as Record<string, ((spec: object) => object) | undefined>)[name];
      expect(make?.({}), name).toEqual({ kind });
    }
  });
});

it("defineScenario takes a list of nodes whose maps have different keys", () => {
  // The type that TypeScript infers for such a list, in a project without exactOptionalPropertyTypes.
  type Sparse = { A: string; B?: undefined } | { A?: undefined; B: string };
  const nodes: { name: string; run: string; env: Sparse; files?: Sparse; observe?: Sparse; localhost?: Sparse }[] = [
    { name: "api", run: "api.mjs", env: { A: "1" } },
    { name: "worker", run: "worker.mjs", env: { B: "2" } },
  ];
  expect(defineScenario({ name: "maps", nodes, duration: "1s" }).nodes).toMatchObject([
    { env: { A: "1" } },
    { env: { B: "2" } },
  ]);
});
