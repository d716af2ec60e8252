import { describe, expect, it } from "vitest";
import { rpc } from "../../src/programs/rpc/rpc.ts";
import { RpcRefusal } from "../../src/programs/rpc/protocol.ts";
import { sleep, type MakeWorld } from "./world.ts";

interface Counter {
  add(amount: number): number;
  addLater(amount: number): number;
  total(): number;
  missing(): null;
}

/** What {@link rpc} promises wherever it runs. */
export function describeRpc(name: string, make: MakeWorld): void {
  describe(`Rpc contract: ${name}`, () => {
    it("answers calls, at once or later, and refuses them with a reason", async () => {
      const world = await make();
      const answers = await world.run(
        async (env) => {
          const counter = rpc<Counter>(env, { timeoutMs: 10_000, attemptTimeoutMs: 5_000 });
          const first = await counter.call("n2", "add", 1);
          const later = await counter.call("n2", "addLater", 2);
          const refused = await counter.call("n2", "add", -1);
          return [first, later, refused, await counter.call("n2", "total"), await counter.call("n2", "missing")];
        },
        {
          n2: async (env) => {
            let total = 0;
            rpc<Counter>(env).serve({
              add(amount) {
                if (amount < 0) throw new RpcRefusal("negative", { total });
                return (total += amount);
              },
              async addLater(amount) {
                await sleep(env.timers, 5);
                return (total += amount);
              },
              total: () => total,
            });
            return Promise.resolve();
          },
        },
      );
      expect(answers).toEqual([
        { ok: true, value: 1 },
        { ok: true, value: 3 },
        { ok: false, error: "negative", definite: true, facts: { total: 3 } },
        { ok: true, value: 3 },
        { ok: false, error: "not-served", definite: true, facts: {} },
      ]);
    });

    it("gives up a node that does not answer, and leaves nothing behind when it is closed", async () => {
      const world = await make();
      const results = await world.run(async (env) => {
        const counter = rpc<Counter>(env);
        const late = await counter.call("n9", "total", undefined, { timeoutMs: 30, attemptTimeoutMs: 10 });
        const open = counter.call("n9", "total");
        counter.close();
        return [late, await open, await counter.call("n9", "total")];
      });
      expect(results).toEqual([
        { ok: false, error: "timeout", definite: false, facts: {} },
        { ok: false, error: "closed", definite: false, facts: {} },
        { ok: false, error: "closed", definite: true, facts: {} },
      ]);
    });
  });
}
