// Three points of sale share ten receipts, and all start a sync at 10 s. A built-in rule checks that each receipt arrives once.
import { simulate } from "faultline/vitest";
import { expect, test } from "vitest";

const shop = {
  nodes: [
    { program: "pos-adapter", name: "pos", count: 3, config: { buffer: "replicated", syncInterval: "0s" } },
    { program: "redis", prefix: "redis" },
    { program: "ofd", prefix: "ofd" },
  ],
  workload: [
    { kind: "receipts", prefix: "till", rate: "5/s", from: "2s", config: { receipts: 10 } },
    { kind: "receipts", prefix: "cashier", clients: 3, target: "all", config: { receipts: 0, syncAt: ["10s"] } },
  ],
} as const;

test("one of three concurrent syncs gets the lock, and sends the receipts", () =>
  simulate(shop, async (sim) => {
    const inState = (key: string, value: string) => sim.nodes.filter((node) => sim.state(node, key) === value);
    await sim.sleep("9s");
    expect(inState("buffer", "drained")).toEqual([]);
    await sim.until(() => inState("sync", "running").length > 0);
    expect(inState("sync", "running")).toHaveLength(1);
    await sim.until(() => inState("buffer", "drained").length === 3 && inState("sync", "idle").length === 3);
  }));
