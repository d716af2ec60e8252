import type { Clock } from "../../../../ports/clock.ts";
import type { Random } from "../../../../ports/random.ts";
import type { ProcessTimer, Scheduler } from "../../../../ports/scheduler.ts";
import type { Timers } from "../../../../ports/timers.ts";
import type { NodeProcess } from "../../api/node-process.ts";

/** An armed timer. */
export interface Pending {
  /** Deadline in virtual time, µs. */
  readonly dueUs: number;
  /** Fires the timer now. */
  fire(): void;
}

/**
 * Timers, clock and processor time of a subprocess. Its code runs ahead of its parent as a process's code runs ahead of
 * the world, so a busy worker stalls only itself.
 */
export class WorkerTime implements Scheduler, Timers {
  readonly random: Random;
  readonly clock: Clock;
  /** In the order of arming. A thread that blocks fires them on its own stack. */
  readonly pending = new Map<ProcessTimer, Pending>();
  readonly #timers: Timers;
  readonly #outer: Scheduler;
  #busyUntilUs = 0;
  #heldEffects = 0;
  #isOpen = true;

  /** @param main  The main thread of the node's process. */
  constructor({ ports, scheduler }: NodeProcess) {
    this.#timers = ports.timers;
    this.#outer = scheduler;
    this.random = scheduler.random;
    const { clock } = ports;
    const monotonicMicros = (): number => (clock.monotonicMicros?.() ?? clock.monotonic() * 1_000) + this.leadUs;
    const wallMicros = (): number => (clock.wallMicros?.() ?? clock.wall() * 1_000) + this.leadUs;
    const inMs = (read: () => number) => (): number => Math.floor(read() / 1_000);
    const suspendedMicros = (): number => clock.suspendedMicros?.() ?? 0;
    this.clock = {
      monotonicMicros,
      wallMicros,
      suspendedMicros,
      monotonic: inMs(monotonicMicros),
      wall: inMs(wallMicros),
    };
  }

  /** Time by which its code is ahead of the main thread. */
  get leadUs(): number {
    return this.now() - this.#outer.now();
  }

  now(): number {
    return Math.max(this.#busyUntilUs, this.#outer.now());
  }

  aheadUs(): number {
    return this.leadUs;
  }

  spend(us: number): void {
    this.#busyUntilUs = this.now() + us;
  }

  block(): () => void {
    return this.#outer.block();
  }

  commit(): void {
    this.#outer.commit();
  }

  inTurn(effect: () => void): void {
    if (this.leadUs === 0 && this.#heldEffects === 0) return this.#outer.inTurn(effect);
    this.#heldEffects++;
    const perform = (): void => {
      this.#heldEffects--;
      this.#outer.inTurn(effect);
    };
    this.#createPlain("busy worker", perform).armMicros(this.leadUs);
  }

  /** Its timers count from its own clock, and wait while it is busy. */
  create(name: string, callback: () => void): ProcessTimer {
    const timer = this.#createPlain(name, () => (this.leadUs > 0 ? armPlain(this.leadUs) : callback()));
    const armPlain = timer.armMicros.bind(timer);
    timer.armMicros = (delayUs) => armPlain(delayUs + this.leadUs);
    return timer;
  }

  /** Cancels its timers and the effects that wait. */
  close(): void {
    this.#isOpen = false;
    for (const timer of this.pending.keys()) timer.cancel();
    this.pending.clear();
  }

  #createPlain(name: string, callback: () => void): ProcessTimer {
    const fire = (): void => {
      timer.cancel();
      callback();
    };
    const real = this.#timers.create(name, fire) as ProcessTimer;
    const timer: ProcessTimer = {
      arm: (delayMs) => timer.armMicros(delayMs * 1_000),
      armMicros: (delayUs) => {
        if (!this.#isOpen) return;
        this.pending.delete(real);
        this.pending.set(real, { dueUs: this.#outer.now() + delayUs, fire });
        real.armMicros(delayUs);
      },
      cancel: () => {
        this.pending.delete(real);
        real.cancel();
      },
      get isArmed() {
        return real.isArmed;
      },
      loop: undefined,
    };
    return timer;
  }
}
