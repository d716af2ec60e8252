import type { Random } from "./random.ts";
import type { Timer } from "./timers.ts";

/**
 * Processor time of a simulated process. Code cannot be interrupted, so code that takes time runs ahead of the world:
 * its clocks advance, its events wait, and its effects follow when the world has caught up.
 */
export interface Scheduler {
  /** Decides durations and orders that the operating system decides on a real machine. */
  readonly random: Random;
  /** Virtual time that the running code has reached, µs. */
  now(): number;
  /** How far the running code is ahead of the world, µs. That is the time which its event has taken so far. */
  aheadUs(): number;
  /** Makes the running code take this long, integer µs. */
  spend(us: number): void;
  /** Blocks the process for an unknown time. @returns a function that lets it continue. */
  block(): () => void;
  /** Performs an effect of the running code at the time of its own clock: usually at once, and never after its end. */
  inTurn(effect: () => void): void;
  /** The running code changed the disk, which cannot wait. Its earlier effects now happen even if it is killed. */
  commit(): void;
}

/** A timer of a simulated process. */
export interface ProcessTimer extends Timer {
  /** For a timer of Node.js: its event loop. Such a timer runs before I/O that arrived during the same stall. */
  loop: object | undefined;
  /** As `arm`, in integer µs. */
  armMicros(delayUs: number): void;
}
