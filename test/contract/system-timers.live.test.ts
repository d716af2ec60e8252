import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate as turn } from "node:timers/promises";
import { afterEach, describe, expect, it } from "vitest";
import { CircuitBreaker } from "../../src/components/circuit-breaker/index.ts";
import { SystemTimers } from "../../src/ports/defaults/system-timers.ts";

const open: SystemTimers[] = [];
function timersOf(): SystemTimers {
  const timers = new SystemTimers();
  open.push(timers);
  return timers;
}
afterEach(() => open.splice(0).forEach((timers) => timers.close()));

/** Holds the process up, as a pause does: nothing fires meanwhile. */
function block(ms: number): void {
  for (const end = performance.now() + ms; performance.now() < end;);
}

/** Runtime timeouts that keep this process alive. */
const timeouts = (): number => process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;

describe("SystemTimers", () => {
  it("holds one runtime timeout, however many timers are armed however often", () => {
    const before = timeouts();
    const timers = timersOf();
    const all = Array.from({ length: 100 }, (_, i) => timers.create(`t${String(i)}`, () => undefined));
    for (let round = 0; round < 100; round++)
      all.forEach((timer, i) => timer.arm(10_000 + ((i * 37 + round * 11) % 100)));
    expect(timers.armedCount).toBe(100);
    expect(timeouts() - before).toBe(1);
    all.forEach((timer) => timer.cancel());
    expect(timers.armedCount).toBe(0);
    expect(timeouts() - before).toBe(0);
  });

  it("fires late in order of deadline what fell due during a pause", async () => {
    const timers = timersOf();
    const seen: number[] = [];
    await new Promise<void>((resolve) => {
      // Two durations, so that Node.js on its own would empty one list before the other.
      timers.create("a", () => seen.push(10)).arm(10);
      timers.create("b", () => seen.push(12)).arm(12);
      block(5);
      timers.create("c", () => seen.push(15)).arm(10);
      timers.create("d", () => seen.push(17)).arm(12);
      timers.create("end", resolve).arm(30);
      block(60);
    });
    expect(seen).toEqual([10, 12, 15, 17]);
  });

  it("runs all that is due in one turn of a busy process, and settles promises in between", async () => {
    const timers = timersOf();
    const seen: string[] = [];
    const all = Array.from({ length: 300 }, (_, i) =>
      timers.create("t", () => {
        seen.push(`timer ${i}`);
        void Promise.resolve().then(() => seen.push(`promise ${i}`));
        if (i === 0) all[299]?.cancel();
      }),
    );
    for (const timer of all) timer.arm(1);
    block(5);
    await turn();
    await turn();
    expect(seen).toEqual(Array.from({ length: 299 }, (_, i) => [`timer ${i}`, `promise ${i}`]).flat());
  });

  it("runs each callback in the context in which its timer was armed", async () => {
    const timers = timersOf();
    const request = new AsyncLocalStorage<string>();
    const wait = (): Promise<unknown> =>
      new Promise((resolve) => timers.create("t", () => resolve(request.getStore())).arm(1));
    expect(await Promise.all([request.run("A", wait), request.run("B", wait), wait()])).toEqual(["A", "B", undefined]);
  });

  it("fires nothing once it is closed", async () => {
    const timers = timersOf();
    const seen: string[] = [];
    const timer = timers.create("a", () => seen.push("a"));
    timer.arm(0);
    timers.create("b", () => seen.push("b")).arm(1);
    timers.close();
    timer.arm(0);
    await new Promise((resolve) => setTimeout(resolve, 10));
    expect(seen).toEqual([]);
  });
});

it("a breaker aborts a call in its own context, also when the next call notices its timeout", async () => {
  const request = new AsyncLocalStorage<string>();
  const breaker = new CircuitBreaker({ callTimeoutMs: 5 });
  const seen: unknown[] = [];
  const hang = (signal: AbortSignal): Promise<never> =>
    new Promise(() => signal.addEventListener("abort", () => seen.push(request.getStore())));
  const call = (id: string): Promise<unknown> => request.run(id, () => breaker.call(hang));
  const first = call("A");
  block(10);
  await Promise.allSettled([first, call("B"), call("C")]);
  expect(seen).toEqual(["A", "B", "C"]);
});
