import { describe, expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";

describe("tills that share a lock and no buffer", () => {
  it("send on after a life of the lock's server that only others saw", async () => {
    const scenario: ScenarioInput = {
      name: "missed-life",
      nodes: [
        { program: "pos-adapter", count: 2, prefix: "pos", config: { lockTtl: "2s", syncInterval: "500ms" } },
        { program: "redis", prefix: "redis" },
        { program: "ofd", prefix: "ofd" },
      ],
      workload: [{ kind: "receipts", clients: 2, prefix: "till", target: "all", rate: "2/s", until: "25s" }],
      faults: [
        { kind: "partition", shape: "split", groups: [["pos1"], ["redis1"]], at: "5s", until: "14s" },
        { kind: "redis-down", at: "6s", for: "100ms" },
        { kind: "redis-down", at: "10s", for: "100ms" },
        { kind: "crash", node: "pos2", at: "12s", until: "49s" },
        { id: "last", kind: "redis-down", at: "13s", for: "100ms" },
      ],
      checks: ["receipts-drain"],
      expect: [{ node: "pos1", state: { buffer: "drained" }, within: "20s", after: "last.stop", lasting: "5s" }],
      duration: "50s",
    };
    const { result } = await runScenario(scenario, { seed: "1" });
    expect(result.expects.map(({ held }) => held)).toEqual([true]);
    expect(result.outcome).toBe("holds");
  });
});
