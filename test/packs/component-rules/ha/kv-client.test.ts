import { describe, expect, it } from "vitest";
import { kvClient, type KvClientConfig } from "../../../../src/packs/component-rules/ha/workloads/kv.ts";
import { nodeId, type NodeEnv } from "../../../../src/ports/node.ts";
import type { Message } from "../../../../src/ports/transport.ts";
import { TestWorld, type Body } from "../../../sim/world.ts";

/** What a node answers to a request, beside its type and id. */
type Server = (request: Message, id: string) => { readonly [key: string]: string | number | null };

const refuse =
  (leader: string): Server =>
  () => ({ outcome: "fail", error: "not-leader", leader });

/**
 * One client `c1` and nodes that answer as scripted. Messages take no time at all, unless `latencyUs` says otherwise.
 */
class World extends TestWorld {
  /** `ms node attempt` of every request that arrived. */
  readonly requests: string[] = [];

  constructor(servers: Readonly<Record<string, Server>>, config: Partial<KvClientConfig> = {}, latencyUs = 0) {
    const server = (answer: Server) => (env: NodeEnv) => {
      env.transport.subscribe((from, request) => {
        const { id = 0 } = request;
        this.requests.push(`${String(env.clock.monotonic())} ${env.id} ${JSON.stringify(id)}`);
        env.transport.send(from, { type: "kv.reply", id, ...answer(request, env.id) });
      });
    };
    const client = (env: NodeEnv): void => {
      kvClient.start(env, {
        client: 0,
        clients: 1,
        nodes: Object.keys(servers),
        target: "leader",
        intervalMs: 10_000,
        keys: 1,
        fromMs: 0,
        untilMs: 60_000,
        ...config,
      });
    };
    const nodes = Object.entries(servers).map(([id, answer]): [string, Body] => [id, server(answer)]);
    super(
      { ...Object.fromEntries(nodes), c1: client },
      { network: { latency: { constant: latencyUs } }, kernel: { maxEvents: 10_000 } },
    );
  }

  /** `ms outcome value` of every operation that ended. */
  get ended(): string[] {
    return this.records("complete").map(
      ({ time, outcome, value }) => `${String(time / 1_000)} ${outcome} ${JSON.stringify(value)}`,
    );
  }
}

/** One client `c1` and a node that answers each request late. */
class LateWorld extends TestWorld {
  constructor({ config, lateMs }: { readonly config: Partial<KvClientConfig>; readonly lateMs: number }) {
    const common = { client: 0, clients: 1, nodes: ["n1"], target: "n1", keys: 1, fromMs: 0, untilMs: 60_000 };
    super(
      {
        n1: ({ transport, timers }) => {
          transport.subscribe((from, { id = 0 }) => {
            timers.create("answer", () => transport.send(from, { type: "kv.reply", id, outcome: "ok" })).arm(lateMs);
          });
        },
        c1: (env) => void kvClient.start(env, { ...common, intervalMs: 1_000, ...config }),
      },
      { network: { latency: { constant: 0 } } },
    );
  }
}

describe("a client of the key-value store", () => {
  it("waits 50 ms before it asks a node again that refused it and named another one", async () => {
    const world = await new World({ n1: refuse("n2"), n2: refuse("n2") }, { target: "n1" }).run(5_000);
    expect(world.requests.slice(0, 3)).toEqual(["0 n1 1", "50 n1 2", "100 n1 3"]);
    expect(world.ended).toEqual(["1000 fail null"]);
  });

  it("waits when the nodes that are named as leader name each other", async () => {
    const world = await new World({ n1: refuse("n2"), n2: refuse("n3"), n3: refuse("n1") }).run(5_000);
    expect(world.requests.slice(0, 5)).toEqual(["0 n1 1", "0 n2 2", "0 n3 3", "50 n1 4", "50 n2 5"]);
    expect(world.ended).toEqual(["1000 fail null"]);
  });

  it("goes at once where a refusal sends it", async () => {
    const world = await new World({ n1: refuse("n2"), n2: () => ({ outcome: "ok" }) }).run(5_000);
    expect(world.requests).toEqual(["0 n1 1", "0 n2 2"]);
    expect(world.ended).toEqual(["0 ok null"]);
  });

  it("takes the answer of a program that leaves out what it has no use for", async () => {
    const world = await new World(
      { n1: () => ({ outcome: "fail" }), n2: () => ({ outcome: "ok" }) },
      { readPercent: 100 },
    );
    await world.run(5_000);
    expect(world.requests).toEqual(["0 n1 1", "50 n2 2"]);
    expect(world.ended).toEqual(["50 ok null"]);
  });

  it("that starts again writes other values, and takes no answer to its former self", async () => {
    const config = { intervalMs: 1_000, readPercent: 0, attemptTimeoutMs: 900 };
    // The first request is answered late: when the client has begun again, and asked again.
    const world = new LateWorld({ config, lateMs: 450 });
    world.at(100, () => world.cluster.kill(nodeId("c1")));
    world.at(200, () => world.cluster.restart(nodeId("c1")));
    await world.run(900);
    expect(world.records("invoke").map(({ value }) => value)).toEqual([{ value: "c1-1" }, { value: "c1#2-1" }]);
    expect(world.records("complete").map(({ time }) => time / 1_000)).toEqual([650]);
  });

  it.each([{ outcome: "done" }, { outcome: "ok", id: "1" }, {}])("refuses the answer %j by name", async (answer) => {
    const world = await new World({ n1: () => answer }).run(5_000);
    expect(world.cluster.errors.map(({ error }) => error.message)).toEqual([
      expect.stringMatching(
        /^KV_REPLY: Invalid kv\.reply from n1: .*; expected the "id" of the request and an "outcome"/,
      ),
    ]);
  });
});
