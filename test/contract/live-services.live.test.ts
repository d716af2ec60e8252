import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Redis } from "ioredis";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { LiveService } from "../../src/live/live-services.ts";
import { startHttpOfd } from "../../src/live/http-ofd-server.ts";
import { runLive, type LiveNode } from "../../src/live/run-live.ts";
import { nodeId, type Program } from "../../src/ports/node.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import { haNode } from "../../src/programs/ha-node/ha-node.ts";
import { isolationDevice } from "../../src/programs/isolation-device/isolation-device.ts";
import { isolationOf } from "../../src/programs/isolation-device/client.ts";
import type { PosAdapterConfig } from "../../src/programs/pos-adapter/config.ts";
import { posAdapter } from "../../src/programs/pos-adapter/pos-adapter.ts";
import type { PosCreated } from "../../src/programs/pos-adapter/protocol.ts";
import { RedisServer } from "./redis-server.ts";

const LEASE = { durability: "async", election: "lease", leaseStore: "redis1", leaseTtlMs: 2_000 } as const;
const idle: Program = { name: "idle", start: () => ({}) };

const hasRedis = spawnSync("redis-server", ["--version"]).status === 0;

let root = "";
let redis: RedisServer;
beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "faultline-services-"));
  if (hasRedis) redis = await RedisServer.start();
});
afterAll(async () => {
  if (hasRedis) await redis.stop();
  rmSync(root, { recursive: true, force: true });
});

let told: string[] = [];
let seen: (name: string) => Promise<void>;
let node: LiveNode | undefined;
beforeEach(() => (told = []));
afterEach(async () => {
  await node?.stop();
  node = undefined;
});

/** One node in this process. {@link seen} waits for a state `KEY=VALUE` of it, or a point, `NAME=TO` of one that says what became of something. */
async function start<Config>(
  program: Program<Config>,
  config: Config,
  services?: Readonly<Record<string, LiveService>>,
): Promise<LiveNode> {
  const before = new Set<string>();
  const waiting = new Map<string, () => void>();
  const see = (name: string): void => {
    before.add(name);
    waiting.get(name)?.();
  };
  seen = (name) => (before.has(name) ? Promise.resolve() : new Promise((resolve) => waiting.set(name, resolve)));
  return (node = await runLive({
    program,
    config,
    id: "n1",
    peers: { n1: "127.0.0.1:0" },
    dataDir: mkdtempSync(join(root, "data-")),
    ...(services && { services }),
    observer: () => ({
      ...silentObserver,
      state: (key, value) => see(`${key}=${value}`),
      point: (name, fields) => see(fields?.["to"] === undefined ? name : `${name}=${String(fields["to"])}`),
    }),
    log: (_level, message) => {
      told.push(message);
      see("a line");
    },
  }));
}

describe.skipIf(!hasRedis)("a Redis among the services of a live node", () => {
  it.each([
    ["an address", (port: number): LiveService => `localhost:${String(port)}`],
    ["a client of the caller's", (port: number): LiveService => new Redis(port)],
  ])("keeps the lease of its election, given as %s", async (name, service) => {
    const given = service(redis.port);
    const leaseKey = `kept by ${name}`;
    const { stop } = await start(haNode, { ...LEASE, leaseKey }, { redis1: given });
    await seen("writable=yes");
    await stop();
    expect(told).toEqual([]);
    // Given back in order: nobody has to wait for its time.
    const looking = new Redis(redis.port);
    expect(await looking.exists(leaseKey)).toBe(0);
    looking.disconnect();
    if (given instanceof Redis) given.disconnect();
  });

  it("is waited for when it is away at the start, with one line", async () => {
    const late = await RedisServer.start();
    await late.stop();
    const where = `127.0.0.1:${String(late.port)}`;
    await start(haNode, LEASE, { redis1: `redis://${where}/2` });
    await seen("a line");
    await late.restart();
    await seen("writable=yes");
    expect(told).toEqual([`The Redis "redis1" at ${where} cannot be reached (ECONNREFUSED); this node waits for it.`]);
    await node?.stop();
    await late.stop();
  });

  it("may be a Redis Cluster, of which each server is named", async () => {
    const isCluster = ["--cluster-enabled", "yes", "--cluster-config-file", join(root, "nodes.conf")];
    // One that has never met another does not know its own address.
    const cluster = await RedisServer.start([...isCluster, "--cluster-announce-ip", "127.0.0.1"]);
    const admin = new Redis(cluster.port);
    await admin.cluster("ADDSLOTSRANGE", 0, 16_383);
    const server = `127.0.0.1:${String(cluster.port)}`;
    for (const leaseKey of ["ha-node", "a}b"]) {
      await start(haNode, { ...LEASE, leaseKey }, { redis1: [server, server] });
      await seen("writable=yes");
      await node?.stop();
    }
    expect(await admin.get("cluster-id:{ha-node}")).toMatch(/^CL/);
    admin.disconnect();
    await cluster.stop();
  });

  it("that refuses the node, or a command, says so in one line each", async () => {
    const guarded = await RedisServer.start(["--requirepass", "right"]);
    const address = `127.0.0.1:${String(guarded.port)}`;
    const about = `The Redis "redis1" at ${address}`;
    await start(haNode, LEASE, { redis1: `redis://:wrong@${address}` });
    await seen("a line");
    await node?.stop();
    expect(told.splice(0)).toEqual([
      `${about} does not accept this user and password (WRONGPASS); this node waits for it.`,
    ]);

    const admin = new Redis({ port: guarded.port, password: "right" });
    await admin.acl("SETUSER", "till", "on", ">right", "~*", "+@all", "-eval", "-evalsha");
    await start(haNode, LEASE, { redis1: `redis://till:right@${address}` });
    await seen("a line");
    await node?.stop();
    expect(told).toEqual([expect.stringMatching(/ refuses EVALSHA: NOPERM /)]);
    admin.disconnect();
    await guarded.stop();
  });

  it("is refused by name when there is none, or something else", async () => {
    await expect(start(haNode, LEASE)).rejects.toThrow(
      `LIVE_CONFIG: Missing service "redis1", which must be a Redis; expected runLive({ services: { redis1: "redis://127.0.0.1:6379" } }).`,
    );
    const wrong = { isolate: () => Promise.resolve({ isConfirmed: true }) };
    await expect(start(haNode, LEASE, { redis1: wrong })).rejects.toThrow(
      `Invalid service "redis1", which must be a Redis`,
    );
    await expect(start(haNode, LEASE, { redis1: "http://127.0.0.1" })).rejects.toThrow("REDIS_ADDRESS");
    await expect(start(haNode, { isolation: "outlets" })).rejects.toThrow(
      `Missing service "outlets", which must be an isolation device`,
    );
    await expect(start(isolationDevice, {})).rejects.toThrow("would not isolate any host here");
    expect(process.listeners("uncaughtException").map(({ name }) => name)).not.toContain("onUncaught");
  });
});

