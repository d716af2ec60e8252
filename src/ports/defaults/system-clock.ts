import type { Clock } from "../clock.ts";

/** Readings of {@link SystemClock}, ms: wall clock, run time of the process, and time since the machine booted. */
export interface ClockReadings {
  readonly wall: () => number;
  readonly ran: () => number;
  readonly booted: () => number;
}

const MACHINE: ClockReadings = {
  wall: () => Date.now(),
  ran: () => performance.now(),
  // Only Linux stops the run time during a sleep. The uptime of other systems is too coarse to compare with.
  booted: () =>
    process.platform === "linux" ? process.getBuiltinModule("node:os").uptime() * 1_000 : performance.now(),
};

/**
 * The wall clock may run away from the other one by so much before it is asked why, ms: twice as exact as Linux reports
 * its uptime.
 */
const NOTICED_MS = 20;
/** A reading of the uptime that took longer was interrupted, and is repeated. */
const READING_MS_MAX = 5;
const READINGS_MAX = 5;

/**
 * The {@link Clock} that reads the real wall clock and the real monotonic clock of this machine.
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
    this.#bootedMs = this.#readUptimeLead().atMostMs;
    this.#wallMs = readings.wall() - readings.ran();
  }

  wall(): number {
    return Math.floor(this.#read.wall());
  }

  monotonic(): number {
    const ranMs = this.#read.ran();
    const wallMs = this.#read.wall() - ranMs;
    if (Math.abs(wallMs - this.#wallMs) >= NOTICED_MS) {
      this.#wallMs = wallMs;
      const sleptMs = this.#readUptimeLead().atLeastMs - this.#bootedMs;
      if (sleptMs >= this.#sleptMs + NOTICED_MS) this.#sleptMs = sleptMs;
    }
    return Math.floor(ranMs + this.#sleptMs);
  }

  /** The uptime less the run time. The process may be stopped between any two readings, which must not look like a sleep. */
  #readUptimeLead(): { atLeastMs: number; atMostMs: number } {
    for (let readings = 1; ; readings++) {
      const beforeMs = this.#read.ran();
      const bootedMs = this.#read.booted();
      const afterMs = this.#read.ran();
      if (afterMs - beforeMs <= READING_MS_MAX || readings === READINGS_MAX)
        return { atLeastMs: bootedMs - afterMs, atMostMs: bootedMs - beforeMs };
    }
  }
}
