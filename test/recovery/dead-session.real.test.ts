import { describe, expect, it } from "vitest";
import { simulate } from "../../src/index.ts";
import { createScenario, createScripted, judge, service } from "./scenarios.ts";

const NODES = [{ name: "db", program: "postgres" }, service("advisory-lock", {}, { after: "db" })];

describe("the holder of an advisory lock", () => {
  it("gets a warning that names the server's timeouts if its machine loses power", async () => {
    const faults = [{ kind: "crash", at: { before: "w -> store POST /rows", nth: 2 }, for: "1s" }];
    expect(await judge(createScenario(NODES, { faults }))).toMatchObject({
      verdict: "holds",
      warnings: [expect.stringMatching(/db had dropped a dead connection of w.*idle_session_timeout/)],
    });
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
