import type { AsyncResource } from "node:async_hooks";
import { FaultlineError } from "../errors.ts";
import { DELAY_MS_MAX, type Timer, type Timers } from "../timers.ts";
import { captureContext } from "./async-context.ts";

interface Pending {
  /** In fractional milliseconds of the process's monotonic clock. */
  deadline: number;
  /** Order of arming; settles equal deadlines. */
  sequence: number;
  fire(): void;
}

/** The one runtime timer. */
interface Wake {
  readonly at: number;
  readonly handle: NodeJS.Timeout | NodeJS.Immediate;
  cancel(): void;
}

/**
 * {@link Timers} on the process's monotonic clock.
 *
 * All timers share one runtime timeout, set for the earliest deadline. Node.js keeps one list for each duration and, after
 * a pause, empties list by list; one list of our own keeps the order of deadlines that the port promises. It also fires up
 * to a millisecond early at times: then the deadline is looked at again and waited for.
 *
 * As with `setTimeout`, all callbacks that are due run in one turn of the event loop, promises settle between them, and each has
 * the `AsyncLocalStorage` context in which its timer was armed.
 */
export class SystemTimers implements Timers {
  // Ordered by (deadline, sequence).
  readonly #pending: Pending[] = [];
  #sequence = 0;
  #isClosed = false;
  #wake: Wake | undefined;
  /** Immediates that are queued for callbacks which are due. The last one sets the next wake-up. */
  #catchUps = 0;
  readonly #isBackground: boolean;

  /** @param options.isBackground  Its timers do not keep the process alive. Default false. */
  constructor(options: { readonly isBackground?: boolean } = {}) {
    this.#isBackground = options.isBackground ?? false;
  }

  create(_name: string, callback: () => void): Timer {
    return new SystemTimer(this, callback);
  }

  /** Cancels every timer and ignores later arming: the end of the node. */
  close(): void {
    this.#isClosed = true;
    this.#pending.length = 0;
    this.#wake?.cancel();
    this.#wake = undefined;
  }

  get armedCount(): number {
    return this.#pending.length;
  }

  /** @internal Called by the timers themselves. */
  arm(pending: Pending, delayMs: number): void {
    if (!Number.isInteger(delayMs) || delayMs < 0 || delayMs > DELAY_MS_MAX) {
      throw new FaultlineError(
        "TIMER_DELAY_RANGE",
        `arm(${String(delayMs)}): expected an integer 0…${String(DELAY_MS_MAX)}.`,
        { delayMs },
      );
    }
    pending.deadline = performance.now() + delayMs;
    pending.sequence = this.#sequence++;
    if (this.#isClosed) return;
    const place = this.#placeOf(pending);
    if (place === this.#pending.length) this.#pending.push(pending);
    else this.#pending.splice(place, 0, pending);
    this.#schedule();
  }

  /** @internal */
  cancel(pending: Pending): void {
    const place = this.#placeOf(pending);
    if (this.#pending[place] !== pending) return;
    if (place === this.#pending.length - 1) this.#pending.pop();
    else this.#pending.splice(place, 1);
    // A wake-up that is now too early is left alone: it looks, finds nothing due and sets itself again.
    // Keeping it for the next timer is cheaper than setting a new one, but it must not keep the process alive.
    if (this.#pending.length === 0) this.#wake?.handle.unref();
  }

  /** Index of the first entry that is not before `entry`. */
  #placeOf(entry: Pick<Pending, "deadline" | "sequence">): number {
    let low = 0;
    let high = this.#pending.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.#pending[middle] as Pending;
      const isBefore =
        other.deadline < entry.deadline || (other.deadline === entry.deadline && other.sequence < entry.sequence);
      if (isBefore) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #schedule(): void {
    if (this.#catchUps > 0) return;
    const first = this.#pending[0];
    if (first !== undefined && this.#wake !== undefined && this.#wake.at <= first.deadline) {
      if (!this.#isBackground) this.#wake.handle.ref();
      return;
    }
    this.#wake?.cancel();
    this.#wake = undefined;
    if (first === undefined) return;
    const waitMs = Math.ceil(first.deadline - performance.now());
    if (waitMs <= 0) {
      const immediate = setImmediate(this.#onWake);
      this.#wake = { at: first.deadline, handle: immediate, cancel: () => clearImmediate(immediate) };
    } else {
      const timeout = setTimeout(this.#onWake, timeoutMsOf(waitMs));
      this.#wake = { at: first.deadline, handle: timeout, cancel: () => clearTimeout(timeout) };
    }
    if (this.#isBackground) this.#wake.handle.unref();
  }

  // One callback for each of Node's own, so that the promises it settled run before the next one, as in the simulator.
  readonly #onWake = (): void => {
    this.#wake = undefined;
    const due = this.#placeOf({ deadline: performance.now(), sequence: Infinity });
    const first = due > 0 ? this.#pending.shift() : undefined;
    this.#catchUps = Math.max(0, due - 1);
    for (let i = 1; i < due; i++) setImmediate(this.#onCatchUp);
    this.#schedule();
    first?.fire();
  };

  readonly #onCatchUp = (): void => {
    this.#catchUps--;
    // An earlier callback may have cancelled the one that was due.
    const isDue = (this.#pending[0]?.deadline ?? Infinity) <= performance.now();
    const first = isDue ? this.#pending.shift() : undefined;
    this.#schedule();
    first?.fire();
  };
}

/** It is its own entry in the list, because a breaker creates and cancels one for each call. */
class SystemTimer implements Timer, Pending {
  deadline = Infinity;
  sequence = 0;
  readonly #timers: SystemTimers;
  readonly #callback: () => void;
  /** The context in which it was armed; `undefined` while it is not armed. */
  #context: AsyncResource | undefined;

  constructor(timers: SystemTimers, callback: () => void) {
    this.#timers = timers;
    this.#callback = callback;
  }

  get isArmed(): boolean {
    return this.#context !== undefined;
  }

  arm(delayMs: number): void {
    this.cancel();
    const context = captureContext();
    this.#timers.arm(this, delayMs);
    this.#context = context;
  }

  cancel(): void {
    if (this.#context !== undefined) this.#timers.cancel(this);
    this.#context = undefined;
  }

  fire(): void {
    const context = this.#context;
    this.#context = undefined;
    context?.runInAsyncScope(this.#callback);
  }
}

/**
 * The longest time up to `ms` that `setTimeout` supports: 2^31 − 1 ms, about 25 days. Longer ones would fire at once.
 *
 * Callers that wait for a deadline must check it again when the timer fires. A longer limit for a single call is no
 * limit.
 */
export function timeoutMsOf(ms: number): number {
  return Math.min(ms, 2_147_483_647);
}
