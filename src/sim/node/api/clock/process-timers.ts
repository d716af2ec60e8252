import type { AsyncContexts, Callback } from "../async-contexts.ts";
import type { EventLoop, LoopTimer } from "../event-loop.ts";

const DELAY_MS_MAX = 2_147_483_647;

/** Length of a chain of immediates that takes no time. After it, each tenth takes 1 ms, so that polling sees time pass. */
const FREE_IMMEDIATES = 1_000;
const IMMEDIATES_A_MS = 10;

/** Parses a delay as Node.js does: a value that is below 1, too large or not a number becomes 1 ms. */
function parseDelay(given: unknown): number {
  const delay = Number(given);
  return delay >= 1 && delay <= DELAY_MS_MAX ? delay : 1;
}

interface TimeoutOptions {
  readonly callback: Callback;
  readonly delay: unknown;
  readonly args?: readonly unknown[];
  readonly isRepeated?: boolean;
  /** Name in the timeline. */
  readonly name: string;
}

/** Common part of timeouts and immediates. */
abstract class Waiting {
  protected abstract get timer(): LoopTimer;

  ref(): this {
    this.timer.hasRef = true;
    return this;
  }
  unref(): this {
    this.timer.hasRef = false;
    return this;
  }
  hasRef(): boolean {
    return this.timer.hasRef;
  }
}

/**
 * Result of `setTimeout` and `setInterval`. Fields with an underscore match Node's: a `clearTimeout` that was
 * read before the simulation began works through them.
 */
export class Timeout extends Waiting {
  _idleTimeout: number;
  readonly _repeat: number | null;
  _destroyed = false;
  readonly #timer: LoopTimer;
  readonly #numbers: ProcessTimers;
  readonly #args: readonly unknown[];
  #callback: Callback | null;
  #number = 0;
  #dueMs = 0;

  constructor(timers: EventLoop, numbers: ProcessTimers, options: TimeoutOptions) {
    super();
    const { callback, delay, args = [], isRepeated = false, name } = options;
    this._idleTimeout = parseDelay(delay);
    this._repeat = isRepeated ? this._idleTimeout : null;
    this.#numbers = numbers;
    this.#callback = callback;
    this.#args = args;
    this.#timer = timers.create(name, () => {
      this.#fire();
    });
    this.#timer.resourceName = "Timeout";
    this.#arm();
  }

  protected get timer(): LoopTimer {
    return this.#timer;
  }

  /** True if its time has come while the process could not run it. */
  get isOverdue(): boolean {
    return this.#timer.isArmed && this.#numbers.readMs() >= this.#dueMs;
  }

  get _onTimeout(): Callback | null {
    return this.#callback;
  }
  set _onTimeout(callback: Callback | null | undefined) {
    this.#callback = callback ?? null;
    if (this.#callback === null) this.close();
  }

  /** Starts the delay again, also after the callback ran; a cleared timer stays cleared. */
  refresh(): this {
    if (this._idleTimeout < 0) return this;
    this._destroyed = false;
    this.#arm();
    return this;
  }

  close(): this {
    this.#callback = null;
    this._idleTimeout = -1;
    this.#timer.cancel();
    this.#destroy();
    return this;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    if (this.#number === 0) this.#number = this.#numbers.number(this);
    return this.#number;
  }

  #arm(): void {
    const delayMs = Math.trunc(this._idleTimeout);
    this.#dueMs = this.#numbers.readMs() + delayMs;
    this.#timer.arm(delayMs);
  }

  #fire(): void {
    try {
      if (this.#callback !== null) Reflect.apply(this.#callback, this, this.#args);
    } finally {
      // The interval is re-armed after the callback, so the callback's own timers for the same moment fire first.
      if (this._repeat !== null && this._idleTimeout >= 0) {
        this._idleTimeout = this._repeat;
        this.#arm();
      } else if (!this.#timer.isArmed) this.#destroy();
    }
  }

  #destroy(): void {
    this._destroyed = true;
    if (this.#number !== 0) this.#numbers.forget(this.#number);
  }
}

/** Result of `setImmediate`. */
export class Immediate extends Waiting {
  /** Always true, so that a real `clearImmediate`, captured before the run, ignores this object. */
  readonly _destroyed = true;
  readonly #timer: LoopTimer;

  constructor(timers: EventLoop, owner: ProcessTimers, callback: Callback, args: readonly unknown[]) {
    super();
    const length = owner.chainLength + 1;
    const { events } = timers;
    const run = (): void => {
      // The loop ended before its next turn.
      if (!this.hasRef() && timers.lastIdleEvent === events) return;
      owner.chainLength = length;
      Reflect.apply(callback, this, args);
    };
    // An immediate that another one sets belongs to the next turn, which begins with the timers.
    this.#timer = length === 1 ? timers.create("setImmediate", run) : timers.createCompletion("setImmediate", run);
    this.#timer.resourceName = "Immediate";
    this.#timer.arm(length >= FREE_IMMEDIATES && length % IMMEDIATES_A_MS === 0 ? 1 : 0);
  }

  protected get timer(): LoopTimer {
    return this.#timer;
  }

  clear(): void {
    this.#timer.cancel();
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}

interface ProcessTimersOptions {
  readonly timers: EventLoop;
  readonly contexts: AsyncContexts;
  readonly warn: (message: string, type: string) => void;
  readonly readMs: () => number;
}

/** The timers of one process, with the API of Node.js. */
export class ProcessTimers {
  /** Number of immediates, each set by the one before, that led to the current event. */
  chainLength = 0;
  readonly #timers: EventLoop;
  readonly #contexts: AsyncContexts;
  /** Timers that the program converted to a numeric id. */
  readonly #numbered = new Map<number, Timeout>();
  #latest = 0;
  readonly #warn: (message: string, type: string) => void;
  /** Reads the monotonic clock, without counting as a reading of the program. */
  readonly readMs: () => number;

  constructor({ timers, contexts, warn, readMs }: ProcessTimersOptions) {
    this.readMs = readMs;
    this.#warn = warn;
    this.#timers = timers;
    this.#contexts = contexts;
  }

  /** Runs `callback` after its delay, as `setTimeout` and `setInterval` do. */
  after(options: TimeoutOptions): Timeout {
    const { delay } = options;
    if (typeof delay === "number" && delay > DELAY_MS_MAX) {
      const message = `${delay} does not fit into a 32-bit signed integer.\nTimeout duration was set to 1.`;
      this.#warn(message, "TimeoutOverflowWarning");
    }
    const callback = this.#contexts.carry(options.callback, options.isRepeated === true ? "interval" : "timeout");
    return new Timeout(this.#timers, this, callback === options.callback ? options : { ...options, callback });
  }

  /** Runs `callback` in the next event of this moment, as `setImmediate` does. */
  soon(callback: Callback, args: readonly unknown[] = []): Immediate {
    return new Immediate(this.#timers, this, this.#contexts.carry(callback, "wait"), args);
  }

  /** @param number  The id, as a number or string. */
  find(number: unknown): Timeout | undefined {
    return this.#numbered.get(Number(number));
  }

  /** Gives a timer a number, by which the program may clear it. */
  number(timeout: Timeout): number {
    this.#numbered.set(++this.#latest, timeout);
    return this.#latest;
  }

  forget(number: number): void {
    this.#numbered.delete(number);
  }
}
