import { describe, expect, it } from "vitest";
import { redisConfig } from "../../../../src/packs/stores/redis/config.ts";
import { REDIS_NOTES } from "../../../../src/packs/stores/redis/notes.ts";
import type { FaultText } from "../../../../src/sim/faults/registry.ts";
import { tcp } from "../../../../src/sim/tcp/tcp-stack.ts";
import type { NodeEnv, Program } from "../../../../src/ports/node.ts";
import { redisServer } from "../../../../src/programs/redis/server.ts";
import type { RedisConfig } from "../../../../src/programs/redis/settings/settings.ts";
import { FaultWorld, id } from "../../../sim/faults/fault-world.ts";

/** Inline commands by their time in ms. */
type Script = Readonly<Record<number, string>>;

/** Sends each line at its time, on a connection that it opens again when it is lost. `NEW` leaves the connection. */
const scripted = (script: Script, port: number): Program<unknown> => ({
  name: "scripted",
  start({ machine, timers, observer }: NodeEnv) {
    const connect = () => {
      const connection = machine?.service(tcp).connect(id("redis1"), port);
      if (typeof connection !== "object") throw new Error("no connection");
      connection.wantsData = true;
      connection.onReady = () => {
        const bytes = connection.read(1 << 24);
        if (bytes !== "") observer.point("got", { text: bytes.slice(0, 40).trim().split("\r\n").join(" ") });
        if (connection.failure === undefined && !connection.isAtEnd) return;
        connection.close();
        current = undefined;
      };
      return connection;
    };
    let current: ReturnType<typeof connect> | undefined;
    for (const [ms, line] of Object.entries(script))
      timers
        .create("send", () => (line === "NEW" ? (current = undefined) : (current ??= connect()).write(`${line}\r\n`)))
        .arm(Number(ms));
    return {};
  },
});

async function run(config: RedisConfig, faults: readonly FaultText[], scripts: Record<string, Script>, port = 6_379) {
  const programs = {
    redis1: redisServer,
    ...Object.fromEntries(Object.entries(scripts).map(([name, script]) => [name, scripted(script, port)])),
  };
  const nodes = Object.entries(programs).map(([name, program]) => ({
    id: id(name),
    role: "node" as const,
    config,
    peers: [],
    program,
  }));
  const bodies = Object.fromEntries(nodes.map((node) => [node.id, () => undefined]));
  const world = await new FaultWorld(bodies, faults, { strict: true, cluster: { nodes } }).run(20_000);
  const points = world.records("point");
  const notes = points.flatMap((record) => REDIS_NOTES[record.name]?.(record) ?? []);
  const replies = (node: string) => points.filter((one) => one.node === node && one.name === "got");
  return {
    world,
    times: (node = "n1") => replies(node).map(({ time }) => Math.floor(time / 1_000)),
    got: (node = "n1") => replies(node).map(({ fields }) => fields["text"] as string),
    notes: [...new Set(notes.map((note) => (typeof note === "string" ? note : note.text)))],
  };
}

describe("a Redis that loses data without a restart", () => {
  it("has no key after redis-flush, also on its disk, and keeps its connections", async () => {
    const kill = { kind: "restart", node: "redis1", how: "kill", at: "3s", down: "100ms" } as const;
    const script = { 100: "SET a 1", 1_500: "INCR n", 2_000: "GET a", 3_500: "NEW", 4_000: "MGET a n" };
    const { got } = await run({ appendonly: true }, [{ kind: "redis-flush", at: "1s" }, kill], { n1: script });
    expect(got()).toEqual(["+OK", ":1", "$-1", "*2 $-1 $1 1"]);
  });

  it("shows one client the primary that the last failover replaced, with the writes that its successor lacks", async () => {
    const faults = [
      { kind: "redis-failover", lose: "500ms", at: "1s", for: "100ms" },
      { kind: "redis-old-primary", client: "n1", at: "3s", for: "2s" },
    ] as const;
    const n1 = { 100: "SET n 10", 900: "SET n 20", 2_000: "INCR n", 4_000: "INCR n", 6_000: "INCR n" };
    const { got } = await run({}, faults, { n1, n2: { 4_500: "INCR n" } });
    expect(got()).toEqual(["+OK", "+OK", ":11", ":21", ":13"]);
    expect(got("n2")).toEqual([":12"]);
  });

  it("fails over first if redis-old-primary finds no old primary", async () => {
    const faults = [{ kind: "redis-old-primary", client: "n1", at: "1s" }] as const;
    const { got } = await run({}, faults, { n1: { 100: "INCR n", 2_000: "INCR n" }, n2: { 3_000: "INCR n" } });
    expect([got(), got("n2")]).toEqual([[":1", ":2"], [":2"]]);
  });

  it.each([
    [0, [":1", ":0", ":2", "$-1"]],
    [1, [":1", ":1", ":2", "$1 1"]],
  ])("with %i replicas keeps in a failover only what WAIT has confirmed", async (replicas, replies) => {
    const faults = [{ kind: "redis-failover", lose: "10s", at: "1s", for: "100ms" }] as const;
    const { got } = await run({ replicas }, faults, {
      n1: { 100: "INCR n", 200: "WAIT 1 50", 500: "INCR n", 2_000: "GET n" },
    });
    expect(got()).toEqual(replies);
  });
});

