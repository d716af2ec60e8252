import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { HA_NODE_SETTINGS, resolveHaNodeConfig, type HaNodeConfig } from "../../src/programs/ha-node/config.ts";
import { HaCluster, SteadyWriter } from "./ha-cluster.ts";
import { compileSystem } from "./live-process.ts";
import { RedisServer } from "./redis-server.ts";

/** A configuration that docs, examples or scenarios name. */
interface Mode {
  readonly config: HaNodeConfig;
  /** Who can lead when the leader was killed. Default the others; else it is started again, and leads itself or with it there is a quorum. */
  readonly successor?: "itself" | "any";
  readonly program?: "ryw-proxy";
}

const ASYNC = { durability: "async" } as const;
const LEASE = { ...ASYNC, election: "lease", leaseStore: "redis1", leaseTtlMs: 2_000 } as const;

const MODES: Readonly<Record<string, Mode>> = {
  "every default": { config: {} },
  "reads: read-index, detector: adaptive, guard": {
    config: { reads: "read-index", detector: "adaptive", guard: { interval: 10 } },
  },
  "leases: off, detector: phi": { config: { leases: "off", detector: "phi", snapshotEntries: 16 } },
  "witnesses, strategy: rollback_to_checkpoint": {
    config: { witnesses: ["n3"], strategy: "rollback_to_checkpoint" },
  },
  learners: { config: { learners: ["n3"] }, successor: "any" },
  "voters, weights, watchdog, clocks compared, strategy: shutdown_safe": {
    config: {
      voters: ["n1", "n2", "n3"],
      weights: { n1: 2, n2: 2, n3: 2 },
      strategy: "shutdown_safe",
      watchdogMs: 20_000,
      clockOffsetMaxMs: 60_000,
      transferOnClockOffset: true,
      electionTimeoutMs: 2_000,
    },
  },
  "durability: async": { config: { ...ASYNC, retentionMs: 60_000 } },
  "durability: async, strategy: rollback_to_checkpoint, ryw-proxy": {
    program: "ryw-proxy",
    config: { strategy: "rollback_to_checkpoint" },
  },
  "durability: async, promotion: immediate": { config: { ...ASYNC, promotion: "immediate" } },
  "durability: async, promotion: isolate, isolation": {
    config: { ...ASYNC, promotion: "isolate", isolation: "outlets", leaseMs: 750 },
  },
  "durability: async, halt": { config: { ...ASYNC, halt: { ttlMs: 2_000, sweepMs: 200, keepMs: 500 } } },
  "durability: async, election: static": {
    config: { ...ASYNC, election: "static", primary: "n1" },
    successor: "itself",
  },
  "durability: async, election: lease": { config: LEASE },
  "durability: async, election: lease, promotion: isolate, isolation": {
    config: { ...LEASE, leaseKey: "isolated", promotion: "isolate", isolation: "outlets" },
  },
};

/** So many clusters at a time: processes that wait for a processor hold no election. */
const CLUSTERS_MAX = 3;

const hasRedis = spawnSync("redis-server", ["--version"]).status === 0;

let root = "";
let compiled: (source: string) => string;
let redis: RedisServer | undefined;
let outlets: Server;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "faultline-modes-"));
  compiled = compileSystem(join(root, "js"), ["test/contract/switched-node.ts"]);
  if (hasRedis) redis = await RedisServer.start();
  // The host is dead by then: there is nothing left to cut off.
  outlets = createServer((_request, response) => response.writeHead(204).end()).listen(0, "127.0.0.1");
  await once(outlets, "listening");
});
afterAll(async () => {
  await redis?.stop();
  outlets.close();
  rmSync(root, { recursive: true, force: true });
});

it("has a row for each mode that an ha-node can be given", () => {
  const configs = [resolveHaNodeConfig({}), ...Object.values(MODES).map(({ config }) => config)].map(
    (config): Readonly<Record<string, unknown>> => ({ ...config }),
  );
  const choices = Object.entries(HA_NODE_SETTINGS).flatMap(([key, kind]) =>
    Array.isArray(kind) ? (kind as string[]).map((word) => [key, word] as const) : [],
  );
  expect(choices.filter(([key, word]) => !configs.some((config) => config[key] === word))).toEqual([]);
  const parts = ["isolation", "halt", "guard", "voters", "witnesses", "learners", "weights", "watchdogMs"];
  expect(parts.filter((key) => !configs.some((config) => config[key]))).toEqual([]);
});

describe
  .skipIf(!hasRedis)
  .concurrent("three processes go on when their leader is killed, with every acknowledged write", () => {
    it.each(Object.entries(MODES))("%s", (name, mode) =>
      inTurn(async () => {
        const { config, program = "ha-node" } = mode;
        const { port } = outlets.address() as AddressInfo;
        const cluster = await HaCluster.start({
          script: compiled(
            config.isolation === undefined ? "test/contract/run-live-process.ts" : "test/contract/switched-node.ts",
          ),
          module: compiled(`src/programs/${program}/${program}.ts`),
          export: program === "ha-node" ? "haNode" : "rywProxy",
          // Slower than the default: the machine that runs this may be busy.
          config: { electionTimeoutMs: 1_000, heartbeatMs: 100, ...config },
          services: {
            redis1: `redis://127.0.0.1:${String(redis?.port)}`,
            outlets: `http://127.0.0.1:${String(port)}/${encodeURIComponent(name)}`,
          },
          root: mkdtempSync(join(root, "cluster-")),
        });
        try {
          await loseLeader(cluster, mode);
        } finally {
          await cluster.close();
        }
      }),
    );
  });

async function loseLeader(cluster: HaCluster, { successor, config }: Mode): Promise<void> {
  const writer = new SteadyWriter(cluster.client);
  const leader = await cluster.writer();
  await writer.more(10);
  const others = cluster.othersOf(leader);
  const isAsync = config.durability === "async";
  if (isAsync) await Promise.all(others.map((id) => cluster.applied(id, 10)));

  await cluster.node(leader).destroy();
  const since = cluster.marks();
  // What a primary alone had is lost with it, for those who wait for nobody else.
  const shared =
    isAsync && successor !== "itself" ? Math.min(...others.map((id) => cluster.lastApplied(id))) : Infinity;
  const before = cluster.node(leader).lines;
  if (successor !== undefined) cluster.launch(leader);
  const next = await cluster.writer(
    successor === "itself" ? [leader] : successor === "any" ? cluster.ids : others,
    since,
  );
  await writer.more(10);
  await writer.stop();

  const lost: string[] = [];
  for (const { key } of writer.acknowledged)
    if ((await cluster.client.untilOk("read", key, null, { among: [next] })).value !== key) lost.push(key);
  const unshared = before
    .filter(({ name, fields }) => name === "repl.commit" && Number(fields?.["txid"]) > shared)
    .map(({ fields }) => fields?.["key"]);
  expect(lost.filter((key) => !unshared.includes(key))).toEqual([]);
}

let running = 0;
const waiting: (() => void)[] = [];

async function inTurn(work: () => Promise<void>): Promise<void> {
  if (running === CLUSTERS_MAX) await new Promise<void>((resolve) => waiting.push(resolve));
  else running++;
  try {
    await work();
  } finally {
    const next = waiting.shift();
    if (next === undefined) running--;
    else next();
  }
}
