import type { BreakerConfig, SlidingWindow } from "./breaker-config.ts";

/** Decides, call by call, whether a closed breaker opens. Its time and memory do not depend on the traffic. */
export interface FailureRule {
  /** A call ended. @returns whether the breaker opens now. */
  add(isFailure: boolean, nowMs: number): boolean;
  readonly failureCount: number;
}

export function failureRule({ window, failureThreshold }: BreakerConfig): FailureRule {
  if (window === undefined) return new ConsecutiveRule(failureThreshold);
  return window.kind === "count" ? new CountWindowRule(window) : new TimeWindowRule(window);
}

/** A success wipes the slate. */
class ConsecutiveRule implements FailureRule {
  readonly #threshold: number;
  #failures = 0;

  constructor(threshold: number) {
    this.#threshold = threshold;
  }
  get failureCount(): number {
    return this.#failures;
  }
  add(isFailure: boolean): boolean {
    this.#failures = isFailure ? this.#failures + 1 : 0;
    return this.#failures >= this.#threshold;
  }
}

class CountWindowRule implements FailureRule {
  readonly #window: SlidingWindow;
  /** A ring of the last calls, true for a failure. */
  readonly #calls: boolean[] = [];
  #next = 0;
  failureCount = 0;

  constructor(window: SlidingWindow) {
    this.#window = window;
  }
  add(isFailure: boolean): boolean {
    if (this.#calls[this.#next] === true) this.failureCount--;
    if (isFailure) this.failureCount++;
    this.#calls[this.#next] = isFailure;
    this.#next = (this.#next + 1) % this.#window.size;
    return isFailure && isExceeded(this.#window, this.#calls.length, this.failureCount);
  }
}

/** A call leaves a time window with the first one of its bucket, so at most a thousandth of the window too early. */
const BUCKETS = 1_000;

interface Bucket {
  readonly startMs: number;
  calls: number;
  failures: number;
}

class TimeWindowRule implements FailureRule {
  readonly #window: SlidingWindow;
  readonly #bucketMs: number;
  /** Oldest first. */
  readonly #buckets: Bucket[] = [];
  #calls = 0;
  failureCount = 0;

  constructor(window: SlidingWindow) {
    this.#window = window;
    this.#bucketMs = Math.ceil(window.size / BUCKETS);
  }
  add(isFailure: boolean, nowMs: number): boolean {
    let bucket = this.#buckets.at(-1);
    if (bucket === undefined || nowMs - bucket.startMs >= this.#bucketMs) {
      bucket = { startMs: nowMs, calls: 0, failures: 0 };
      this.#buckets.push(bucket);
    }
    bucket.calls++;
    this.#calls++;
    if (isFailure) {
      bucket.failures++;
      this.failureCount++;
    }
    this.#forget(nowMs);
    return isFailure && isExceeded(this.#window, this.#calls, this.failureCount);
  }

  #forget(nowMs: number): void {
    for (;;) {
      const oldest = this.#buckets[0];
      if (oldest === undefined || nowMs - oldest.startMs < this.#window.size) return;
      this.#buckets.shift();
      this.#calls -= oldest.calls;
      this.failureCount -= oldest.failures;
    }
  }
}

function isExceeded({ callsMin, failurePercent }: SlidingWindow, calls: number, failures: number): boolean {
  return calls >= callsMin && failures * 100 >= failurePercent * calls;
}