describe("the data of a restarted Redis", () => {
  const script = { 100: "INCR n", 2_900: "INCR n", 4_900: "NEW", 5_000: "GET n" };
  const AOF = { appendonly: true };
  it.each([
    [{}, "stop", "$1 2"],
    [{}, "kill", "$-1"],
    [{ save: "" }, "stop", "$-1"],
    [{ save: "3600 1" }, "stop", "$1 2"],
    [{ save: "3600 1" }, "kill", "$-1"],
    [{ save: "1 1" }, "crash", "$1 1"],
    [{ save: "1 3" }, "crash", "$-1"],
    [AOF, "kill", "$1 2"],
    [AOF, "crash", "$1 1"],
    [{ ...AOF, appendfsync: "no" }, "kill", "$1 2"],
    [{ ...AOF, appendfsync: "always" }, "crash", "$1 2"],
  ] as const)("with %j after a %s is %s", async (config, how, reply) => {
    const { got } = await run(config, [{ kind: "restart", node: "redis1", how, at: "2950ms", down: "1s" }], {
      n1: script,
    });
    expect(got()).toEqual([":1", ":2", reply]);
  });

  it("is not lost to a failover, whose own loss is durable", async () => {
    const kill = (at: string) => ({ kind: "restart", node: "redis1", how: "kill", at, down: "100ms" }) as const;
    const faults = [kill("1s"), { kind: "redis-failover", lose: "10s", at: "3s", for: "100ms" }, kill("4s")] as const;
    expect((await run(AOF, faults, { n1: script })).got()).toEqual([":1", ":2", "$1 1"]);
  });

  it("is synced before the reply only with appendfsync always", async () => {
    const slow = [{ kind: "disk-slow", node: "redis1", syncBy: "300ms", at: "50ms", for: "10s" }] as const;
    const first = async (appendfsync: string) => (await run({ ...AOF, appendfsync }, slow, { n1: script })).times()[0];
    expect(await first("everysec")).toBeLessThan(150);
    expect(await first("always")).toBeGreaterThan(400);
  });

  // The first write starts a sync at about 1.1 s. The second arrives during that sync.
  it.each([
    ["is lost", "everysec", "5s", "kill", "3400ms", "$1 1"],
    ["is written after 2 s", "everysec", "5s", "kill", "3600ms", "$1 2"],
    ["is written when the sync ends", "everysec", "1s", "kill", "2200ms", "$1 2"],
    ["is written at a shutdown", "everysec", "1s", "stop", "1600ms", "$1 2"],
    ["is written at once", "no", "5s", "kill", "1600ms", "$1 2"],
  ] as const)(
    "has a write during a slow sync that %s: appendfsync %s, a sync of %s, a %s at %s",
    async (_, appendfsync, syncBy, how, at, reply) => {
      const faults = [
        { kind: "disk-slow", node: "redis1", syncBy, at: "50ms", for: "1500ms" },
        { kind: "restart", node: "redis1", how, at, down: "1s" },
      ] as const;
      const n1 = { 100: "INCR n", 1_500: "INCR n", 9_900: "NEW", 10_000: "GET n" };
      expect((await run({ ...AOF, appendfsync }, faults, { n1 })).got()).toEqual([":1", ":2", reply]);
    },
  );

  it.each([AOF, { save: "1 1" }])("stops writes while the disk is full, with %j", async (config) => {
    const faults = [
      { kind: "disk-full", node: "redis1", at: "50ms", for: "4s" },
      { kind: "restart", node: "redis1", how: "kill", at: "12s", down: "1s" },
    ] as const;
    const n1 = { 100: "INCR n", 2_000: "INCR n", 2_100: "GET n", 9_000: "INCR n", 15_000: "GET n" };
    const { got, notes } = await run(config, faults, { n1 });
    expect(got()).toEqual([":1", expect.stringMatching(/^-MISCONF/), "$1 1", ":2", "$1 2"]);
    expect(notes).toEqual(["redis1 answered n1 with MISCONF, because the server cannot write to its disk."]);
  });
});

