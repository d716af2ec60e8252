import type { Clock } from "../../../../ports/clock.ts";
import type { Scheduler } from "../../../../ports/scheduler.ts";
import { UNSUPPORTED, type Shim } from "../../patches/calls.ts";

/** Readings of one event that take no time. */
const FREE_READINGS = 1_000;
/** Later readings take the time of a small loop body, µs; after `FAST_READINGS` more, so that long waits stay cheap. */
const READING_US = { fast: 2, slow: 20 };
const FAST_READINGS = 250_000;

/** The clock of a Node.js program. Many readings in one event take time, so a loop that waits for the clock ends. */
export class PolledClock implements Clock {
  /** Readings of the current event. */
  readings = 0;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;

  constructor(clock: Clock, scheduler: Scheduler) {
    this.#clock = clock;
    this.#scheduler = scheduler;
  }

  wall(): number {
    this.#count();
    return this.#clock.wall();
  }

  monotonic(): number {
    this.#count();
    return this.#clock.monotonic();
  }

  monotonicMicros(): number {
    this.#count();
    return this.#clock.monotonicMicros?.() ?? this.#clock.monotonic() * 1_000;
  }

  suspendedMicros(): number {
    return this.#clock.suspendedMicros?.() ?? 0;
  }

  #count(): void {
    if (++this.readings > FREE_READINGS)
      this.#scheduler.spend(this.readings > FAST_READINGS ? READING_US.slow : READING_US.fast);
  }
}

/** `Atomics.wait` as a blocking sleep: no other thread can end it. */
export function blockingWaits({ scheduler }: { readonly scheduler: Scheduler }): Readonly<Record<string, Shim>> {
  return {
    "Atomics.wait": ([cells, index, value, limit], original) => {
      const outcome = original(cells, index, value, 0);
      if (outcome !== "timed-out") return outcome;
      const ms = Number(limit);
      if (!(ms < Infinity)) return UNSUPPORTED;
      if (ms > 0) scheduler.spend(Math.ceil(ms * 1_000));
      return outcome;
    },
  };
}
