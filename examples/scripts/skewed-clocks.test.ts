// One of two tills is five seconds behind, and they lose each other for a while. Their receipts must still be stamped in causal order.
import { simulate } from "faultline/vitest";
import { test } from "vitest";

const shop = {
  nodes: [
    { program: "pos-adapter", name: "pos", count: 2, config: { announce: true } },
    { program: "redis", prefix: "redis" },
    { program: "ofd", prefix: "ofd" },
  ],
  workload: [{ kind: "receipts", prefix: "till", clients: 2, target: "all", rate: "2/s", until: "12s" }],
  checks: ["all", "hlc-causal", "hlc-strict"], // A listed rule must have something to check.
} as const;

test("hybrid logical clocks order the receipts of tills whose clocks differ", () =>
  simulate(shop, async (sim) => {
    sim.skew("pos2", "-5s");
    await sim.sleep("8s");
    const apart = sim.partition("pos1", "pos2");
    await sim.sleep("5s");
    apart.heal();
    await sim.until(() => sim.state("pos1", "buffer") === "drained", { within: "90s" });
    await sim.until(() => sim.state("pos2", "buffer") === "drained", { within: "90s" });
  }));
