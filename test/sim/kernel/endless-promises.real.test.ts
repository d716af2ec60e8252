// Needs a process of its own. If the time limit strikes inside an async hook, Node.js enables no further hook in that process.
import { expect, it } from "vitest";
import { Kernel } from "../../../src/sim/kernel/kernel.ts";
import { TraceWriter } from "../../../src/trace/trace-writer.ts";
import { idle, TestWorld } from "../world.ts";

const LIMITS = { hangMs: 100, timeoutFactor: 10 };

function again(): void {
  void Promise.resolve().then(again);
}

it("stops a chain of microtasks that never ends, and names the node", async () => {
  const kernel = new Kernel({ trace: new TraceWriter({ keep: true }), ...LIMITS });
  const handler = kernel.register(() => {
    kernel.enter({ name: "n3", onError: () => undefined }, -1, again);
  });
  kernel.schedule(7, handler, 0, 0);
  await expect(kernel.run(10)).rejects.toMatchObject({ code: "DRAIN_WITHOUT_END", facts: { node: "n3", timeUs: 7 } });
});

it("names the node whose handler of a message never comes to rest", async () => {
  const world = new TestWorld(
    {
      n1: idle,
      n2: (env) => {
        env.transport.subscribe(again);
        env.transport.send("n2", { type: "test.self" });
      },
    },
    { kernel: { ...LIMITS, drain: "tick" } },
  );
  await expect(world.run(10)).rejects.toMatchObject({ code: "DRAIN_WITHOUT_END", facts: { node: "n2" } });
});
