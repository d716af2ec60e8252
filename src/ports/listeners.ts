import { toError } from "./errors.ts";
import type { Observer } from "./observer.ts";

/** Calls the callbacks of an application. An error in one is recorded, and reaches neither the component nor the next callback. */
export class Listeners {
  readonly #observer: Observer;
  readonly #onError: ((error: Error) => void) | undefined;

  /** @param onError  The application's handler, which receives the errors of the other callbacks too. */
  constructor(observer: Observer, onError?: (error: Error) => void) {
    this.#observer = observer;
    this.#onError = onError;
  }

  /** @param name  Name of the callback in the record of its failure, `listener-failed`. */
  call(name: string, listener: () => unknown): void {
    try {
      const result = listener();
      if (result instanceof Promise)
        result.catch((error: unknown) => {
          this.#report(name, error);
        });
    } catch (error) {
      this.#report(name, error);
    }
  }

  /** Passes an error to the application. */
  fail(error: unknown): void {
    this.call("onError", () => this.#onError?.(toError(error)));
  }

  #report(name: string, error: unknown): void {
    if (name !== "onError") this.fail(error);
    try {
      this.#observer.point("listener-failed", { listener: name, error: String(error) });
    } catch {
      // The observer itself fails, so there is no place left for a record.
    }
  }
}
