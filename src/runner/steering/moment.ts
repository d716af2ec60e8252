// Steering a run from outside: suspend it, add an ordinary fault, resume it.
//
// A `Moment` suspends the kernel, so that code with real time and real I/O can look at the world. The shell and scripts do that. A
// `FaultWriter` adds faults in a form that a scenario can list. Scripts and the rows of a table do that.
import type { ReliableRunOptions } from "../../lab/run/run-reliably.ts";
import type { SimWorld } from "../../sim/world.ts";
import type { Micros } from "../../trace/record.ts";

/** Options for a run with a visitor. With `betweenBatches`, a starved run is not started again behind the visitor's back. */
export const VISITED_RUN = {
  betweenBatches: () => Promise.resolve(),
  timeoutFactor: 16,
} satisfies Partial<ReliableRunOptions>;

/** The run has ended while its visitor waited. */
export class RunEnded extends Error {}

/** A run that waits for its visitor. Simulated time passes only within {@link passUntil}. */
export class Moment {
  readonly world: SimWorld;
  /** Lets the kernel go on; present while it waits. */
  #resume: (() => void) | undefined;
  #waiter: { resolve(): void; reject(error: Error): void } | undefined;

  constructor(world: SimWorld) {
    this.world = world;
  }

  get now(): Micros {
    return this.world.kernel.now;
  }

  /** Makes the run wait after the current event, so that {@link passUntil} looks at its condition again. */
  readonly wake = (): void => {
    if (this.#resume !== undefined) return;
    this.world.kernel.suspend(
      () =>
        new Promise((resume) => {
          this.#resume = resume;
          this.#waiter?.resolve();
        }),
    );
  };

  /** @param isDone  Called outside the simulation, at first and after each {@link wake}. */
  async passUntil(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      const waiting = this.awaitWake();
      this.resume();
      await waiting;
    }
  }

  async pass(time: Micros, onWake: () => void = () => undefined): Promise<void> {
    let isOver = false;
    this.world.at(this.now + time, () => {
      isOver = true;
      this.wake();
    });
    await this.passUntil(() => {
      onWake();
      return isOver;
    });
  }

  awaitWake(): Promise<void> {
    return new Promise((resolve, reject) => (this.#waiter = { resolve, reject }));
  }

  /** Ends the run. */
  leave(): void {
    this.world.kernel.prolong(undefined);
    this.world.kernel.stop();
    this.resume();
  }

  onRunEnd(): void {
    this.#waiter?.reject(new RunEnded());
  }

  /** Lets the run go on until the next {@link wake}. */
  resume(): void {
    const resume = this.#resume;
    this.#resume = undefined;
    resume?.();
  }
}
