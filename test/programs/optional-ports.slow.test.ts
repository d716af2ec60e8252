// A simulated node has an observer and caches, and a live one has a logger. None of them may change what it sends.
import sqlite from "node-sqlite3-wasm";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import type { ScenarioInput } from "../../src/lab/scenario/model.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { nodeId, type NodeEnv, type Program } from "../../src/ports/node.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import { type SqlEngine, SqlError, type SqlRow } from "../../src/ports/sql-engine.ts";
import { haNode } from "../../src/programs/ha-node/ha-node.ts";
import { ofdServer } from "../../src/programs/ofd/server.ts";
import { posAdapter } from "../../src/programs/pos-adapter/pos-adapter.ts";
import { rywProxy } from "../../src/programs/ryw-proxy/ryw-proxy.ts";
import { type SqlNode, sqlNode, type SqlNodeConfig } from "../../src/programs/sql-node/sql-node.ts";
import { type Body, TestWorld } from "../sim/world.ts";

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

function openInMemory(): SqlEngine {
  const database = new sqlite.Database(":memory:");
  const guarded = <T>(sql: string, work: () => T): T => {
    try {
      return work();
    } catch (error) {
      throw new SqlError(sql, (error as Error).message);
    }
  };
  return {
    exec: (sql) => guarded(sql, () => database.exec(sql)),
    run: (sql, parameters = []) => guarded(sql, () => database.run(sql, [...parameters]).changes),
    all: (sql, parameters = []) => guarded(sql, () => database.all(sql, [...parameters]) as SqlRow[]),
    transaction(work) {
      database.exec("BEGIN IMMEDIATE");
      try {
        const result = work();
        database.exec("COMMIT");
        return result;
      } finally {
        if (database.inTransaction) database.exec("ROLLBACK");
      }
    },
    close: () => database.close(),
  };
}

/** Three SQL nodes write, and replace a paused primary. The simulator has no real files, so the repair of those is in database-divergence.live.test.ts. */
async function sqlMessagesOf(config: SqlNodeConfig, adapt: (env: NodeEnv) => NodeEnv): Promise<string[]> {
  const nodes: SqlNode[] = [];
  const bodies: Record<string, Body> = {};
  for (const id of ["n1", "n2", "n3"]) {
    const engine = openInMemory();
    onTestFinished(() => engine.close());
    const program = sqlNode(engine, (node) => nodes.push(node));
    bodies[id] = (env) => program.start(adapt(env), config);
  }
  const world = new TestWorld(bodies);
  const writers: string[] = [];
  const write = (): void => {
    const primary = nodes.find((node) => node.isPrimary && node.id !== writers[0]);
    void primary?.write([{ sql: `CREATE TABLE t${writers.length} (item)` }]).then(() => writers.push(primary.id));
  };
  world.at(3_000, write).at(3_500, () => world.cluster.pause(nodeId(writers[0]!)));
  world.at(5_500, write).at(6_000, () => world.cluster.resume(nodeId(writers[0]!)));
  await world.run(8_000);
  expect(new Set(writers).size).toBe(2);
  return world.records("sent").map(({ time, node, to, message }) => JSON.stringify([time, node, to, message]));
}

it.for(["quorum", "async"] as const)(
  "sends the same messages with all optional ports and with none: SQL nodes, %s",
  async (durability) => {
    const all = await sqlMessagesOf({ durability }, withAll);
    expect(await sqlMessagesOf({ durability }, withNone)).toEqual(all);
  },
);
