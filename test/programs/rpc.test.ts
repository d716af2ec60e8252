import { describe, expect, it } from "vitest";
import { nodeId, type NodeEnv } from "../../src/ports/node.ts";
import { rpc, type RpcOptions, type RpcResult } from "../../src/programs/rpc/rpc.ts";
import { RpcRefusal } from "../../src/programs/rpc/protocol.ts";
import { idle, TestWorld, type Body, type WorldOptions } from "../sim/world.ts";

interface Counter {
  add(amount: number): number;
}

/** `n1` calls `add(1)` once every `everyMs`, and `n2` counts on its disk, or refuses. */
class World extends TestWorld {
  static async of(
    options: WorldOptions & { calls?: number; everyMs?: number; rpc?: RpcOptions; server?: Body } = {},
  ): Promise<{ world: World; results: RpcResult<number>[]; added: number[] }> {
    const results: RpcResult<number>[] = [];
    const added: number[] = [];
    const caller = (env: NodeEnv): void => {
      const counter = rpc<Counter>(env, options.rpc);
      for (let i = 0; i < (options.calls ?? 1); i++)
        env.timers
          .create("call", () => {
            void counter.call("n2", "add", i).then((result) => results.push(result));
          })
          .arm(i * (options.everyMs ?? 100));
    };
    const server: Body = (env) => rpc<Counter>(env).serve({ add: (amount) => added.push(amount) });
    const world = new World({ n1: caller, n2: options.server ?? server }, options);
    await world.run(20_000);
    return { world, results, added };
  }

  /** `ms type` of everything that n1 sent. */
  get requests(): string[] {
    return this.records("sent")
      .filter(({ node }) => node === "n1")
      .map(({ time, message }) => `${String(time / 1_000)} ${message.type}`);
  }
}

describe("a call", () => {
  it("is made again until its time is over", async () => {
    const { world, results } = await World.of({ server: idle, rpc: { timeoutMs: 600 } });
    expect(world.requests).toEqual(["0 rpc.add", "250 rpc.add", "500 rpc.add"]);
    expect(results).toEqual([{ ok: false, error: "timeout", definite: false, facts: {} }]);
  });

  it("is handled once, whatever the network loses and repeats", async () => {
    const network = { lossPpm: 300_000, duplicatePpm: 300_000, reorderPpm: 200_000, reorderBy: 50_000 };
    const { results, added } = await World.of({ network, calls: 100, rpc: { timeoutMs: 10_000 } });
    expect(results).toHaveLength(100);
    expect(results.every(({ ok }) => ok)).toBe(true);
    expect(added.toSorted((a, b) => a - b)).toEqual(Array.from({ length: 100 }, (_, i) => i));
  });

  it("that is refused certainly had no effect, unless an earlier attempt may have had one", async () => {
    const refusing =
      (afterMs: number): Body =>
      (env) =>
        rpc<Counter>(env).serve({
          add: () =>
            new Promise((_, reject) => env.timers.create("refuse", () => reject(new RpcRefusal("busy"))).arm(afterMs)),
        });
    const at = async (ms: number): Promise<unknown> => (await World.of({ server: refusing(ms) })).results;
    expect(await at(100)).toEqual([{ ok: false, error: "busy", definite: true, facts: {} }]);
    expect(await at(300)).toEqual([{ ok: false, error: "busy", definite: false, facts: {} }]);
  });

  it("runs the same each time", async () => {
    const options = { network: { lossPpm: 100_000 }, calls: 20 };
    const digests = [await World.of(options), await World.of(options)].map(({ world }) => world.digest);
    expect(digests[0]).toBe(digests[1]);
  });

  it("of a process that restarted is not taken for one of its former life", async () => {
    const world = new TestWorld({
      n1: (env) => {
        const counter = rpc<Counter>(env);
        void counter.call("n2", "add", env.incarnation).then((result) => {
          env.observer.point(result.ok ? `added up to ${String(result.value)}` : result.error, {});
        });
      },
      n2: (env) => {
        let total = 0;
        rpc<Counter>(env).serve({ add: (amount) => (total += amount) });
      },
    });
    world.at(100, () => world.cluster.kill(nodeId("n1")));
    world.at(200, () => world.cluster.restart(nodeId("n1")));
    await world.run(1_000);
    expect(world.points.map((point) => point.replace(/^\S+ /, ""))).toEqual(["n1 added up to 1", "n1 added up to 3"]);
  });
});

describe("a handler", () => {
  it("that throws anything but a refusal ends its process", async () => {
    const failing =
      (add: () => number | Promise<number>): Body =>
      (env) =>
        rpc<Counter>(env).serve({ add });
    const broken = (): never => {
      throw new TypeError("no");
    };
    for (const add of [broken, () => Promise.reject(new TypeError("no"))]) {
      const { world, results } = await World.of({ server: failing(add) });
      expect(world.states("process").some((state) => state.endsWith("n2 down"))).toBe(true);
      expect(results).toMatchObject([{ error: "timeout" }]);
    }
  });
});

it("two services of a node need two names", async () => {
  const seen: unknown[] = [];
  const twice: Body = (env) => {
    rpc<Counter>(env).serve({ add: (amount) => amount });
    rpc<Counter>(env, { name: "other" }).serve({ add: (amount) => -amount });
    expect(() => rpc(env)).toThrow('RPC_NAME: n2 has a service "rpc" already');
  };
  await new TestWorld({
    n1: async (env) => {
      for (const name of ["rpc", "other"]) seen.push(await rpc<Counter>(env, { name }).call("n2", "add", 5));
    },
    n2: twice,
  }).run(1_000);
  expect(seen).toEqual([
    { ok: true, value: 5 },
    { ok: true, value: -5 },
  ]);
});
