/**
 * A watchdog outside the process. While it is armed, it ends a process that does not feed it in time, even a paused
 * one.
 *
 * It is the last line of a fence: a node that others cannot reach must be unable to act. A rival is safe if it waits at
 * least twice the timeout after the last sign of life, and until the lease has ended.
 */
export interface WatchdogPort {
  /** Starts the count, or starts it again with another timeout. @param timeoutMs Integer, ≥ 1. */
  arm(timeoutMs: number): void;
  /** Begins the count again. Nothing happens while it is not armed. */
  feed(): void;
  disarm(): void;
}
