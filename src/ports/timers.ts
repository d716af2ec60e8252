/** Longest delay of a {@link Timer}, in ms: some 31 years. */
export const DELAY_MS_MAX = 1_000_000_000_000;

/**
 * Timers on the node's own monotonic clock. They never fire early; a paused process fires nothing, and what fell due
 * meanwhile fires late, in order of deadline, when it resumes.
 */
export interface Timers {
  /**
   * Creates an unarmed timer.
   *
   * @param name      Purpose, for readers of the timeline (`"election"`, `"heartbeat"`).
   * @param callback  Runs once for each reached deadline. It may run late, so it must check the deadlines that it
   * guards.
   */
  create(name: string, callback: () => void): Timer;
}

/** One timer. Arming an armed timer moves its deadline; it never fires twice for one `arm`. */
export interface Timer {
  /** @param delayMs Milliseconds of the monotonic clock, integer, 0…{@link DELAY_MS_MAX}. 0 fires after the current event, not inside it. */
  arm(delayMs: number): void;
  cancel(): void;
  readonly isArmed: boolean;
}
