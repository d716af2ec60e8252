import type { Micros } from "../../trace/record.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Due } from "./sim-timers.ts";

/** A fault's effect on a machine's CPU. */
export interface Slowdown {
  /** Time that it adds to the handling of each event, integer µs ≥ 1. */
  readonly handling: Micros;
  /** Counts one hit: an event that it delayed. */
  touch(): void;
}

export interface BacklogOptions {
  readonly kernel: Kernel;
  /** The kernel's handler that calls {@link Backlog.next} for the node with this index. */
  readonly handler: number;
  readonly index: number;
}

/** Events that wait for a paused or slow process, in order. While the process runs, each has a kernel event. */
export class Backlog {
  readonly #options: BacklogOptions;
  readonly #waiting: Due[] = [];
  #slowdowns: readonly Slowdown[] = [];
  /** End of the slow CPU's queued work. */
  #busyUntil: Micros = 0;
  /** Scheduled events of an earlier generation are ignored. */
  #generation = 0;

  constructor(options: BacklogOptions) {
    this.#options = options;
  }

  /** True if a new event need not wait. */
  get isClear(): boolean {
    return this.#waiting.length === 0 && this.#slowdowns.length === 0;
  }

  /** @param isRunning  False for a paused process, whose events are scheduled by {@link Backlog.resume}. */
  add(due: Due, isRunning: boolean): void {
    this.#waiting.push(due);
    if (isRunning) this.#scheduleOne();
  }

  /** Removes the next event; `undefined` for a stale generation. */
  next(generation: number): Due | undefined {
    return generation === this.#generation ? this.#waiting.shift() : undefined;
  }

  /** Schedules all waiting events. */
  resume(): void {
    this.#freeCpu();
    for (let i = 0; i < this.#waiting.length; i++) this.#scheduleOne();
  }

  /** Drops all waiting events, because the process has ended. */
  clear(): void {
    for (const due of this.#waiting.splice(0)) due.drop?.();
    this.#freeCpu();
  }

  addSlowdown(slowdown: Slowdown): void {
    this.#slowdowns = [...this.#slowdowns, slowdown];
  }

  /** Also invalidates the scheduled events. @returns false if the slowdown had already ended. */
  removeSlowdown(slowdown: Slowdown): boolean {
    if (!this.#slowdowns.includes(slowdown)) return false;
    this.#slowdowns = this.#slowdowns.filter((other) => other !== slowdown);
    this.#generation++;
    return true;
  }

  /** Only a slow CPU has kernel events in the future. */
  #freeCpu(): void {
    if (this.#slowdowns.length > 0) this.#generation++;
    this.#busyUntil = this.#options.kernel.now;
  }

  /** Schedules one more event: now, or after a slow CPU's handling time. */
  #scheduleOne(): void {
    const { kernel, handler, index } = this.#options;
    let at = kernel.now;
    if (this.#slowdowns.length > 0) {
      at = Math.max(at, this.#busyUntil);
      for (const slowdown of this.#slowdowns) {
        at += slowdown.handling;
        slowdown.touch();
      }
      this.#busyUntil = at;
    }
    kernel.schedule(at, handler, index, this.#generation);
  }
}
