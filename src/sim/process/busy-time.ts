import type { Micros, RecordId } from "../../trace/record.ts";
import type { ExecutionContext, Kernel } from "../kernel/kernel.ts";

/** Functions of the node that {@link BusyTime} uses. */
export interface BusyHost extends ExecutionContext {
  readonly state: "down" | "up" | "paused";
  /** Virtual time that the process's code has reached; 0 while it is not ahead of the world. */
  busyUntil: Micros;
  /** Called when the process gets ahead, and when the world has caught up. */
  onBusyChange(): void;
}

interface Effect {
  readonly at: Micros;
  readonly cause: RecordId;
  readonly perform: () => void;
}

/** Time that the code of one incarnation has taken, and the effects that wait for it. See `Scheduler`. */
export class BusyTime {
  readonly #host: BusyHost;
  readonly #kernel: Kernel;
  readonly #workHandler: number;
  #effects: Effect[] = [];
  /** Index of the first effect that was not performed. */
  #next = 0;
  /** Number of effects that precede the last change of the disk. */
  #committed = 0;
  #blocks = 0;
  #isScheduled = false;
  #isPerforming = false;
  #isOpen = true;

  constructor(host: BusyHost, world: { readonly kernel: Kernel; readonly workHandler: number }) {
    this.#host = host;
    this.#kernel = world.kernel;
    this.#workHandler = world.workHandler;
  }

  spend(us: Micros): void {
    if (!this.#isOpen) return;
    const host = this.#host;
    const wasBusy = host.busyUntil !== 0;
    host.busyUntil = Math.max(host.busyUntil, this.#kernel.now) + Math.max(1, us);
    if (wasBusy) return;
    host.onBusyChange();
    this.resume();
  }

  block(): () => void {
    this.spend(1);
    this.#blocks++;
    return () => {
      this.#blocks--;
      this.resume();
    };
  }

  inTurn(perform: () => void): void {
    const at = this.#host.busyUntil;
    if (at === 0 || this.#isPerforming) perform();
    else this.#effects.push({ at, cause: this.#kernel.trace.cause, perform });
  }

  commit(): void {
    this.#committed = this.#effects.length;
  }

  /** Continues after a pause. */
  resume(): void {
    if (this.#host.busyUntil !== 0) this.#schedule(this.#kernel.now);
  }

  /** Discards the effects that are not committed, because the process has ended. */
  close(): void {
    this.#isOpen = false;
    this.#host.busyUntil = 0;
    for (const { perform } of this.#effects.splice(0).slice(this.#next, this.#committed)) perform();
  }

  #schedule(at: Micros): void {
    if (this.#isScheduled || !this.#isOpen) return;
    this.#isScheduled = true;
    this.#kernel.schedule(at, this.#workHandler, 0, -1, () => this.#step());
  }

  #step(): void {
    this.#isScheduled = false;
    const host = this.#host;
    if (!this.#isOpen || host.state !== "up" || this.#blocks > 0) return;
    const effect = this.#effects[this.#next];
    const at = effect?.at ?? host.busyUntil;
    if (at > this.#kernel.now) return this.#schedule(at);
    if (effect !== undefined) {
      this.#kernel.enter(host, effect.cause, () => this.#performUntil(at));
      return this.resume();
    }
    this.#effects = [];
    this.#next = this.#committed = 0;
    host.busyUntil = 0;
    host.onBusyChange();
  }

  /** Effects of one moment share an event, so that their writes share a segment. */
  #performUntil(at: Micros): void {
    this.#isPerforming = true;
    try {
      while (this.#effects[this.#next]?.at === at) this.#effects[this.#next++]?.perform();
    } finally {
      this.#isPerforming = false;
    }
  }
}
