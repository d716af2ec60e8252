import { describe, expect, it } from "vitest";
import { runScenario, simulate, type FinishedRun, type ScenarioInput } from "../../../src/index.ts";
import { hasServer } from "../../hosts/threaded/installed.ts";

async function expectSameAsWritten({ result }: FinishedRun): Promise<void> {
  const written = await runScenario(result.scenario as ScenarioInput, { seed: result.seed });
  expect(written.result.digest).toBe(result.digest);
}

const options = { onRun: expectSameAsWritten, reports: false } as const;

describe.runIf(process.platform === "linux" && process.arch === "x64")("a script", () => {
  it("runs commands beside a Linux program", () =>
    simulate(
      { nodes: [{ name: "box", command: ["sleep", "1000"] }] },
      async (sim) => {
        const printed = await sim.exec("box", "echo $WORD; echo no >&2; exit 3", { env: { WORD: "yes" } });
        expect(printed).toEqual({ code: 3, stdout: "yes", stderr: "no" });
        await expect(sim.exec("box", ["sleep", "9"], { timeout: "1s" })).rejects.toThrow("had not ended after 1s");
        await sim.exec("box", "echo kept > file; sync");
        sim.crash("box");
        await expect(sim.exec("box", ["true"])).rejects.toThrow("did not start");
        sim.restart("box");
        expect((await sim.exec("box", ["cat", "file"])).stdout).toBe("kept");
      },
      options,
    ));

  it.runIf(hasServer("redis-server"))("steers a real server", () =>
    simulate(
      {
        nodes: [
          { name: "w", run: "examples/billing/worker.ts" },
          { name: "ledger", run: "examples/billing/ledger.ts" },
          { name: "redis", program: "redis-server" },
        ],
        duration: "6s",
      },
      async (sim) => {
        await sim.until(() => sim.leader());
        sim.pause("redis");
        await sim.until(() => sim.state("w", "fence") === "fenced");
        sim.heal();
        await sim.until(async () => (await sim.fetch("http://w/")).ok);
      },
      options,
    ),
  );
});
