import { beforeAll, describe, expect, it } from "vitest";
import { judgeEveryExit, reconcile } from "../../../src/runner/failures/judges.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import type { RunResult } from "../../../src/results/result.ts";

describe("two runs of one seed", () => {
  let held: RunResult;
  let failed: RunResult;
  beforeAll(async () => {
    const scenario = { name: "two-runs", nodes: [{ program: "ha-node", count: 3, prefix: "n" }], duration: "2s" };
    held = (await runScenario(scenario, { seed: "a" })).result;
    failed = { ...held, outcome: "violated", exitCode: 1 };
  });
  const starved = (result: RunResult): RunResult => ({
    ...result,
    digest: "0".repeat(16),
    outcome: "inconclusive",
    exitCode: 3,
    error: { code: "STARVED", message: "", node: "", facts: {} },
  });

  it("are the failure when they are equal", () => {
    expect(reconcile(failed, failed)).toBe(failed);
  });

  it("are not deterministic when they differ", async () => {
    const other = { ...held, digest: "1".repeat(16) };
    const rerun = () => Promise.resolve({ result: other, trace: undefined as never });
    expect(await judgeEveryExit.judge({ result: failed, written: () => undefined as never }, rerun)).toMatchObject({
      result: { exitCode: 4 },
      failures: [{ failure: { fingerprint: "non-deterministic" } }],
    });
  });

  it("are the second alone when the machine has starved the first", () => {
    expect(reconcile(starved(held), held)).toBe(held);
    expect(reconcile(starved(held), failed)).toBe(failed);
    expect(reconcile(failed, starved(held))?.outcome).toBe("inconclusive");
  });
});
