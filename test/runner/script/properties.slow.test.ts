import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { runScenario, type FinishedRun, type RunResult, type ScenarioInput, type Sim } from "../../../src/index.ts";
import { faultPlans, flaps, partitions, simulateProperty, skews } from "../../../src/integrations/fast-check/index.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { attempt, CLUSTER, SERVICE } from "./helpers.ts";

const NODES = ["n1", "n2", "n3"];
const folder = mkdtempSync(join(tmpdir(), "faultline-property-"));
afterAll(() => rmSync(folder, { recursive: true }));

type Action = (sim: Sim) => unknown;

function actions(nodes: readonly string[], hasServers: boolean): fc.Arbitrary<Action[]> {
  const node = fc.constantFrom(...nodes);
  const time = fc.nat(1_500).map((ms) => `${ms}ms` as const);
  const ifUp = (act: (sim: Sim, id: string) => unknown): fc.Arbitrary<Action> =>
    node.map((id) => async (sim) => {
      await sim.sleep("0s");
      if (sim.state(id, "process") === "up") act(sim, id);
    });
  const get = (sim: Sim, id: string): Promise<unknown> =>
    sim.fetch(`http://${id}/?wait=20`, { timeout: "400ms" }).then((response) => response.text(), String);
  const fault = fc.oneof(partitions(nodes), flaps(nodes), skews(nodes));
  const action = fc.oneof<fc.Arbitrary<Action>[]>(
    time.map((length) => (sim) => sim.sleep(length)),
    fault.map((drawn) => (sim) => sim.fault(drawn)),
    fc.tuple(fault, fc.integer({ min: 1, max: 900 })).map(
      ([drawn, ms]) =>
        (sim) =>
          sim.fault({ ...drawn, for: `${ms}ms` }),
    ),
    ifUp((sim, id) => sim.crash(id)),
    ifUp((sim, id) => sim.pause(id)),
    ifUp((sim, id) => sim.restart(id)),
    fc.constant((sim) => sim.heal()),
    hasServers
      ? fc.array(node, { minLength: 1, maxLength: 3 }).map((ids) => (sim) => Promise.all(ids.map((id) => get(sim, id))))
      : fc.constant((sim) => sim.until(() => sim.leader(), { within: "700ms" }).catch(String)),
  );
  return fc.array(action, { maxLength: 14, size: "max" });
}

describe.each([
  {
    kind: "built-in programs",
    scenario: { ...CLUSTER, workload: [{ kind: "kv", until: "4s" }] },
    nodes: NODES,
    runs: 6,
  },
  { kind: "files", scenario: SERVICE, nodes: ["api1", "api2"], runs: 4 },
])("a random script on $kind", ({ scenario, nodes, runs }) => {
  it("has the same digest twice, with real I/O between its steps, and as its written scenario", async () => {
    const play = async (script: readonly Action[], between: () => unknown): Promise<FinishedRun> => {
      let isFinished = false;
      const { run, error } = await attempt(scenario, async (sim) => {
        for (const action of script) {
          await action(sim);
          await between();
        }
        isFinished = true;
      });
      expect(isFinished, error?.message).toBe(true);
      return run;
    };
    const property = fc.property(actions(nodes, scenario === SERVICE), fc.context(), async (script, context) => {
      const { result } = await play(script, () => undefined);
      context.log(JSON.stringify(result.scenario));
      expect((await play(script, () => undefined)).result.digest).toBe(result.digest);
      expect((await play(script, () => stat("package.json"))).result.digest).toBe(result.digest);
      const written = await runScenario(JSON.parse(JSON.stringify(result.scenario)) as ScenarioInput, { seed: 1 });
      expect(written.result).toMatchObject({ digest: result.digest, outcome: result.outcome });
    });
    await fc.assert(property, { numRuns: Number(process.env["FC_RUNS"] ?? runs) });
  });
});

async function findCounterexample<Values>(property: fc.Property<Values>, options: fc.Parameters<Values> = {}) {
  let found: Values | null = null;
  const plugins: fc.Plugin<Values>[] = [
    () => ({ onAllRunsComplete: (details) => void (found = details.counterexample) }),
  ];
  await fc.assert(property, { ...options, plugins, noDefaultPlugins: true });
  return found;
}

