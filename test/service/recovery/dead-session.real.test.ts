import { describe, expect, it } from "vitest";
import { runScenario, simulate } from "../../../src/index.ts";
import { createScenario, createScripted, judge, service } from "./scenarios.ts";
import { explainRun } from "../../../src/examine/explain-run.ts";

const NODES = [{ name: "db", program: "postgres" }, service("advisory-lock", {}, { after: "db" })];

describe("the holder of an advisory lock", () => {
  it("gets a warning that names the server's timeouts if its machine loses power", async () => {
    const faults = [{ kind: "crash", at: { before: "w -> store POST /rows", nth: 2 }, for: "1s" }];
    expect(await judge(createScenario(NODES, { faults }))).toMatchObject({
      verdict: "holds",
      warnings: [expect.stringMatching(/db had dropped a dead connection of w.*idle_session_timeout/)],
    });
  });

  it("is blamed if it never asks again after its loss, and its successor is not", async () => {
    const nodes = [NODES[0]!, service("advisory-leader", {}, { after: "db", count: 2, stagger: ["0s", "1s"] })];
    const faults = [{ kind: "reset", links: [["w1", "db"]], at: "10s" }];
    const scenario = createScenario(nodes, { faults, checks: [{ "work-resumes": { bound: "20s" } }] });
    const { result } = await explainRun(await runScenario(scenario, { seed: 1, keepTrace: true }));
    const steps = result.clusterExplanation?.steps.map(({ text }) => text).join("\n");
    expect(steps).toMatch(/w1's hold .* never asks for that lock again. It goes on with POST \/rows.\nw2 gets/);
  });

  it("is awaited by a script, whose own server lives on beside that of the baseline", async () => {
    await simulate(
      createScripted(NODES),
      async (sim) => {
        await sim.sleep("15s");
        sim.restart("w", { how: "kill", down: "10s" });
        await sim.waitForNormal();
        expect(sim.now).toBeGreaterThan(30_000);
      },
      { reports: false },
    );
  });
});
