import type { Micros } from "../../trace/record.ts";
import { Backlog, type BacklogOptions, type Slowdown } from "./backlog.ts";
import type { BusyHost } from "./busy-time.ts";
import type { Due } from "./sim-timers.ts";

export type ProcessState = "down" | "up" | "paused";

/**
 * Decides when the events of a node's process run: at once, or from a backlog while it is paused, busy or slow. It is the base class of
 * a node, so that an arriving message finds these fields in the node's own object.
 */
export abstract class Cpu implements Pick<BusyHost, "busyUntil" | "onBusyChange"> {
  #state: ProcessState = "down";
  /** True if an event can be handled at once. */
  protected isFree = false;
  /** {@link BusyHost} */
  busyUntil: Micros = 0;
  protected readonly backlog: Backlog;

  constructor(options: BacklogOptions) {
    this.backlog = new Backlog(options);
  }

  get state(): ProcessState {
    return this.#state;
  }

  /** Runs the event now, or adds it to the backlog. */
  take(due: Due): void {
    if (this.isFree) due.run();
    else this.backlog.add(due, this.#state === "up" && this.busyUntil === 0);
  }

  /** One item of the backlog, in its own event. */
  onBacklog(generation: number): void {
    if (this.#state !== "up" || this.busyUntil !== 0) return;
    const due = this.backlog.next(generation);
    this.#updateIsFree();
    due?.run();
  }

  /** {@link BusyHost} */
  onBusyChange(): void {
    this.#updateIsFree();
    if (this.busyUntil === 0) this.backlog.catchUp();
  }

  /** Slows the CPU, so that events queue up. @returns a function that ends the slowdown and runs the queued events. */
  slow(slowdown: Slowdown): () => void {
    this.backlog.addSlowdown(slowdown);
    this.#updateIsFree();
    return () => {
      if (!this.backlog.removeSlowdown(slowdown)) return;
      this.#updateIsFree();
      if (this.#state === "up") this.backlog.resume();
    };
  }

  protected setState(state: ProcessState): void {
    this.#state = state;
    this.#updateIsFree();
  }

  #updateIsFree(): void {
    this.isFree = this.#state === "up" && this.busyUntil === 0 && this.backlog.isClear;
  }
}