describe("the arbitraries", () => {
  const problemsOf = (count: number, faults: unknown): unknown =>
    checkScenario({ name: "any", nodes: [{ program: "ha-node", count }], faults, duration: "10s" }, createCatalog())
      .problems;

  it.each([1, 2, 5])("give only valid plans for %i nodes, also while they shrink", async (count) => {
    const nodes = Array.from({ length: count }, (_, i) => `n${i + 1}`);
    const plans = faultPlans(nodes, { maxFaults: 10, from: "0s" });
    for (const plan of await fc.sample(plans, { numRuns: 60 })) expect(problemsOf(count, plan)).toEqual([]);
    const seen: unknown[] = [];
    await findCounterexample(fc.property(plans, (plan) => seen.push(plan) > 0 && plan.length < 3));
    for (const plan of seen) expect(problemsOf(count, plan)).toEqual([]);
  });

  it("shrink a plan to the one fault that matters, at its earliest and shortest", async () => {
    const isFine = (plan: readonly { kind: string }[]): boolean => plan.every(({ kind }) => kind !== "skew");
    const counterexample = await findCounterexample(fc.property(faultPlans(NODES), isFine), { numRuns: 1_000 });
    expect(counterexample).toEqual([
      [{ kind: "skew", node: "n1", offset: "1ms", at: "1s", for: "1ms", optional: true }],
    ]);
  });

  it("shrink any partition to the isolation of the first node", async () => {
    for (let seed = 0; seed < 20; seed++) {
      const counterexample = await findCounterexample(
        fc.property(partitions([...NODES, "n4"]), () => false),
        { seed },
      );
      expect(counterexample).toEqual([{ kind: "partition", shape: "isolate", node: "n1" }]);
    }
  });

  it("refuse invalid input at once", () => {
    expect(() => partitions([])).toThrow("expected the different names of nodes");
    expect(() => flaps(NODES, { min: "2s", max: "1s" })).toThrow("is empty");
    expect(() => faultPlans(NODES, { kinds: ["crahs" as "crash"] })).toThrow('Did you mean "crash"?');
  });
});

describe("simulateProperty", () => {
  it("makes as many runs as fast-check is configured for", async () => {
    const before = fc.readConfigureGlobal();
    let runs = 0;
    fc.configureGlobal({ ...before, numRuns: 2 });
    try {
      await simulateProperty({ nodes: [{ program: "redis" }] }, fc.nat(), () => runs++, { reports: false });
    } finally {
      fc.configureGlobal(before);
    }
    expect(runs).toBe(2);
  });

  it("shrinks commands, and writes one report, of the shrunk run", async () => {
    const command = (name: string, run: (sim: Sim) => unknown): fc.AsyncCommand<object, Sim> => ({
      check: () => true,
      run: async (_, sim) => {
        await run(sim);
      },
      toString: () => name,
    });
    const commands = fc.commands([
      fc.constantFrom(...NODES).map((node) => command(`isolate(${node})`, (sim) => sim.isolate(node))),
      fc.constant(command("heal", (sim) => sim.heal())),
      fc.constant(command("elect", (sim) => sim.sleep("2s").then(() => expect(sim.leader()).toBeDefined()))),
    ]);
    const reports = join(folder, "commands");
    let runs = 0;
    const onRun = (): void => {
      runs++;
      expect(readdirSync(folder)).toEqual([]);
    };
    const script = async (sim: Sim, drawn: Iterable<fc.AsyncCommand<object, Sim>>): Promise<void> => {
      // The founders must hear from each other once, or the first election needs all three.
      await sim.sleep("100ms");
      await fc.asyncModelRun(() => ({ model: {}, real: sim }), drawn);
    };
    const failure = simulateProperty(CLUSTER, commands, script, { reports, runs: 100, onRun });
    await expect(failure).rejects.toThrow(/isolate\(n\d\),isolate\(n\d\),elect[^]*FAULTLINE_EXPLORE=-?\d+ npx vitest/);
    const [report = "", ...others] = readdirSync(reports).filter((name) => name !== ".gitignore");
    const result = JSON.parse(readFileSync(join(reports, report, "result.json"), "utf8")) as RunResult;
    expect(others).toEqual([]);
    expect(result.faults).toHaveLength(2);
    expect(runs).toBeGreaterThan(3);
  });

  it("makes the scenario from a plan, and skips values by fc.pre", async () => {
    const counts: number[] = [];
    await simulateProperty(
      (faults) => ({ ...CLUSTER, faults }),
      faultPlans(NODES, { until: "4s" }),
      async (sim, faults) => {
        fc.pre(faults.length > 0);
        await sim.sleep("4s");
        await sim.until(() => sim.leader());
        counts.push(faults.length);
      },
      { runs: 5 },
    );
    expect(counts).toHaveLength(5);
  });

  it("does not shrink an invalid scenario", async () => {
    const scenario = { nodes: [{ program: "ha-nod" }] };
    await expect(simulateProperty(scenario, fc.nat(), () => undefined)).rejects.toThrow('Did you mean "ha-node"?');
  });
});
