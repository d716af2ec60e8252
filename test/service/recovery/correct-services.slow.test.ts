// Correct services whose reaction to a long fault looks like damage.
import { expect, it } from "vitest";
import { BUG, createScenario, judge, service } from "./scenarios.ts";
import { runScenario } from "../../../src/index.ts";

it("lets a spare stop its health checks once it competes for the lock", async () => {
  const spare = service("primary-or-spare", { SPARE: 1 }, { name: "spare", cluster: "spares", after: "w" });
  const faults = [{ kind: "partition", shape: "isolate", node: "spare", at: "9s", for: "4s" }];
  const { verdict, warnings } = await judge(createScenario([service("primary-or-spare"), spare], { faults }));
  expect([verdict, warnings]).toEqual(["holds", undefined]);
});

it.each([
  ["begins to listen", {}, "holds"],
  ["does nothing else", BUG, "violated"],
])("judges a spare that stops its health checks and %s", async (_, env, expected) => {
  const spare = service("server-or-spare", { SPARE: 1, ...env }, { name: "spare", cluster: "spares", after: "w" });
  const faults = [{ kind: "partition", shape: "isolate", node: "spare", at: "9s", for: "4s" }];
  expect((await judge(createScenario([service("server-or-spare"), spare], { faults }))).verdict).toBe(expected);
});

it("takes the quicker of two pollers for no leader", async () => {
  const adder = service("polls", { ADDS: 1 }, { name: "adder", cluster: "adders" });
  const nodes = [service("polls", { ID: "{id}" }, { count: 2 }), adder];
  const faults = [{ kind: "pause", node: "w1", at: "9s", for: "4s" }];
  const { verdict, warnings } = await judge(
    createScenario(nodes, { faults, checks: ["work-stays-solo"] }),
    "work-stays-solo",
  );
  expect(verdict).toBe("holds");
  expect(warnings).toBeUndefined();
});

const PAUSE = { kind: "pause", node: "w", at: "3100ms", for: "3s" };

async function runUnderLoad(shape: string, ...faults: object[]) {
  const workload = [
    { kind: "http", target: "http://w", rate: "1/s", from: "500ms", steps: [{ request: "GET /", expect: 200 }] },
  ];
  return (await runScenario(createScenario(service(shape), { workload, faults, duration: "15s" }), { seed: 1 })).result;
}

it("excuses a request that meets a client which a pause has made drop its connection", async () => {
  const result = await runUnderLoad("impatient", PAUSE);
  expect(result.outcome).toBe("holds");
  expect(result.counts.info).toBeGreaterThan(0);
});

it("does not excuse a request after a pause that has cost no connection", async () => {
  const { verdicts } = await runUnderLoad("fails-when-late", PAUSE);
  expect(verdicts.find(({ checker }) => checker === "clients-succeed")?.verdict).toBe("violated");
});

it("excuses a request that learns at its release that a clock step has ended its lock", async () => {
  const step = { kind: "step", node: "redis", by: "2s", at: { before: "w -> store POST /rows", nth: 4 } };
  const { outcome, counts } = await runUnderLoad("checks-release", step);
  expect([outcome, counts.info]).toEqual(["holds", 1]);
});

it("excuses a request whose look-up waits behind those that a partition has lost", async () => {
  const result = await runUnderLoad("connects-anew", { ...PAUSE, kind: "partition", shape: "isolate" });
  expect(result.outcome).toBe("holds");
  // Three requests came during the partition.
  expect(result.counts.info).toBeGreaterThan(3);
});

it.each([
  ["that a fault has opened", {}],
  ["that only its restart closes", BUG],
])("counts the exit of a supervised process behind a breaker %s", async (_, env) => {
  const keys = { duration: "70s", checks: ["no-failed-exit"] };
  const { result } = await runScenario(createScenario(service("watchdog", env, { restart: "on-failure" }), keys), {
    seed: 1,
  });
  expect(JSON.stringify(result.story)).toContain("exits with code 1");
  expect(result.outcome).toBe("holds");
  expect(result.verdicts[0]?.tolerated).toMatchObject([{ handling: "counted" }]);
});
