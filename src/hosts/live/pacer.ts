// The event queue of a live run, which follows the real clock.
import type { Kernel, Pacer } from "../../sim/kernel/kernel.ts";
import type { EventQueue } from "../../sim/kernel/event-queue.ts";
import type { Micros } from "../../trace/record.ts";
import { readMachineMicros, STALL_MIN_US } from "./protocol.ts";

/** Longest time between two turns. The journal announces nothing, so it is read that often. */
const TICK_MS = 4;

/** A time in which the run or one of its processes should have run, and did not. */
export interface Stall {
  readonly from: Micros;
  readonly until: Micros;
}

interface QueuedEvent {
  readonly time: Micros;
  readonly handler: number;
  readonly a: number;
  readonly b: number;
  readonly payload: unknown;
}

export interface PacerOptions {
  /** Awaited before the time 0. */
  prepare(): Promise<void>;
  /** Called at the start of each turn, to {@link RealTimePacer.replay} what processes have done since the last one. */
  collect(): void;
}

/**
 * Hands out events in turns. A turn first has the events of real processes, each at the time at which it happened. All events that are due
 * follow at the time of the turn, so a record shows when a late fault really began, and not when it should have.
 */
export class RealTimePacer implements Pacer, EventQueue {
  readonly queue: EventQueue = this;
  time: Micros = 0;
  handler = 0;
  a = 0;
  b = 0;
  payload: unknown;
  /** The delay of each turn. */
  readonly lags: Micros[] = [];
  readonly stalls: Stall[] = [];
  readonly #options: PacerOptions;
  /** The latest first. */
  readonly #planned: QueuedEvent[] = [];
  #past: QueuedEvent[] = [];
  #nextPast = 0;
  #workHandler = 0;
  /** The machine's monotonic clock at the time 0. */
  #originUs = Infinity;
  /** Absent between two turns. */
  #turnTime: Micros | undefined;
  #wakeTime: Micros = 0;
  #wake: (() => void) | undefined;

  constructor(options: PacerOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#planned.length;
  }

  async start(kernel: Kernel): Promise<void> {
    this.#workHandler = kernel.register((_a, _b, work) => (work as () => void)());
    await this.#options.prepare();
    this.#originUs = readMachineMicros();
  }

  async waitForTurn(until: Micros): Promise<boolean> {
    if (this.time >= until) return false;
    this.#turnTime = undefined;
    const now = this.#readClock();
    this.#wakeTime = Math.min(now + TICK_MS * 1_000, this.#planned.at(-1)?.time ?? Infinity);
    if (this.#wakeTime <= now) return true;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, Math.ceil((this.#wakeTime - now) / 1_000));
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
    this.#wake = undefined;
    return true;
  }

  /** Runs work as an event of the world, as soon as possible. */
  post(work: () => void): void {
    this.push(Math.max(this.time, this.#readClock()), this.#workHandler, 0, 0, work);
    this.#wake?.();
  }

  /** Runs work as an event at a past time of the machine's monotonic clock. Such events keep the order of these calls. */
  replay(machineUs: number, work: () => void): void {
    this.#past.push({ time: machineUs - this.#originUs, handler: this.#workHandler, a: 0, b: 0, payload: work });
  }

  noteDelay(until: Micros, delay: Micros): void {
    if (delay >= STALL_MIN_US) this.stalls.push({ from: until - delay, until });
  }

  push(time: Micros, handler: number, a: number, b: number, payload: unknown): void {
    const place = this.#planned.findLastIndex((event) => event.time > time) + 1;
    this.#planned.splice(place, 0, { time, handler, a, b, payload });
  }

  has(time: Micros): boolean {
    return this.#planned.some((event) => event.time === time);
  }

  pop(until: Micros): boolean {
    const turnTime = Math.min(until, (this.#turnTime ??= this.#beginTurn()));
    const past = this.#past[this.#nextPast];
    if (past !== undefined && past.time <= until) {
      this.#nextPast++;
      return this.#deliver(past, past.time);
    }
    this.time = Math.max(this.time, turnTime);
    return (
      (this.#planned.at(-1)?.time ?? Infinity) <= this.time && this.#deliver(this.#planned.pop() as QueuedEvent, 0)
    );
  }

  #beginTurn(): Micros {
    this.#past = this.#past.slice(this.#nextPast);
    this.#nextPast = 0;
    this.#options.collect();
    const now = this.#readClock();
    const lag = Math.max(0, now - Math.min(this.#wakeTime, this.#planned.at(-1)?.time ?? Infinity));
    this.lags.push(lag);
    this.noteDelay(now, lag);
    return now;
  }

  #deliver(event: QueuedEvent, earliest: Micros): true {
    this.time = Math.max(this.time, earliest);
    this.handler = event.handler;
    this.a = event.a;
    this.b = event.b;
    this.payload = event.payload;
    return true;
  }

  #readClock(): Micros {
    return Math.max(0, readMachineMicros() - this.#originUs);
  }
}