describe.skipIf(!hasRedis)("an isolation device of a live node", () => {
  it("moves a switch of the caller's for the newest leader alone, and lets back who asks for itself", async () => {
    const moves: string[] = [];
    const client = new Redis(redis.port);
    const outlets: LiveService = {
      redis: "redis1",
      cut: (host) => Promise.resolve(moves.push(`${host} off`)),
      restore: (host) => Promise.resolve(moves.push(`${host} on`)),
    };
    const { env } = await start(idle, {}, { outlets, redis1: client });
    const device = isolationOf(env, "outlets");
    const another = isolationOf(env, "outlets");
    const n2 = nodeId("n2");
    expect(await device.isolate(n2, 3)).toEqual({ isConfirmed: true });
    expect(await another.isolate(nodeId("n1"), 2)).toEqual({ isConfirmed: false });
    await device.release?.(nodeId("n1"), 0);
    await another.release?.(n2, 3);
    await another.release?.(n2, 3);
    expect(moves).toEqual(["n2 off", "n2 on"]);
    client.disconnect();
  });
});

describe.skipIf(!hasRedis)("a pos-adapter on this machine", () => {
  it("brings a receipt to an OFD over HTTP, under a lock of a real Redis", async () => {
    const ofd = await startHttpOfd();
    const services = { redis1: `127.0.0.1:${String(redis.port)}`, ofd1: ofd.url };
    const { env } = await start(posAdapter, { syncInterval: "50ms" } as PosAdapterConfig, services);
    await seen("buffer=drained");
    const created = new Promise<PosCreated>((resolve) => {
      env.transport.subscribe((_from, message) => {
        if (message.type === "pos.created") resolve(message as PosCreated);
      });
    });
    env.transport.send(env.id, { type: "pos.create", id: 1, receipt: "r1", payload: "bread" });
    expect(await created).toMatchObject({ outcome: "ok" });
    await seen("receipt.status=synced");
    expect(ofd.register.accepted).toMatchObject([{ key: "r1", payload: "bread" }]);
    await node?.stop();
    await ofd.close();
    expect(told).toEqual([]);
  });
});

it("a node that runs another program is a service of this one, and no peer", async () => {
  const echo: Program = {
    name: "echo",
    start: ({ transport }) => ({
      stop: transport.subscribe((from, message) => transport.send(from, { ...message, type: "echo.answer" })),
    }),
  };
  const dataDir = mkdtempSync(join(root, "data-"));
  const other = await runLive({ program: echo, config: {}, id: "echo1", peers: { echo1: "127.0.0.1:0" }, dataDir });
  const { env } = await start(idle, {}, { echo1: `tcp://${other.address}` });
  expect(env.peers).toEqual([]);
  const answer = new Promise((resolve) => {
    env.transport.subscribe((from, { type, text }) => resolve([from, type, text]));
  });
  env.transport.send(nodeId("echo1"), { type: "echo.question", text: "who is there" });
  expect(await answer).toEqual(["echo1", "echo.answer", "who is there"]);
  await other.stop();
});
