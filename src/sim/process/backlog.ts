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
  /** Number of waiting events, from the first, whose order is final. */
  #ordered = 0;
  /** True while each event schedules the next, because any of them may make the process busy again. */
  #isChained = false;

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
    if (isRunning && !this.#isChained) this.#scheduleOne();
  }

  /** Removes the next event; `undefined` for a stale generation. */
  next(generation: number): Due | undefined {
    if (generation !== this.#generation) return undefined;
    const due = this.#waiting.shift();
    if (this.#ordered > 0) this.#ordered--;
    this.#isChained &&= this.#waiting.length > 0;
    if (this.#isChained) this.#scheduleOne();
    return due;
  }

  /** Schedules all waiting events. */
  resume(): void {
    this.#endStall();
    for (let i = 0; i < this.#waiting.length; i++) this.#scheduleOne();
  }

  /** As {@link resume}, after the process was busy. */
  catchUp(): void {
    this.#generation++;
    this.#endStall();
    this.#isChained = this.#waiting.length > 0;
    if (this.#isChained) this.#scheduleOne();
  }

  /** Drops all waiting events, because the process has ended. */
  clear(): void {
    this.#ordered = 0;
    for (const due of this.#waiting.splice(0)) due.drop?.();
    this.#endStall();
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

  /** Moves the timers that expired during the stall before its I/O, as one turn of libuv's loop does. */
  #endStall(): void {
    const arrived = this.#waiting.splice(this.#ordered);
    const timers = arrived.filter(({ loop }) => loop !== undefined);
    for (const due of timers.length > 2 ? orderByList(timers) : timers) this.#waiting.push(due);
    for (const due of arrived) if (due.loop === undefined) this.#waiting.push(due);
    this.#ordered = this.#waiting.length;
    this.#isChained = false;
    this.#freeCpu();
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

/**
 * Node.js keeps one list of timers for each delay, and runs all overdue timers of a list before it turns to the next
 * (`lib/internal/timers.js`). So after a pause, a renewal of 1 s can overtake an expiry of 1.1 s that was due earlier.
 *
 * @param timers  In the order of their deadlines.
 */
function orderByList(timers: readonly Due[]): Due[] {
  const lists: Due[][] = [];
  const listsByLoop = new Map<Due["loop"], Map<Due["delayUs"], Due[]>>();
  for (const timer of timers) {
    const listsByDelay = listsByLoop.get(timer.loop) ?? new Map<Due["delayUs"], Due[]>();
    listsByLoop.set(timer.loop, listsByDelay);
    const list = listsByDelay.get(timer.delayUs) ?? [];
    listsByDelay.set(timer.delayUs, list);
    if (list.length === 0) lists.push(list);
    list.push(timer);
  }
  return lists.flat();
}
