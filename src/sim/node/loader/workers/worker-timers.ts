import type { NodeEnv } from "../../../../system/ports/node.ts";
import type { ProcessTimer } from "../../../../system/ports/scheduler.ts";
import type { Timers } from "../../../../system/ports/timers.ts";

/** An armed timer. */
export interface Pending {
  /** Deadline, monotonic ms. */
  readonly dueMs: number;
  /** Fires the timer now. */
  fire(): void;
}

/** The timers of a subprocess. They end with it, and a thread that blocks can fire them early. */
export class WorkerTimers implements Timers {
  /** In the order of arming. */
  readonly pending = new Map<ProcessTimer, Pending>();
  readonly #parent: NodeEnv;
  #isOpen = true;

  constructor(parent: NodeEnv) {
    this.#parent = parent;
  }

  create(name: string, callback: () => void): ProcessTimer {
    const cancel = (): void => {
      this.pending.delete(real);
      real.cancel();
    };
    const fire = (): void => {
      cancel();
      callback();
    };
    const armMicros = (delayUs: number): void => {
      if (!this.#isOpen) return;
      this.pending.delete(real);
      this.pending.set(real, { dueMs: this.#parent.clock.monotonic() + delayUs / 1_000, fire });
      real.armMicros(delayUs);
    };
    const real = this.#parent.timers.create(name, fire) as ProcessTimer;
    return {
      ...{ armMicros, cancel, arm: (delayMs: number) => armMicros(delayMs * 1_000) },
      get isArmed() {
        return real.isArmed;
      },
      get precedesIo() {
        return real.precedesIo;
      },
      set precedesIo(value) {
        real.precedesIo = value;
      },
    };
  }

  close(): void {
    this.#isOpen = false;
    for (const timer of this.pending.keys()) timer.cancel();
    this.pending.clear();
  }
}
