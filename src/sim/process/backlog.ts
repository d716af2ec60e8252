import type { Micros } from "../../trace/record.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Due } from "./sim-timers.ts";

/** Something that makes a machine's CPU slow. */
export interface Slowdown {
  /** Time that it adds to the handling of each event, integer µs ≥ 1. */
  readonly handling: Micros;
  /** Called for each event that waits for the CPU because of it. */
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
  /** Until when the slow CPU is busy with what waits. */
  #busyUntil: Micros = 0;
  /** Kernel events of an earlier generation are void. */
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

  /** Takes the event whose turn has come; `undefined` for a void kernel event. */
  next(generation: number): Due | undefined {
    return generation === this.#generation ? this.#waiting.shift() : undefined;
  }

  /** Schedules everything that waits, from now on. */
  resume(): void {
    this.#freeCpu();
    for (let i = 0; i < this.#waiting.length; i++) this.#scheduleOne();
  }

  /** Drops everything that waits, because the process has ended. */
  clear(): void {
    for (const due of this.#waiting.splice(0)) due.drop?.();
    this.#freeCpu();
  }

  addSlowdown(slowdown: Slowdown): void {
    this.#slowdowns = [...this.#slowdowns, slowdown];
  }

  /** Also voids the scheduled events. @returns false if it had ended already. */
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

  /** Gives one more event its moment: now, or when a slow CPU is done with it. */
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
