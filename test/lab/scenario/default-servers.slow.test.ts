import { describe, expect, it } from "vitest";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";

const ADAPTER = { program: "pos-adapter", prefix: "pos" };
const OFD = { program: "ofd", name: "tax" };
const redis = (name: string) => ({ program: "redis", name });

const load = (nodes: ScenarioInput["nodes"]) => toLoadedScenario({ name: "shop", nodes, duration: "5s" });

describe("a pos-adapter whose settings name no servers", () => {
  it("delivers its receipts through the only Redis and the only OFD, whatever their names", async () => {
    const { result, trace } = await runScenario(
      {
        name: "shop",
        nodes: [ADAPTER, redis("redis"), OFD],
        workload: [{ kind: "receipts", rate: "5/s", until: "2s" }],
        duration: "5s",
      },
      { seed: "1", keepTrace: true },
    );
    const records = Array.from({ length: trace?.count ?? 0 }, (_, id) => trace?.record(id));
    expect(records.some((record) => record?.kind === "delivered" && record.node === "tax")).toBe(true);
    expect(result.outcome).toBe("holds");
    expect(result.warnings ?? []).toEqual([]);
  });

  it("keeps redis1 beside another Redis", () => {
    const { scenario, warnings } = load([ADAPTER, redis("cache"), redis("redis1"), OFD]);
    expect(scenario.nodes[0]?.config).toEqual({ ofd: "tax" });
    expect(warnings).toEqual([]);
  });

  it.each([
    [[], 'Add a node with "program: redis".'],
    [["a", "b"], "Set it to one of a, b."],
  ])("gets a warning beside the Redis nodes %j", (names, next) => {
    const { warnings } = load([ADAPTER, OFD, ...names.map(redis)]);
    expect(warnings).toEqual([
      `"nodes[0].config.redis" defaults to the node "redis1", which is not in the scenario, so its calls get no answer. ${next}`,
    ]);
  });

  it("needs no Redis with the lock of its Raft group", () => {
    const { warnings } = load([{ ...ADAPTER, config: { buffer: "replicated", lock: "raft" } }, OFD]);
    expect(warnings).toEqual([]);
  });
});

describe("an isolation-device in the list of nodes", () => {
  it.each([true, false])("gets a warning with isolation: %s", (isolation) => {
    const cluster = { program: "ha-node", count: 3, config: { isolation } };
    expect(load([cluster]).warnings).toEqual([]);
    expect(load([cluster, { program: "isolation-device", name: "pdu" }]).warnings).toEqual([
      'No node uses the isolation-device "pdu" of "nodes[1]". Remove that entry: "isolation: true" in the config of a group adds its own device, named "isolation", which partitions do not reach.',
    ]);
  });
});
