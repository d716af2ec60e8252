import { assert } from "../../ports/errors.ts";

/** Opens on the share of failures among recent calls instead of on a run of them. */
export interface SlidingWindow {
  /** `count`: the last `size` calls. `time`: calls that ended within the last `size` ms. */
  readonly kind: "count" | "time";
  /** Integer ≥ 1: calls or ms. */
  readonly size: number;
  /** Failures of 100 calls at which it opens, integer 1…100. */
  readonly failurePercent: number;
  /** Fewer calls than this in the window prove nothing. Integer ≥ 1, at most `size` for `count`. */
  readonly callsMin: number;
}

export interface BreakerConfig {
  /** Consecutive failures that open it. Not used with a `window`. Default 5. */
  readonly failureThreshold: number;
  /** Time for which it stays open, ms of the monotonic clock. Default 60_000. */
  readonly recoveryTimeoutMs: number;
  /** Consecutive successful probes that close it. Default 2. */
  readonly successThreshold: number;
  /** Probes in flight at once while half-open. Default 1. */
  readonly halfOpenCallsMax: number;
  /** A call that takes this long has failed, ms. Default 10_000. */
  readonly callTimeoutMs: number;
  /** A {@link SlidingWindow}, to open on the share of recent calls that failed. Default none. */
  readonly window?: SlidingWindow;
}

/** Fills in the defaults. @throws {FaultlineError} for a value out of its range. */
export function breakerConfig(given: Partial<BreakerConfig>): BreakerConfig {
  const config: BreakerConfig = {
    failureThreshold: given.failureThreshold ?? 5,
    recoveryTimeoutMs: given.recoveryTimeoutMs ?? 60_000,
    successThreshold: given.successThreshold ?? 2,
    halfOpenCallsMax: given.halfOpenCallsMax ?? 1,
    callTimeoutMs: given.callTimeoutMs ?? 10_000,
    ...(given.window === undefined ? {} : { window: given.window }),
  };
  const { window, ...counts } = config;
  for (const [key, got] of Object.entries(counts)) atLeastOne(key, got);
  if (window === undefined) return config;
  atLeastOne("window.size", window.size);
  atLeastOne("window.callsMin", window.callsMin);
  atLeastOne("window.failurePercent", window.failurePercent);
  assert(window.failurePercent <= 100, "window.failurePercent is at most 100", { got: window.failurePercent });
  assert(window.kind === "time" || window.callsMin <= window.size, "window.callsMin fits the window", { ...window });
  return config;
}

function atLeastOne(key: string, got: number): void {
  assert(Number.isSafeInteger(got) && got >= 1, `${key} is an integer ≥ 1`, { got });
}

/** Decides, call by call, whether a closed breaker opens. */
export interface FailureRule {
  /** A call ended. @returns whether the breaker opens now. */
  add(isFailure: boolean, nowMs: number): boolean;
  readonly failureCount: number;
}

export function failureRule(config: BreakerConfig): FailureRule {
  return config.window === undefined ? new ConsecutiveRule(config.failureThreshold) : new WindowRule(config.window);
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

class WindowRule implements FailureRule {
  readonly #window: SlidingWindow;
  readonly #calls: { readonly isFailure: boolean; readonly atMs: number }[] = [];
  #failures = 0;

  constructor(window: SlidingWindow) {
    this.#window = window;
  }
  get failureCount(): number {
    return this.#failures;
  }
  add(isFailure: boolean, nowMs: number): boolean {
    this.#calls.push({ isFailure, atMs: nowMs });
    if (isFailure) this.#failures++;
    this.#forget(nowMs);
    const { callsMin, failurePercent } = this.#window;
    const calls = this.#calls.length;
    return isFailure && calls >= callsMin && this.#failures * 100 >= failurePercent * calls;
  }

  #forget(nowMs: number): void {
    const { kind, size } = this.#window;
    for (;;) {
      const oldest = this.#calls[0];
      if (oldest === undefined) return;
      if (kind === "count" ? this.#calls.length <= size : nowMs - oldest.atMs < size) return;
      this.#calls.shift();
      if (oldest.isFailure) this.#failures--;
    }
  }
}
