/**
 * The two clocks of one node.
 *
 * Durations and deadlines use `monotonic()` only; `wall()` is for timestamps and display.
 */
export interface Clock {
  /** Milliseconds since the Unix epoch, integer, rounded down. May be wrong, may step in both directions, may freeze. */
  wall(): number;
  /** Milliseconds since the machine booted, integer ≥ 0, rounded down. Never goes back; may drift. Runs on while the process is paused. */
  monotonic(): number;
  /** As `monotonic`, but integer µs: what programs measure with Node.js's own API. Not every clock has it. */
  monotonicMicros?(): number;
  /** As `wall`, but integer µs. Not every clock has it. */
  wallMicros?(): number;
  /** The time for which the machine was suspended since it booted, integer µs, if `monotonic` leaves that out. Not every clock has it. */
  suspendedMicros?(): number;
  /** Sets the machine's one listener for steps of the wall clock. It runs outside the process, and may only arm a timer. */
  watchSteps?(listener: () => void): void;
}
