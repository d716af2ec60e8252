// Five nodes split two and three, with the old leader in the pair. It must stop, be fenced, and return as a follower.
import { simulate } from "faultline/vitest";
import { expect, test } from "vitest";

const cluster = {
  nodes: [{ program: "ha-node", count: 5, config: { electionTimeout: "300ms", heartbeat: "50ms" } }],
  workload: [{ kind: "kv", clients: 3, rate: "50/s", until: "15s" }],
} as const;

test("the majority takes over from a leader in the minority", () =>
  simulate(cluster, async (sim) => {
    const old = await sim.until(() => sim.leader());
    await sim.sleep("2s");
    const [partner, ...majority] = sim.nodes.filter((node) => node !== old);
    sim.partition([old, partner!], majority);

    await sim.until(() => sim.state(old, "writable") === "no", { within: "400ms" });
    await sim.until(() => sim.state(old, "fence") === "fenced", { within: "1s" });
    await sim.sleep("5s");
    expect(majority).toContain(sim.leader());

    sim.heal();
    await sim.until(() => sim.state(old, "coordinator") === "healthy", { within: "6s" });
    expect(sim.state(old, "role")).toBe("follower");
  }));
