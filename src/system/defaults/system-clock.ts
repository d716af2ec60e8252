import type { Clock } from "../ports/clock.ts";

/** Readings of {@link SystemClock}, ms: wall clock, run time of the process, and time since the machine booted. */
export interface ClockReadings {
  readonly wall: () => number;
  readonly ran: () => number;
  readonly booted: () => number;
}

const MACHINE: ClockReadings = {
  wall: () => Date.now(),
  ran: () => performance.now(),
  booted: () => process.getBuiltinModule("node:os").uptime() * 1_000,
};

/**
 * The wall clock may run away from the other one by so much before it is asked why, ms: twice as exact as Linux reports
 * its uptime.
 */
const NOTICED_MS = 20;

/**
 * {@link Clock} of this machine.
 *
 * @remarks `monotonic` counts from the start of the process, which corresponds to the boot of the node. It continues
 * while the process is stopped (SIGSTOP) and while the machine sleeps. Node uses `CLOCK_MONOTONIC` on Linux, which
 * stops during sleep (on macOS and Windows it continues). The machine's uptime continues, but reading it costs a file
 * access. So it is read only when the wall clock differs from the monotonic one: after a sleep, or after a change of
 * the time.
 */
export class SystemClock implements Clock {
  readonly #read: ClockReadings;
  /** Difference between the uptime and the run time of the process, without any sleep. */
  readonly #bootedMs: number;
  #wallMs: number;
  #sleptMs = 0;

  constructor(readings: ClockReadings = MACHINE) {
    this.#read = readings;
    const ranMs = readings.ran();
    this.#bootedMs = readings.booted() - ranMs;
    this.#wallMs = readings.wall() - ranMs;
  }

  wall(): number {
    return Math.floor(this.#read.wall());
  }

  monotonic(): number {
    const ranMs = this.#read.ran();
    const wallMs = this.#read.wall() - ranMs;
    if (Math.abs(wallMs - this.#wallMs) >= NOTICED_MS) {
      this.#wallMs = wallMs;
      const sleptMs = this.#read.booted() - ranMs - this.#bootedMs;
      if (sleptMs >= this.#sleptMs + NOTICED_MS) this.#sleptMs = sleptMs;
    }
    return Math.floor(ranMs + this.#sleptMs);
  }
}
