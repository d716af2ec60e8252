// What the faults of a run cost.
import { describe, expect, it } from "vitest";
import { runScenario, simulate, type RunResult } from "../../../src/index.ts";
import { api, createScenario, createScripted, ERRORS, load, run, service } from "./scenarios.ts";

/** Times in whole seconds. */
function read({ metrics = {} }: RunResult) {
  return Object.fromEntries(
    Object.entries(metrics).map(([name, one]) => [name, Math.round(one!.value / (one!.unit === "us" ? 1e6 : 1))]),
  );
}

const FAST = { rate: "2/s" };
const faults = [{ ...ERRORS, at: "8900ms", for: "6s" }];

describe("unserved", () => {
  it.each([
    ["its store is unreachable", { kind: "partition", shape: "isolate", node: "redis", for: "37s" }],
    ["its connections go silent", { kind: "blackhole", links: [["w", "redis"]], for: "10s" }],
    ["it is killed", { kind: "kill", node: "w", for: "5s" }],
    ["it is paused", { kind: "pause", node: "w", for: "37s" }],
    ["it is cut off", { kind: "partition", shape: "isolate", node: "w", for: "37s" }],
  ])("is within 15 percent of what clients lose that never wait, if %s", async (_, fault) => {
    const measure = (clients: number) =>
      run(api("counter"), {
        workload: load({}, { clients, rate: "5/s", until: "70s" }),
        faults: [{ ...fault, at: "5s" }],
        duration: "82s",
        checks: [],
      });
    // Each of these has its next turn after its timeout of 10 s.
    const { counts } = await measure(55);
    const lost = counts.operations - counts.ok;
    expect(Math.abs(read(await measure(1))["unserved"]! - lost)).toBeLessThanOrEqual(0.15 * lost);
  });

  it("does not reward a service for a long timeout", async () => {
    const keys = {
      workload: load({}, FAST),
      faults: [{ kind: "stub-no-answer", how: "hang", at: "4900ms", for: "16s" }],
    };
    expect(read(await run(api("plain", { TIMEOUT_MS: 200 }), keys))).toMatchObject({ unserved: 32, downtime: 16 });
    expect(read(await run(api("plain", { TIMEOUT_MS: 9_000 }), keys))).toMatchObject({ unserved: 36, downtime: 18 });
  });

  it("counts the rest of a failed round, and a request with its retries once", async () => {
    const steps = ["GET /a", "GET /b"].map((request) => ({ request, retries: 1 }));
    expect(read(await run(api("plain"), { workload: load({}, { ...FAST, steps }), faults }))["unserved"]).toBe(12);
  });

  it("leaves out what fails or is refused without faults too", async () => {
    const { unserved } = read(await run(api("flaky"), { workload: load({}, FAST), faults }));
    expect(Math.abs(unserved! - 8)).toBeLessThanOrEqual(1);
    const kill = { kind: "pause", node: "w", at: "9s", for: "2s" };
    expect(read(await run(api("sells-out"), { workload: load({}, FAST), faults: [kill] }))).toEqual({
      unserved: 0,
      downtime: 2,
      recovery: 0,
      wait: 2,
    });
  });
});

describe("downtime and recovery", () => {
  it("include the part of an outage that follows the run, with or without records", async () => {
    const scenario = createScenario(api("breaker", { PAUSE_MS: 40_000 }), { workload: load({}, FAST), faults });
    const { result } = await runScenario(scenario, { seed: 3 });
    expect(read(result)).toMatchObject({ downtime: 41, recovery: 35 });
    expect((await runScenario(scenario, { seed: 3, keepTrace: true })).result.metrics).toEqual(result.metrics);
  });

  it("show the stall of a worker without clients", async () => {
    const result = await run(service("cools-down", { PAUSE_MS: 240_000 }));
    expect(read(result)).toEqual({ downtime: 245, recovery: 244 });
    expect(result.metrics?.["downtime"]?.of).toBe("POST /rows to store");
  });

  it("take the pauses of random work for chance, unless they are long", async () => {
    const measure = async (fault: object, seed: number) =>
      read(
        (await runScenario(createScenario(api("random"), { faults: [{ at: "1s", for: "25s", ...fault }] }), { seed }))
          .result,
      )["downtime"];
    for (const seed of [1, 2, 3, 4, 5, 6]) expect(await measure({ kind: "delay", by: "1ms" }, seed)).toBe(0);
    expect(await measure({ kind: "stub-errors" }, 1)).toBeGreaterThan(15);
  });

  it("do not count the time in which the clients rest", async () => {
    const result = await run(api("plain"), { workload: load({}, { ...FAST, until: "12s" }), faults });
    expect(read(result)).toEqual({ unserved: 6, downtime: 3, recovery: 0, wait: 0 });
  });
});

