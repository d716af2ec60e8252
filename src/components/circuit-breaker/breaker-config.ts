import { OptionChecks } from "../../ports/option-checks.ts";

/** Opens on the share of failures among recent calls instead of on a run of them. */
export interface SlidingWindow {
  /** `count`: the last `size` calls. `time`: calls that ended within the last `size` ms, to a thousandth of that. */
  readonly kind: "count" | "time";
  /** Integer ≥ 1: calls or ms. */
  readonly size: number;
  /** Percentage of failed calls at which it opens, integer 1…100. */
  readonly failurePercent: number;
  /** The breaker does not open while the window has fewer calls than this. Integer ≥ 1, at most `size` for `count`. */
  readonly callsMin: number;
}

/** The thresholds and times of a {@link CircuitBreaker}. */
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

/** Fills in the defaults. @throws {FaultlineError} `OPTION_INVALID` for a value out of its range. */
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
  const check = new OptionChecks("CircuitBreaker");
  for (const [key, got] of Object.entries(counts)) check.integer(key, got);
  if (window === undefined) return config;
  check.type("window", window, "object");
  check.known(window, ["kind", "size", "failurePercent", "callsMin"], "window.");
  check.required(window, ["kind", "size", "failurePercent", "callsMin"], "window.");
  check.oneOf("window.kind", window.kind, ["count", "time"]);
  check.integer("window.size", window.size);
  check.integer("window.failurePercent", window.failurePercent, { max: 100 });
  check.integer("window.callsMin", window.callsMin, window.kind === "count" ? { max: window.size } : {});
  return config;
}
