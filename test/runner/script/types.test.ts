// What the types of `simulate` accept, reject and complete. `npm run typecheck` checks most of this file.
import { expect, expectTypeOf, it } from "vitest";
import { simulate, type Script, type Sim, type SimScenario } from "../../../src/index.ts";
import type { NodeOf } from "../../../src/integrations/tests/simulate.ts";
import { HA_NODE_STATES } from "../../../src/packs/component-rules/ha/programs/ha-node.ts";

/** The values that an editor offers. */
type Offered<Value> = Value extends string ? (string extends Value ? never : Value) : never;

const ignore = (): void => undefined;

it("rejects an unknown key of a node, and suggests ours at run time", async () => {
  // @ts-expect-error -- Its name is `count`.
  const run = simulate({ nodes: [{ program: "ha-node", replicas: 3 }] }, ignore, { reports: false });
  await expect(run).rejects.toThrow(/one of count, [^\n]*…; got "replicas"\. Did you mean "count"\?/);
});

it("accepts a scenario of any type that it used to, and still knows the names of its nodes", () => {
  const wrap = <const Scenario extends SimScenario>(scenario: Scenario, script: Script<NodeOf<Scenario>>) =>
    simulate(scenario, script);
  const others = (path: string, scenario: SimScenario) => [
    wrap({ nodes: [{ program: "ha-node" }] }, ignore),
    simulate(path, ignore),
    simulate(new URL(path), ignore),
    simulate(scenario, ignore),
    simulate(
      {
        nodes: [
          { name: "p", run: "x.ts", count: 2, env: { ANY: "1" } },
          { name: "db", program: "redis" },
        ],
      },
      (sim) => {
        expectTypeOf<Offered<(typeof sim.nodes)[number]>>().toEqualTypeOf<"p1" | "p2" | "db">();
      },
    ),
  ];
  expectTypeOf(others).returns.toEqualTypeOf<Promise<void>[]>();
});

it("completes the values of our states, and allows any others", () => {
  const read = (sim: Sim, key: string) => ({
    fence: sim.state("p1", "fence"),
    breaker: sim.state("p1", "breaker>pay"),
    own: sim.state("p1", key),
    isOwnValue: sim.state("p1", "role") === "master" || sim.state("p1", "phase") === "ready",
  });
  type Read = ReturnType<typeof read>;
  expectTypeOf<Offered<Read["fence"]>>().toEqualTypeOf<"open" | "fencing" | "fenced" | "failed">();
  expectTypeOf<Offered<Read["breaker"]>>().toEqualTypeOf<"closed" | "open" | "half-open">();
  expectTypeOf<string>().toExtend<Read["own"]>();
  expect(HA_NODE_STATES["fence"]).toEqual(["open", "fencing", "fenced", "failed"]);
});
