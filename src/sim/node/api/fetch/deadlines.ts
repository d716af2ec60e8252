import type { Clock } from "../../../../ports/clock.ts";
import type { Timer, Timers } from "../../../../ports/timers.ts";

export interface Deadline {
  /** By the monotonic clock, ms. */
  untilMs: number;
  onMissed(): void;
}

/** Many deadlines on one timer. Nearly all are met, so a timer for each would be wasteful. */
export class Deadlines {
  readonly #clock: Clock;
  readonly #timer: Timer;
  readonly #open = new Set<Deadline>();
  #armedMs = Infinity;

  constructor(clock: Clock, timers: Timers, name: string) {
    this.#clock = clock;
    this.#timer = timers.create(name, () => {
      this.#check();
    });
  }

  /** Starts or restarts a deadline. */
  set(deadline: Deadline, inMs: number): void {
    deadline.untilMs = this.#clock.monotonic() + inMs;
    this.#open.add(deadline);
    this.#arm(deadline.untilMs);
  }

  /** Cancels a deadline. */
  clear(deadline: Deadline): void {
    this.#open.delete(deadline);
  }

  #arm(untilMs: number): void {
    if (untilMs >= this.#armedMs) return;
    this.#armedMs = untilMs;
    this.#timer.arm(Math.max(0, untilMs - this.#clock.monotonic()));
  }

  #check(): void {
    this.#armedMs = Infinity;
    const now = this.#clock.monotonic();
    const missed = [...this.#open].filter(({ untilMs }) => untilMs <= now);
    for (const deadline of missed) this.#open.delete(deadline);
    for (const { untilMs } of this.#open) this.#arm(untilMs);
    for (const deadline of missed) deadline.onMissed();
  }
}
