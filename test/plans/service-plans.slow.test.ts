import { describe, expect, it } from "vitest";
import { isAtCall, readAtCall } from "../../src/sim/faults/trigger.ts";
import { generatePlan } from "../../src/examine/draw-faults.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { createProject, PAY } from "../search/services.ts";

const { load } = createProject();

async function faultsOf(yaml: string, seeds: number) {
  const loaded = await load(yaml);
  const plans = [];
  for (let seed = 1; seed <= seeds; seed++) plans.push((await runScenario(loaded, { seed: `${seed}` })).result.faults);
  return plans;
}

describe("a plan for programs without roles", () => {
  it("always has a fault that acts, on two nodes too", async () => {
    const plans = await faultsOf(
      `nodes: [{ run: ./peers.mjs, count: 2, env: { PEERS: "{peers}" } }]\nplan: {}\nduration: 18s`,
      12,
    );
    expect(plans.filter((faults) => faults.every(({ touched }) => touched === 0))).toEqual([]);
    expect(plans.flat().map(({ kind }) => kind)).toEqual(expect.arrayContaining(["pause", "crash"]));
  });

  it("ends no client, one-off node, stub or store", async () => {
    const loaded = await load(`
      nodes:
        - ${PAY}
        - { name: cache, program: redis }
        - { name: migrate, run: ./migrate.mjs, after: pay }
        - { name: api, run: ./shop.mjs, after: migrate }
      workload: [{ run: ./buyer.mjs, after: api }]
      plan: { kinds: [kill, crash, restart] }`);
    const faults = [];
    for (let seed = 1; seed <= 30; seed++) faults.push(...((await generatePlan(loaded, `${seed}`)).input.faults ?? []));
    const findVictim = ({ node = "caller", at }: { node?: unknown; at?: unknown }) => {
      const [caller, callee] = isAtCall(at) ? readAtCall(at).text.split(/ -> | /) : [];
      return { caller, callee }[node as string] ?? node;
    };
    expect(new Set(faults.map(findVictim))).toEqual(new Set(["api"]));
  });

  it.each(["{ run: ./idle.mjs, count: 3 }", "{ program: ha-node, count: 3 }"])(
    "stays in its window: %s",
    async (nodes) => {
      const loaded = await load(`nodes: [${nodes}]\nplan: { window: [2s, 10s] }\nduration: 45s`);
      for (let seed = 1; seed <= 20; seed++)
        for (const { at, until = at } of (await generatePlan(loaded, `${seed}`)).scenario.faults)
          expect([Number(at) >= 2e6, Number(until) <= 10e6]).toEqual([true, true]);
    },
  );
});
