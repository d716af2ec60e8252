import { expect, it } from "vitest";
import { defineInvariant, defineProgram, defineScenario, every } from "../../src/index.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { runScenario } from "../../src/examine/examine.ts";

/** n2 leads while n1 is cut off, and n1 leads again afterwards. */
const rotating = defineProgram("rotating-leader", ({ id, peers, clock, timers, transport, observer }) => {
  every(timers, { name: "beat", periodMs: 100 }, () => {
    const now = clock.monotonic();
    for (const to of peers) transport.send(to, { type: "app.beat" });
    const leads = id === "n1" ? now < 1_100 || now >= 2_200 : now >= 1_300 && now < 2_000;
    observer.state("role", leads ? "leader" : "follower");
    if (id === "n1" && now >= 2_500) observer.state("numbers", "duplicate");
  });
});

it("tells each change of the leader in a step of its own, and then the rule that failed", async () => {
  const scenario = defineScenario({
    name: "rotation",
    nodes: [{ program: rotating, count: 2 }],
    faults: [{ kind: "partition", shape: "isolate", node: "n1", at: "1s", for: "2s" }],
    checks: [
      defineInvariant("rotation-numbers", "No number is used twice", (all) => all.every(({ numbers }) => !numbers)),
    ],
    duration: "3s",
  });
  const { result } = await explainRun(await runScenario(scenario, { seed: "1", keepTrace: true }));
  const steps = result.clusterExplanation?.steps.map(({ text }) => text).join("\n");
  expect(steps).toContain("n2 takes over from n1 as leader.\nn1 takes over from n2 as leader again.\n");
  expect(steps).toContain("Rule failed: No number is used twice. n1 reported `numbers: duplicate`.");
});
