// Groups that must find a leader again, and mild faults that must raise no alarm.
import { expect, it } from "vitest";
import { runScenario } from "../../src/examine/examine.ts";
import type { ScenarioInput } from "../../src/lab/scenario/model.ts";

/** @returns the messages of the rules that do not hold. */
async function complaints(config: object, more: object, seed = "1"): Promise<string[]> {
  const scenario = { name: "recovery", nodes: [{ program: "ha-node", count: 3, config }], ...more } as ScenarioInput;
  const { result } = await runScenario(scenario, { seed, keepTrace: false });
  const failed = result.verdicts.filter(({ verdict }) => verdict === "violated" || verdict === "inconclusive");
  return failed.map(({ violation, reason }) => violation?.message ?? reason ?? "");
}

it("elects a leader again after all disks were slow", async () => {
  const found = await complaints(
    {},
    {
      workload: [{ kind: "kv", clients: 3, rate: "20/s", target: "any" }],
      faults: [{ kind: "disk-slow", nodes: ["all"], syncBy: "340ms", at: "1s", for: "1500ms" }],
      checks: ["leader-exists"],
      duration: "7s",
    },
  );
  expect(found).toEqual([]);
});

const ONLY_CANDIDATE = { witnesses: ["n2", "n3"] };

it("ends the hold-down of the only member that can win", async () => {
  const found = await complaints(ONLY_CANDIDATE, {
    faults: [
      { kind: "flap", shape: { shape: "isolate", node: "n1" }, down: "400ms", up: "1800ms", at: "2s", for: "8s" },
      { kind: "partition", shape: "isolate", node: "n1", at: "10600ms", for: "400ms" },
    ],
    checks: ["leader-exists", { eventually: { role: "leader", within: "3s", after: "all.stop" } }],
    duration: "15s",
  });
  expect(found).toEqual([]);
});

it("expects a leader once the only candidate has joined two witnesses", async () => {
  const found = await complaints(ONLY_CANDIDATE, {
    faults: [{ kind: "partition", shape: "isolate", node: "n1", at: "0s", for: "1s" }],
    checks: [{ "leader-exists": { bound: "1ms" } }],
    duration: "3s",
  });
  expect(found).toEqual([expect.stringContaining("connected with each other since 1.000 s")]);
});

it.for(["fixed", "adaptive", "phi"])("suspects no peer for a lost ping and a late one: %s", async (detector) => {
  const faults = [
    { kind: "jitter", links: "all", upTo: "36ms", at: "1363ms", for: "1s" },
    { kind: "partition", shape: "mute", node: "n3", at: "1363ms", for: "7ms", optional: true },
  ];
  expect(await complaints({ detector }, { faults, checks: ["no-false-alarm"], duration: "3s" }, "8")).toEqual([]);
});

it("lets a new leader lift its fence by a lease from the members that it has just removed", async () => {
  const config = {
    durability: "async",
    isolation: true,
    detector: "adaptive",
    promotion: "isolate",
    witnesses: ["n3"],
  };
  const halt = { ttl: "500ms", acquireTimeout: "2s", sweep: "100ms", keep: "200ms" };
  const faults = [
    { id: "partition-c7", kind: "partition", shape: "mute", node: "n1", at: "2652ms", until: "3401668us" },
    {
      id: "restart-loop-c11",
      kind: "restart-loop",
      up: "1362ms",
      down: "299ms",
      node: "n1",
      at: "3715ms",
      until: "3988983us",
    },
    { id: "partition-c12", kind: "partition", shape: "deaf", node: "n2", at: "3988ms", until: "4988ms" },
    { id: "partition-c16", kind: "partition", shape: "isolate", node: "n1", at: "6093ms", until: "11093479us" },
    { id: "jitter-c17", kind: "jitter", links: "all", upTo: "253ms", at: "11100ms", until: "11797279us" },
    {
      id: "order-c19",
      kind: "order",
      node: "leader",
      order: { type: "raft.reconfigure", remove: ["n3"] },
      at: "11106ms",
    },
  ].map((fault) => ({ ...fault, optional: true }));
  const workload = [{ clients: 4, kind: "kv", rate: "8/s", target: "any", keys: 3, until: "11900ms" }];
  const more = { faults, workload, checks: ["no-premature-unfence"], duration: "11900ms" };
  expect(await complaints({ ...config, halt }, more, "7007")).toEqual([]);
});

it("lets an adapter campaign while its leader's messages wait behind a stamp and a stuck disk", async () => {
  const config = { buffer: "replicated", lock: "raft", announce: true, maxOffset: "1s" };
  const found = await complaints(
    {},
    {
      nodes: [{ program: "pos-adapter", count: 3, prefix: "pos", config }],
      workload: [
        { kind: "receipts", clients: 3, prefix: "till", target: "all", rate: "2/s", from: "1s", until: "12s" },
      ],
      faults: [{ kind: "disk-stuck", node: "any-follower", at: "4s", for: "8s" }],
      checks: ["lease-disjointness"],
      duration: "13s",
    },
  );
  expect(found).toEqual([]);
});