describe("a cluster of ours", () => {
  const runCluster = async (fault: object | undefined, ...expectations: object[]) => {
    const nodes = [{ program: "ha-node", count: 3 }];
    const all = fault === undefined ? [] : [{ id: "cut", at: "2s", for: "8s", ...fault }];
    const scenario = {
      name: "cluster",
      nodes,
      workload: [{ kind: "kv", rate: "50/s" }],
      faults: all,
      expect: expectations,
      duration: "20s",
    };
    return (await runScenario(scenario as never, { seed: 1 })).result;
  };
  const SPLIT = { kind: "partition", shape: "split", groups: [["n1"], ["n2"], ["n3"]] };

  it("shows its failover as downtime", async () => {
    const { metrics, story } = await runCluster({ kind: "partition", shape: "isolate", node: "leader" });
    const { since } = story.find(({ text }) => text.includes("acknowledges its first write"))!;
    expect(metrics?.["downtime"]?.value).toBeGreaterThan(since / 2);
    expect(metrics?.["downtime"]?.value).toBeLessThan(1.5 * since);
    expect(metrics?.["recovery"]?.value).toBeLessThan(300_000);
  });

  it("adds the times in which its only client waits for a dead node", async () => {
    const { metrics, story } = await runCluster({ kind: "kill", node: "leader" });
    const { since } = story.find(({ text }) => text.includes("acknowledges its first write"))!;
    expect(metrics?.["wait"]?.value).toBeGreaterThan(since / 2);
    expect(metrics?.["wait"]?.value).toBeLessThan(1.5 * since);
    expect(metrics?.["downtime"]?.value).toBeGreaterThan(2 * since);
    // The client may still wait for an attempt that it sent to the dead node.
    expect(metrics?.["recovery"]?.value).toBeLessThan(300_000);
  });

  it("counts the requests that waiting clients skipped against succeed", async () => {
    const result = await runCluster(SPLIT, { succeed: "95%" });
    expect(result).toMatchObject({
      outcome: "violated",
      expects: [{ reason: expect.stringMatching(/skipped 3\d\d more operations/) }],
    });
    expect((await runCluster(SPLIT, { succeed: "40%" })).outcome).toBe("holds");
  });

  it.each([
    [SPLIT, { metric: "downtime", max: "2s" }, "violated"],
    [SPLIT, { metric: "downtime", max: "12s" }, "holds"],
    [SPLIT, { metric: "unserved", max: 100 }, "violated"],
    [{ ...SPLIT, for: undefined }, { metric: "downtime", max: "1m" }, "inconclusive"],
    [{ ...SPLIT, for: undefined }, { metric: "recovery", max: "1m" }, "inconclusive"],
    [undefined, { metric: "unserved", max: 0 }, "holds"],
  ])("under %j meets %j: %s", async (fault, limit, outcome) => {
    expect((await runCluster(fault, limit)).outcome).toBe(outcome);
  });

  it.each([
    [{ metric: "downtim", max: "2s" }, /Did you mean "downtime"/],
    [{ metric: "downtime", max: 2 }, /a duration with a unit/],
    [{ metric: "unserved", max: "2s" }, /a whole number/],
    [{ metric: "downtime" }, /both metric and max/],
    [{ metric: "downtime", max: "2s", by: "5s" }, /takes no by/],
  ])("refuses the limit %j", async (limit, message) => {
    await expect(runCluster(SPLIT, limit)).rejects.toThrow(message);
  });
});

it("a limit covers the part of an outage that follows the run", async () => {
  const result = await run(api("breaker"), { workload: load(), expect: [{ metric: "recovery", max: "30s" }] });
  expect(result.expects).toMatchObject([{ held: false, reason: expect.stringMatching(/^It was 6\d\./) }]);
});

it("a script reads them", async () => {
  await simulate(
    createScripted(service("loop")),
    async (sim) => {
      await sim.sleep("9s");
      expect(await sim.metrics()).toEqual({});
      sim.fault({ kind: "stub-errors", for: "8s" });
      await sim.waitForNormal();
      expect((await sim.metrics()).downtime).toBeCloseTo(10_000, -3);
    },
    { reports: false },
  );
});
