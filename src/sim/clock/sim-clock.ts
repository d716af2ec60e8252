import type { Clock } from "../../ports/clock.ts";
import type { Micros } from "../../trace/record.ts";
import type { NodeClock } from "./node-clock.ts";

/** Source of virtual time. */
export interface TimeSource {
  readonly now: Micros;
}

/** {@link Clock} of a simulated machine: reads its {@link NodeClock} at the time of the current event. */
export class SimClock implements Clock {
  readonly #time: TimeSource;
  readonly #clock: NodeClock;
  readonly #process: { readonly busyUntil: Micros };

  /** @param options.process  Its code may be ahead of the current event. */
  constructor(options: { time: TimeSource; clock: NodeClock; process?: { readonly busyUntil: Micros } }) {
    this.#process = options.process ?? { busyUntil: 0 };
    this.#time = options.time;
    this.#clock = options.clock;
  }

  wall(): number {
    return this.#clock.wall(this.#now());
  }

  wallMicros(): number {
    this.#clock.onRead?.();
    return Math.floor(this.#clock.wallMicros(this.#now()));
  }

  monotonic(): number {
    return this.#clock.monotonic(this.#now());
  }

  monotonicMicros(): number {
    return this.#clock.localMicros(this.#now());
  }

  suspendedMicros(): number {
    return this.#clock.suspendedUs;
  }

  watchSteps(listener: () => void): void {
    this.#clock.onStep = listener;
  }

  #now(): Micros {
    return Math.max(this.#time.now, this.#process.busyUntil);
  }
}
