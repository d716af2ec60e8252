import type { NodeProcess } from "../node-process.ts";
import type { Inbox } from "./inbox.ts";

/** A pending `Atomics.wait` or `Atomics.waitAsync`. */
export interface Waiter {
  readonly cells: Int32Array | BigInt64Array;
  readonly index: number;
  /** @param atUs  Virtual time that the notifying thread has reached. */
  wake(atUs: number): void;
}

/** The state that all threads of one process share. Each thread is a {@link NodeProcess}. */
export class ThreadGroup {
  static readonly #known = new WeakMap<NodeProcess, ThreadGroup>();
  /** Open broadcast channels, with their names. */
  readonly channels = new Map<Inbox, string>();
  /** In the order of their calls. */
  readonly waiters = new Set<Waiter>();
  readonly environmentData = new Map<unknown, unknown>();
  lastThreadId = 0;

  static of(thread: NodeProcess): ThreadGroup {
    const group = ThreadGroup.#known.get(thread) ?? new ThreadGroup();
    group.add(thread);
    return group;
  }

  add(thread: NodeProcess): void {
    ThreadGroup.#known.set(thread, this);
  }
}
