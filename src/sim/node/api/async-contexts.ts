import { AsyncResource, type AsyncLocalStorage } from "node:async_hooks";

export type Callback = (this: unknown, ...args: readonly unknown[]) => unknown;
export type Storage = AsyncLocalStorage<unknown>;

/**
 * Values of `AsyncLocalStorage` for the program of one process. The runtime carries them over promises and ticks;
 * {@link carry} carries them over timers and messages of the simulation.
 */
export class AsyncContexts {
  /** As the process began: in no context of its program. */
  readonly #outermost = new AsyncResource("Process");
  #isUsed = false;
  readonly #entered = new Set<Storage>();
  /** To be called when an event has come to rest; absent where it left nothing behind. */
  afterEvent: (() => void) | undefined;

  /** @returns a callback that runs in the context of this moment; the callback itself as long as the program never entered one. */
  carry(callback: Callback): Callback {
    if (!this.#isUsed) return callback;
    const resource = new AsyncResource("Timeout");
    return function (this: unknown, ...args) {
      return resource.runInAsyncScope(callback, this, ...args);
    };
  }

  /** The program enters a context, which ends by itself. */
  enter(): void {
    this.#isUsed = true;
  }

  /** The program changes the context that it is in, which may be the one that all events share. */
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
