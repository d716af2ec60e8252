// `faultline run` loads only the packs that a scenario needs. The others must make no difference to its result.
import { describe, expect, it } from "vitest";
import { listSimulatedNames } from "../../src/packs/on-demand.ts";
import { expectSameResult } from "./on-demand.ts";

const cluster = { name: "cluster", nodes: [{ program: "ha-node", count: 3 }], duration: "2s" };
const cut = { kind: "partition", shape: "isolate", nodes: ["n1"], at: "1s", for: "500ms" };
const till = {
  name: "till",
  nodes: [{ program: "pos-adapter" }, { program: "redis" }, { program: "ofd" }],
  workload: [{ kind: "receipts" }],
  duration: "2s",
};

describe("the packs that a scenario needs", () => {
  it.each([
    ["a cluster", { ...cluster, faults: [cut] }],
    ["a cluster with clients", { ...cluster, workload: [{ kind: "kv" }], faults: [cut] }],
    ["a till", till],
  ])("give the same result as all packs for %s", (_name, scenario) => expectSameResult(scenario));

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
