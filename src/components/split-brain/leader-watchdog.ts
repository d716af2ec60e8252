import type { Timer, Timers } from "../../ports/timers.ts";
import type { WatchdogPort } from "../../ports/watchdog.ts";
import { isCertain, requireBoolean } from "../../ports/port-answer.ts";

export interface LeaderWatchdogOptions {
  /** Ends this process unless it is fed in time. */
  readonly watchdog: WatchdogPort;
  readonly timers: Timers;
  /** Time after the last feeding at which the watchdog ends the process. Integer ms, ≥ 4. */
  readonly timeoutMs: number;
  /** True if this node may write, or its fence has not been verified since it last could. */
  isDangerous(): boolean;
  /** True if a quorum acknowledged this node as the leader within its lease. */
  isQuorumAcked(): boolean;
}

/**
 * Ends the process of a leader that is paused, hangs, or cannot write its fence to disk. It arms a watchdog when the
 * node may write, feeds it only while a quorum answers, and disarms it once the node has certainly lost that right.
 *
 * The process ends at most `timeoutMs` after the last feeding, which is at most one lease after the last acknowledgement.
 *
 * @see Pacemaker's SBD (`stonith-watchdog-timeout` is twice the watchdog's).
 */
export class LeaderWatchdog {
  readonly #options: LeaderWatchdogOptions;
  readonly #tick: Timer;
  #isArmed = false;

  constructor(options: LeaderWatchdogOptions) {
    this.#options = options;
    this.#tick = options.timers.create("watchdog", () => {
      this.update();
    });
  }

  get isArmed(): boolean {
    return this.#isArmed;
  }

  /** Arms, feeds or disarms the watchdog. Call it whenever the right to write may have changed. */
  update(): void {
    const { watchdog, timeoutMs } = this.#options;
    // Without an answer, the node counts as dangerous and unacknowledged.
    if (isCertain("isDangerous()", () => !requireBoolean("isDangerous()", this.#options.isDangerous()))) {
      if (this.#isArmed) watchdog.disarm();
      this.#isArmed = false;
      this.#tick.cancel();
      return;
    }
    if (!this.#isArmed) watchdog.arm(timeoutMs);
    else if (isCertain("isQuorumAcked()", () => this.#options.isQuorumAcked())) watchdog.feed();
    this.#isArmed = true;
    this.#tick.arm(Math.max(1, Math.floor(timeoutMs / 4)));
  }

  /** The process ends in order. */
  stop(): void {
    if (this.#isArmed) this.#options.watchdog.disarm();
    this.#isArmed = false;
    this.#tick.cancel();
  }
}
