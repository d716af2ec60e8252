import { AsyncResource, type AsyncLocalStorage } from "node:async_hooks";
import type { Deferral, ProcessWatcher } from "./process-watcher.ts";

export type Callback = (this: unknown, ...args: readonly unknown[]) => unknown;
export type Storage = AsyncLocalStorage<unknown>;

/**
 * Values of `AsyncLocalStorage` for the program of one process. Node.js carries them over promises and ticks;
 * {@link carry} carries them over timers and messages of the simulation.
 */
export class AsyncContexts {
  /** The initial context of the process. */
  readonly #outermost = new AsyncResource("Process");
  #isUsed = false;
  readonly #entered = new Set<Storage>();
  /** Clean-up after an event has drained; absent if none is needed. */
  afterEvent: (() => void) | undefined;

  /** Makes a callback run in the thread of this process. The main thread needs nothing for that. */
  bindToThread: (callback: Callback) => Callback = (callback) => callback;

  /** Present in an explaining run. */
  watcher: ProcessWatcher | undefined;

  /** Binds a callback to its thread and to the current context. @param deferral  Absent for a listener that serves many requests. */
  carry(callback: Callback, deferral?: Deferral): Callback {
    const followed = deferral && this.watcher?.follow(callback, deferral);
    return this.bindToThread(this.#bindToContext(followed ?? callback));
  }

  #bindToContext(callback: Callback): Callback {
    if (!this.#isUsed) return callback;
    const resource = new AsyncResource("Timeout");
    return function (this: unknown, ...args) {
      return resource.runInAsyncScope(callback, this, ...args);
    };
  }

  /** Notes a call of `run`, whose context ends by itself. */
  enter(): void {
    this.#isUsed = true;
  }

  /** Notes a call of `enterWith`, which may change the context that all events share. */
  change(storage: Storage): void {
    this.#isUsed = true;
    this.#entered.add(storage);
    this.afterEvent = () => {
      this.afterEvent = undefined;
      for (const one of this.#entered) one.enterWith(this.#outermost.runInAsyncScope(() => one.getStore()));
      this.#entered.clear();
    };
  }
}
