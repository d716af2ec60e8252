// A simulated node has an observer and caches, and a live one has a logger. None of them may change what it sends.
import { afterEach, expect, it, vi } from "vitest";
import type { ScenarioInput } from "../../../src/lab/scenario/model.ts";
import { runScenario } from "../../../src/search/run-scenario.ts";
import type { NodeEnv, Program } from "../../../src/system/ports/node.ts";
import { silentObserver } from "../../../src/system/ports/observer.ts";
import { haNode } from "../../../src/system/programs/ha-node/ha-node.ts";
import { ofdServer } from "../../../src/system/programs/ofd/server.ts";
import { posAdapter } from "../../../src/system/programs/pos-adapter/pos-adapter.ts";
import { rywProxy } from "../../../src/system/programs/ryw-proxy/ryw-proxy.ts";

const PROGRAMS = [haNode, rywProxy, posAdapter, ofdServer] as readonly Program<never>[];
const REDIS = { program: "redis", prefix: "redis" };
const KV = [{ kind: "kv", clients: 2, rate: "10/s", target: "any" }];
const FAULTS = [
  { kind: "disk-slow", nodes: ["n1", "n2", "n3"], syncBy: "340ms", at: "1s", for: "1s" },
  { kind: "partition", shape: "isolate", node: "n1", at: "3s", for: "1s" },
  { kind: "crash", node: "n2", at: "4s", for: "500ms" },
].map((fault) => ({ ...fault, optional: true }));

const group = (program: string, config: object): object => ({ program, count: 3, prefix: "n", config });
const CLUSTERS = {
  quorum: { nodes: [group("ha-node", { guard: {} })], workload: KV },
  lease: {
    nodes: [group("ha-node", { durability: "async", election: "lease", leaseStore: "redis1", leaseTtl: "1s" }), REDIS],
    workload: KV,
  },
  proxies: { nodes: [group("ryw-proxy", {})], workload: [{ kind: "sessions", clients: 2, rate: "10/s" }] },
  tills: {
    nodes: [group("pos-adapter", { buffer: "replicated" }), REDIS, { program: "ofd", prefix: "ofd" }],
    workload: [{ kind: "receipts", prefix: "till", target: "all", rate: "3/s" }],
  },
};

const withAll = (env: NodeEnv): NodeEnv => ({ ...env, log: () => undefined });

function withNone(env: NodeEnv): NodeEnv {
  const {
    log: _log,
    caches: _caches,
    watchdog: _watchdog,
    machine: _machine,
    scheduler: _scheduler,
    ...required
  } = env;
  return { ...required, observer: silentObserver };
}

async function messagesOf(cluster: object, adapt: (env: NodeEnv) => NodeEnv): Promise<string[]> {
  vi.restoreAllMocks();
  let starts = 0;
  for (const program of PROGRAMS) {
    const start = program.start.bind(program);
    vi.spyOn(program, "start").mockImplementation((env, config) => {
      starts++;
      return start(adapt(env), config);
    });
  }
  const scenario = {
    name: "ports",
    ...cluster,
    faults: FAULTS,
    checks: "all",
    duration: "6s",
  } as unknown as ScenarioInput;
  const { trace } = await runScenario(scenario, { seed: "1", keepTrace: true, strict: false });
  expect(starts).toBeGreaterThan(3);
  const records = Array.from({ length: trace!.count }, (_, id) => trace!.record(id));
  return records.flatMap((one) =>
    one.kind === "sent" ? [JSON.stringify([one.time, one.node, one.to, one.message])] : [],
  );
}

afterEach(() => vi.restoreAllMocks());

it.for(Object.entries(CLUSTERS))(
  "sends the same messages with all optional ports and with none: %s",
  async ([, cluster]) => {
    const all = await messagesOf(cluster, withAll);
    expect(all.length).toBeGreaterThan(500);
    expect(await messagesOf(cluster, withNone)).toEqual(all);
  },
);
