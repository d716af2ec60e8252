import type { Clock } from "../../ports/clock.ts";
import type { Timer, Timers } from "../../ports/timers.ts";

/**
 * The time that another server has to begin its answer. It runs from the moment at which the server is asked; who streams a request
 * there stops it while the request is still on its way, so that a long upload is not taken for a slow server.
 */
export interface AnswerTime {
  /** Stops it: something else than the server is waited for, a connection or more of the body. */
  hold(): void;
  /** Begins it again, in full length. @param moreMs How much longer than usual the server may take, ms. */
  start(moreMs?: number): void;
}

/** {@link AnswerTime} on a timer; `onOver` is called at most once. */
export class TimedAnswer implements AnswerTime {
  readonly #timer: Timer;
  readonly #limitMs: number;
  #isOver = false;

  constructor(options: { readonly timers: Timers; readonly limitMs: number; onOver(): void }) {
    this.#limitMs = options.limitMs;
    this.#timer = options.timers.create("upstream", () => options.onOver());
    this.start();
  }

  hold(): void {
    this.#timer.cancel();
  }
  start(moreMs = 0): void {
    if (!this.#isOver) this.#timer.arm(this.#limitMs + moreMs);
  }
  /** The answer has begun, or never will: the rest of the request may still be under way. */
  end(): void {
    this.#isOver = true;
    this.#timer.cancel();
  }
}

interface Wait {
  readonly condition: () => boolean;
  readonly deadlineMs: number;
  end(isMet: boolean): void;
}

/** Waits for conditions without events. One timer serves all of them, and stops when there are none. */
export class ConditionPoll {
  readonly #clock: Clock;
  readonly #timer: Timer;
  readonly #pollMs: number;
  readonly #waits = new Set<Wait>();

  constructor(options: { readonly clock: Clock; readonly timers: Timers; readonly pollMs: number }) {
    this.#clock = options.clock;
    this.#pollMs = options.pollMs;
    this.#timer = options.timers.create("replication position", () => this.#look());
  }

  /** True if the condition becomes true within the time limit. @throws the signal's reason, if it aborts earlier. */
  wait(condition: () => boolean, limitMs: number, signal?: AbortSignal): Promise<boolean> {
    if (condition()) return Promise.resolve(true);
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const end = (): void => {
        this.#waits.delete(wait);
        signal?.removeEventListener("abort", onAbort);
      };
      const fail: (reason: unknown) => void = reject;
      const onAbort = (): void => {
        end();
        fail(signal?.reason);
      };
      const wait: Wait = {
        condition,
        deadlineMs: this.#clock.monotonic() + limitMs,
        end: (isMet) => {
          end();
          resolve(isMet);
        },
      };
      signal?.addEventListener("abort", onAbort, { once: true });
      this.#waits.add(wait);
      if (!this.#timer.isArmed) this.#timer.arm(this.#pollMs);
    });
  }

  #look(): void {
    const now = this.#clock.monotonic();
    for (const wait of [...this.#waits]) {
      // A process that was paused may find that both are so: what has come true is no longer too late.
      if (wait.condition()) wait.end(true);
      else if (now >= wait.deadlineMs) wait.end(false);
    }
    if (this.#waits.size > 0) this.#timer.arm(this.#pollMs);
  }
}
