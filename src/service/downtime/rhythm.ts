import type { Micros } from "../../trace/record.ts";

/** A few errors are enough to know, and a server may put an id into each. */
export const ERRORS_MAX = 16;

/** How some work goes while no fault acts. Plain data. */
export interface Rhythm {
  readonly successes: number;
  /** The mean time between two successes; 0 with fewer than two. */
  readonly meanGap: Micros;
  /** The length of the gap in which a random moment lies: the period of a timer or of bursts, and twice the mean gap of random work. */
  readonly gap: Micros;
  readonly gapMax: Micros;
  /** The longest wait for a success. */
  readonly latency: Micros;
  /** The errors that it gets anyway. */
  readonly errors: readonly string[];
}

export const NO_RHYTHM: Rhythm = { successes: 0, meanGap: 0, gap: 0, gapMax: 0, latency: 0, errors: [] };

/** Learns a {@link Rhythm} from the ends of attempts. Whatever began before the first success belongs to the start-up. */
export class RhythmTally {
  successes = 0;
  lastAt: Micros = -Infinity;
  #firstAt: Micros = Infinity;
  #squaredGaps = 0;
  #gapMax: Micros = 0;
  #latency: Micros = 0;
  readonly #errors: string[] = [];

  addSuccess(begunAt: Micros, time: Micros): void {
    if (this.successes++ === 0) this.#firstAt = time;
    else {
      const gap = time - this.lastAt;
      this.#squaredGaps += gap * gap;
      this.#gapMax = Math.max(this.#gapMax, gap);
    }
    if (begunAt >= this.#firstAt) this.#latency = Math.max(this.#latency, time - begunAt);
    this.lastAt = time;
  }

  addError(begunAt: Micros, error: string): void {
    const errors = this.#errors;
    if (begunAt >= this.#firstAt && errors.length < ERRORS_MAX && !errors.includes(error)) errors.push(error);
  }

  read(): Rhythm {
    const { successes } = this;
    const length = successes < 2 ? 0 : this.lastAt - this.#firstAt;
    return {
      successes,
      meanGap: length === 0 ? 0 : length / (successes - 1),
      gap: length === 0 ? 0 : this.#squaredGaps / length,
      gapMax: this.#gapMax,
      latency: this.#latency,
      errors: [...this.#errors],
    };
  }
}
