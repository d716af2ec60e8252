// The uplink of a point of sale flaps, and then fails. Its breaker ignores single failures, and opens for 60 s after five in a row.
import { simulate } from "faultline/vitest";
import { expect, test } from "vitest";

const pos = { program: "pos-adapter", name: "pos", config: { syncInterval: "1s", callTimeout: "500ms" } };
const shop = {
  nodes: [pos, { program: "redis", prefix: "redis" }, { program: "ofd", prefix: "ofd" }],
  workload: [{ kind: "receipts", prefix: "till", rate: "1/s", until: "120s" }],
};

test("the breaker rides out a flapping uplink, and opens when it stays down", () =>
  simulate(shop, async (sim) => {
    const breaker = () => sim.state("pos", "breaker>ofd");
    sim.flap("ofd1", { down: "1s", up: "2s" });
    await sim.sleep("15s");
    expect(breaker()).toBe("closed");
    sim.isolate("ofd1");
    await sim.until(() => breaker() === "open", { within: "30s" });
    sim.heal();
    await sim.sleep("59s");
    expect(breaker()).toBe("open");
    await sim.until(() => breaker() === "half-open", { within: "20s" });
    await sim.until(() => breaker() === "closed" && sim.state("pos", "buffer") === "drained", { within: "60s" });
  }));
