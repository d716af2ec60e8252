// Repeated work is judged by its last effect.
import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario, type ScenarioInput } from "../../../src/index.ts";

async function runOutbox(mode: string) {
  const scenario = {
    name: "outbox",
    nodes: [
      { name: "db", program: "postgres" },
      { name: "bus", program: "redis" },
      { name: "shop", run: join(import.meta.dirname, "outbox.cjs"), args: [mode], after: ["db", "bus"] },
    ],
    workload: [
      {
        kind: "http",
        target: "http://shop",
        clients: 1,
        rate: "2/s",
        until: "8s",
        steps: [{ request: "POST /orders" }],
      },
    ],
    faults: [{ kind: "reset", links: [["shop", "bus"]], at: { after: "bus XADD*", nth: 5 } }],
  };
  const { result } = await runScenario(scenario as ScenarioInput, { seed: "1" });
  const failures = result.verdicts.flatMap(({ violation }) => violation?.headline ?? []);
  return { exitCode: result.exitCode, failures, hasFault: result.faults[0]!.touched > 0 };
}

it("passes an outbox whose stream has a message twice, if its consumer inserts it once", async () => {
  expect(await runOutbox("guarded")).toEqual({ exitCode: 0, failures: [], hasFault: true });
});

it("passes that outbox too if the consumer's insert has no distinctive id", async () => {
  expect(await runOutbox("numbered")).toEqual({ exitCode: 0, failures: [], hasFault: true });
});

it("fails that outbox at the consumer's insert, if that has no guard", async () => {
  expect((await runOutbox("unguarded")).failures).toEqual([
    expect.stringMatching(/^db INSERT INTO shipments took effect more than once for 1 of/),
  ]);
});
