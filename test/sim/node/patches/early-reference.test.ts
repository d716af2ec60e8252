import { expect, it } from "vitest";
import { Kernel } from "../../../../src/sim/kernel/kernel.ts";
import { TraceWriter } from "../../../../src/trace/trace-writer.ts";

/** As a module keeps it that was loaded before any run: no guard stands in front of it. */
const later = process.nextTick;

/** Another test of this worker may have loaded `domain`, which adds one of its own with each listener. */
const listenersOf = () =>
  process.listeners("uncaughtException").filter(({ name }) => name !== "domainUncaughtExceptionClear");

it("gives a node what its ticks throw where the program took nextTick before the run, and runs on", async () => {
  const kernel = new Kernel({ trace: new TraceWriter({ keep: true }), drain: "tick" });
  const errors: string[] = [];
  const seen: string[] = [];
  const node = { name: "n1", onError: (error: unknown) => errors.push((error as Error).message) };
  const listeners = listenersOf();
  const handler = kernel.register((a) => {
    kernel.enter(node, -1, () => {
      for (const what of ["first", "second"])
        later(() => {
          seen.push(`${what} of ${String(a)}`);
          throw new Error(`${what} of ${String(a)}`);
        });
      later(() => seen.push(`third of ${String(a)}`));
    });
  });
  kernel.schedule(1, handler, 1, 0);
  kernel.schedule(2, handler, 2, 0);
  await kernel.run(10);
  expect(errors).toEqual(["first of 1", "second of 1", "first of 2", "second of 2"]);
  expect(seen).toEqual(["first of 1", "second of 1", "third of 1", "first of 2", "second of 2", "third of 2"]);
  expect(listenersOf()).toEqual(listeners);
});