describe("redis-demote", () => {
  const n1 = { 100: "INCR n", 1_500: "INCR n", 1_600: "GET n", 1_700: "NEW", 1_800: "INCR n", 3_000: "INCR n" };
  const codes = (replies: string[]) => replies.map((text) => text.split(" ")[0]);

  it("rejects writes, and ends blocking commands", async () => {
    const { got, world } = await run({}, [{ kind: "redis-demote", at: "1s", for: "1s" }], {
      n1,
      n2: { 100: "BLPOP q 0" },
    });
    expect(codes(got())).toEqual([":1", "-READONLY", "$1", "-READONLY", ":2"]);
    expect(codes(got("n2"))).toEqual(["-UNBLOCKED"]);
    expect(world.outcome.touched).toBe(3);
  });

  it("can let new connections reach a primary", async () => {
    const { got } = await run({}, [{ kind: "redis-demote", connections: "open", at: "1s", for: "1s" }], { n1 });
    expect(codes(got())).toEqual([":1", "-READONLY", "$1", ":2", ":3"]);
  });

  it("leaves those that were open on a replica for good, and ends at once", async () => {
    const fault = { kind: "redis-demote", connections: "open", at: "1s", for: "1s" } as const;
    const { got, world } = await run({}, [fault], { n1: { 100: "INCR n", 3_000: "INCR n" } });
    expect(codes(got())).toEqual([":1", "-READONLY"]);
    expect(world.outcome).toMatchObject({ touched: 1, stoppedAt: 1_000_000 });
  });
});

describe("refuse", () => {
  const script = { 100: "INCR n", 1_500: "INCR n", 3_000: "INCR n" };

  it("ends and refuses the connections of its clients, and loses no data", async () => {
    const fault: FaultText = { kind: "refuse", node: "redis1", clients: ["n1"], at: "1s", for: "1s" };
    const { got, world } = await run({}, [fault], { n1: script, n2: { 1_500: "GET n" } });
    expect(got()).toEqual([":1", ":2"]);
    expect(got("n2")).toEqual(["$1 1"]);
    expect(world.outcome.touched).toBe(2);
  });

  it("can spare open connections", async () => {
    const fault = { kind: "refuse", node: "redis1", connections: "new", at: "1s", for: "1s" } as const;
    const { got } = await run({}, [fault], { n1: script, n2: { 1_500: "GET n" } });
    expect(got()).toEqual([":1", ":2", ":3"]);
    expect(got("n2")).toEqual([]);
  });
});

describe("a paused subscriber", () => {
  const publish = `EVAL "return redis.call('PUBLISH', 'feed', string.rep('x', 100000))" 0`;
  const n1 = {
    ...Object.fromEntries(Array.from({ length: 20 }, (_, i) => [1_000 + 10 * i, publish])),
    9_000: "PUBLISH feed x",
  };
  it.each([
    ["pubsub 1mb 0 0", "5s", ":0"],
    ["pubsub 0 1mb 2", "5s", ":0"],
    ["pubsub 0 1mb 2", "2s", ":1"],
    ["pubsub 4mb 0 0", "5s", ":1"],
  ])("with the limit %s and a pause of %s leaves %s", async (limit, length, listeners) => {
    const faults = [{ kind: "pause", node: "n2", at: "500ms", for: length }] as const;
    const { got, notes } = await run({ "client-output-buffer-limit": limit }, faults, {
      n1,
      n2: { 100: "SUBSCRIBE feed" },
    });
    expect(got().at(-1)).toBe(listeners);
    expect(notes.join()).toMatch(listeners === ":0" ? /closed a connection of n2/ : /^$/);
  });
});

describe("a server with settings", () => {
  it.each([
    ["allkeys-lru", ":1 :0"],
    ["allkeys-lfu", ":0 :1"],
  ])("evicts by %s", async (policy, exists) => {
    const fill = (key: string) => `SETRANGE ${key} 1000000 x`;
    const lines = [
      fill("recent"),
      fill("frequent"),
      "STRLEN frequent",
      "STRLEN frequent",
      "STRLEN frequent",
      "STRLEN recent",
      "CONFIG SET maxmemory 2500kb",
      "EXISTS recent\r\nEXISTS frequent",
    ];
    const n1 = Object.fromEntries(lines.map((line, i) => [100 + 100 * i, line]));
    const { got, notes } = await run({ maxmemory: "1gb", "maxmemory-policy": policy }, [], { n1 });
    expect([got().at(-1), notes]).toEqual([exists, ["redis1 reached maxmemory and evicted keys."]]);
  });

  it("listens on its port, up to maxclients", async () => {
    const { got } = await run({ port: 7_000, maxclients: 1 }, [], { n1: { 100: "PING" }, n2: { 200: "PING" } }, 7_000);
    expect([got(), got("n2")]).toEqual([["+PONG"], ["-ERR max number of clients reached"]]);
  });

  it.each([
    [6_379, "CLUSTER SLOTS", "Redis Cluster"],
    [6_379, "SENTINEL masters", "Redis Sentinel"],
    [26_379, "PING", "Redis Sentinel"],
  ])("names what a client expects on port %d with %s", async (port, line, product) => {
    expect((await run({}, [], { n1: { 100: line } }, port)).notes).toEqual([expect.stringContaining(product)]);
  });

  it.each([{ maxmemory: "much" }, { save: 60 }, { timeout: "5s" }, { user: ["a on %R~x"] }, { replicaof: "a 1" }])(
    "refuses %j",
    (config) => expect(redisConfig.safeParse(config).success).toBe(false),
  );
});
