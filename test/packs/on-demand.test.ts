// `faultline run` loads only the packs that a scenario needs. The others must make no difference to its result.
import { describe, expect, it } from "vitest";
import { loadFile, scenarioFiles } from "../../src/cli/scenario-files.ts";
import { buildCatalog } from "../../src/catalog/catalog.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { PACKS } from "../../src/packs/list.ts";
import { listSimulatedNames, loadPacksOf } from "../../src/packs/on-demand.ts";
import { runScenario } from "../../src/examine/examine.ts";
import type { Pack } from "../../src/lab/pack/pack.ts";

const cluster = { name: "cluster", nodes: [{ program: "ha-node", count: 3 }], duration: "2s" };
const cut = { kind: "partition", shape: "isolate", nodes: ["n1"], at: "1s", for: "500ms" };
const till = {
  name: "till",
  nodes: [{ program: "pos-adapter" }, { program: "redis" }, { program: "ofd" }],
  workload: [{ kind: "receipts" }],
  duration: "2s",
};

async function runWith(packs: readonly Pack[], scenario: unknown): Promise<object> {
  const { loaded, problems } = checkScenario(scenario, buildCatalog(packs));
  expect(problems).toEqual([]);
  const { result } = await runScenario(loaded!, { seed: "1" });
  return { ...result, timing: undefined, warningsOfFile: loaded!.warnings };
}

async function expectSameResult(scenario: unknown): Promise<void> {
  const packs = await loadPacksOf(new Set(listSimulatedNames(scenario)));
  expect(packs.length).toBeLessThan(PACKS.length);
  expect(packs).toEqual(PACKS.filter((pack) => packs.includes(pack)));
  expect(await runWith(packs, scenario)).toEqual(await runWith(PACKS, scenario));
}

describe("the packs that a scenario needs", () => {
  it.each([
    ["a cluster", { ...cluster, faults: [cut] }],
    ["a cluster with clients", { ...cluster, workload: [{ kind: "kv" }], faults: [cut] }],
    ["a till", till],
  ])("give the same result as all packs for %s", (_name, scenario) => expectSameResult(scenario));

  it(
    "give the same result as all packs for each scenario of the package",
    { tags: ["release"], timeout: 900_000 },
    async () => {
      const loaded = await Promise.all(scenarioFiles(["scenarios"]).map((file) => loadFile(file)));
      const simulated = loaded.flat().filter(({ input }) => listSimulatedNames(input) !== undefined);
      expect(simulated.length).toBeGreaterThan(50);
      for (const { input } of simulated) await expectSameResult(input);
    },
  );

  it.each([
    ["a file of the project", { ...cluster, nodes: [{ run: "./app.js" }] }],
    ["an installed server", { ...cluster, nodes: [{ program: "postgres" }] }],
    ["another workload", { ...cluster, workload: [{ kind: "http" }] }],
    ["a client of the project", { ...cluster, workload: [{ kind: "kv", client: "./client.js" }] }],
    ["random faults", { ...cluster, plan: {} }],
    ["definitions of the project", { ...cluster, use: ["./faults.ts"] }],
    ["no list of nodes", { nodes: 3 }],
    ["no scenario", null],
  ])("are all packs with %s", (_name, scenario) => {
    expect(listSimulatedNames(scenario)).toBeUndefined();
  });

  it("are found in a scenario that contains itself", () => {
    const scenario: Record<string, unknown> = { ...cluster };
    scenario["about"] = scenario;
    expect(listSimulatedNames(scenario)).toEqual(["ha-node"]);
  });
});
