import type { Clock } from "../../ports/clock.ts";
import type { HealthLevel } from "../../ports/split-brain.ts";
import type { HealthSource } from "./health-monitor.ts";

/** So many late rounds in a row are no accident any more. */
const ROUNDS = 3;

/**
 * A source for {@link HealthMonitor} that measures how late a periodic timer fires, because a process with a blocked
 * event loop cannot answer in time. One late round is only a pause, but {@link ROUNDS} in a row are a problem.
 *
 * The node is unhealthy if even the best of those rounds was late by more than the election timeout, and degraded above a quarter of it.
 */
export class TimerLag implements HealthSource {
  readonly reason = "event_loop_lag";
  readonly #clock: Clock;
  readonly #periodMs: number;
  readonly #electionTimeoutMs: number;
  /** Of the last rounds, in a ring; rounds that have not run count as punctual. */
  readonly #lagMs = new Array<number>(ROUNDS).fill(0);
  #rounds = 0;
  #lastMs = -1;

  constructor(options: { readonly clock: Clock; readonly periodMs: number; readonly electionTimeoutMs: number }) {
    this.#clock = options.clock;
    this.#periodMs = options.periodMs;
    this.#electionTimeoutMs = options.electionTimeoutMs;
  }

  /** The timer ran. */
  ran(): void {
    const now = this.#clock.monotonic();
    if (this.#lastMs >= 0) this.#lagMs[this.#rounds++ % ROUNDS] = now - this.#lastMs - this.#periodMs;
    this.#lastMs = now;
  }

  level(): HealthLevel {
    const best = this.#lagMs.reduce((least, lagMs) => Math.min(least, lagMs));
    return best > this.#electionTimeoutMs ? "unhealthy" : best * 4 > this.#electionTimeoutMs ? "degraded" : "healthy";
  }
}
