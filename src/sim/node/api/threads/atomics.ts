import type { ProcessTimer } from "../../../../ports/scheduler.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Shims } from "../shim.ts";
import { ThreadGroup, type Waiter } from "./thread-group.ts";

type Cells = Waiter["cells"];
type Reaction = (result: string) => unknown;

/** `Atomics.waitAsync` and `Atomics.notify` on virtual time. */
export function asyncWaits(thread: NodeProcess): Shims {
  return {
    "Atomics.waitAsync": ([cells, index, value, limit], original) => {
      // Without a time limit of its own, the real call checks the arguments and compares the value.
      const now = original(cells, index, value, 0) as { readonly value: string };
      const limitMs = parseLimit(limit);
      if (now.value === "not-equal" || limitMs === 0) return now;
      return { async: true, value: wait(thread, { cells: cells as Cells, index: Number(index) }, limitMs) };
    },
    "Atomics.notify": ([cells, index = 0, count = Infinity], original) => {
      original(cells, index, 0);
      const { waiters } = ThreadGroup.of(thread);
      const woken = [...waiters]
        .filter((waiter) => isSameCell(waiter, cells as Cells, Number(index)))
        .slice(0, Math.max(0, Number(count)));
      for (const waiter of woken) {
        waiters.delete(waiter);
        waiter.wake(thread.scheduler.now());
      }
      return woken.length;
    },
  };
}

/** The time limit of a wait, integer ms or `Infinity`. */
export function parseLimit(given: unknown): number {
  const limitMs = Math.ceil(Math.max(0, Number(given)));
  return limitMs < 2 ** 31 ? limitMs : Infinity;
}

/**
 * @returns a promise whose `then` calls back in the event of the notification. A microtask would be too late while
 * another thread blocks within one.
 */
function wait(thread: NodeProcess, cell: Omit<Waiter, "wake">, limitMs: number): Promise<string> {
  const { waiters } = ThreadGroup.of(thread);
  const reactions: Reaction[] = [];
  const promise = new Promise<string>((resolve) => reactions.push(resolve));
  const timer = thread.loop.backgroundTimers.create("Atomics.waitAsync", () => {
    const result = waiters.delete(waiter) ? "timed-out" : "ok";
    Reflect.deleteProperty(promise, "then");
    for (const react of reactions) react(result);
  }) as ProcessTimer;
  const waiter: Waiter = { ...cell, wake: (atUs) => timer.armMicros(Math.max(0, atUs - thread.scheduler.now())) };
  waiters.add(waiter);
  if (limitMs < Infinity) timer.arm(limitMs);
  const then = (react?: Reaction): Promise<unknown> =>
    new Promise((resolve, reject) =>
      reactions.push((result) => {
        try {
          resolve(typeof react === "function" ? react(result) : result);
        } catch (error) {
          // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- Whatever the program threw.
          reject(error);
        }
      }),
    );
  return Object.defineProperty(promise, "then", { value: then, configurable: true, writable: true });
}

/** A cloned `SharedArrayBuffer` is another object with the same memory, which only a write reveals. */
function isSameCell(waiter: Waiter, cells: Cells, index: number): boolean {
  const toBytes = (of: Cells, at: number): Uint8Array =>
    new Uint8Array(of.buffer, of.byteOffset + at * of.BYTES_PER_ELEMENT, 1);
  const a = toBytes(waiter.cells, waiter.index);
  const b = toBytes(cells, index);
  const before = a[0] ?? 0;
  if (b[0] !== before) return false;
  a[0] = before ^ 1;
  const isSame = b[0] !== before;
  a[0] = before;
  return isSame;
}
