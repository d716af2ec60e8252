import type { Timer, Timers } from "../../../ports/timers.ts";

/** The end of a call of the user's code. */
export type CallEnd =
  | { readonly type: "returned"; readonly value: unknown }
  | { readonly type: "threw"; readonly error: unknown }
  | { readonly type: "timed-out" };

/** Pauses and time limits of one client, which waits for one thing at a time. */
export class Waits {
  /** Calls that have timed out and are still running. */
  readonly abandoned = new Set<object>();
  readonly #timer: Timer;
  #isResting = false;
  #onTime: () => void = () => undefined;

  constructor(timers: Timers) {
    this.#timer = timers.create("client wait", () => this.#onTime());
  }

  /** A pause that {@link wake} ends early. */
  async rest(delayMs: number): Promise<void> {
    this.#isResting = true;
    await this.sleep(delayMs);
    this.#isResting = false;
  }

  wake(): void {
    if (this.#isResting) this.#timer.arm(0);
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.#onTime = resolve;
      this.#timer.arm(Math.max(0, Math.ceil(delayMs)));
    });
  }

  call(work: () => unknown, limitMs: number): Promise<CallEnd> {
    return new Promise((resolve) => {
      let hasTimedOut = false;
      this.#onTime = () => {
        hasTimedOut = true;
        this.abandoned.add(work);
        resolve({ type: "timed-out" });
      };
      this.#timer.arm(limitMs);
      const end = (result: CallEnd): void => {
        if (hasTimedOut) this.abandoned.delete(work);
        else this.#timer.cancel();
        resolve(result);
      };
      new Promise((settle) => settle(work())).then(
        (value) => end({ type: "returned", value }),
        (error: unknown) => end({ type: "threw", error }),
      );
    });
  }
}
