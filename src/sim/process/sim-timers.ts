import { assert } from "../../ports/errors.ts";
import type { ProcessTimer } from "../../ports/scheduler.ts";
import { DELAY_MS_MAX, type Timer, type Timers } from "../../ports/timers.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import type { NameId } from "../../trace/trace.ts";
import type { NodeClock } from "../clock/node-clock.ts";
import type { ExecutionContext, Kernel } from "../kernel/kernel.ts";

const NONE = Infinity;
const doNothing = (): void => undefined;

/** An event that is due, but may have to wait for a paused process. */
export interface Due {
  /** Runs it within the current kernel event; enters a context at most once. */
  run(): void;
  /** Called instead of `run` if the process ended first. */
  drop?(): void;
  /** {@link ProcessTimer.loop} */
  readonly loop?: object | undefined;
  /** The delay with which a timer was armed. */
  readonly delayUs?: Micros;
}

/** Functions of a process that its timers use. */
export interface TimerHost extends ExecutionContext {
  readonly clock: NodeClock;
  /** Interned id of the node. */
  readonly nameId: NameId;
  /** Virtual time that its code has reached; 0 while it is not ahead of the world. */
  readonly busyUntil: Micros;
  /** Runs `due` now, or after the backlog of a paused process. */
  take(due: Due): void;
  /** Sees the delay of each timer that is armed. */
  readonly onTimer?: ((name: string, delayMs: number) => void) | undefined;
}

/** Registers the one handler of all timers of a cluster. @returns its number. */
export function registerTimers(kernel: Kernel): number {
  return kernel.register((generation, _b, payload) => {
    (payload as SimTimer).onEvent(generation);
  });
}

/** {@link Timers} of one incarnation, on the machine's local clock. They end with the process. */
export class SimTimers implements Timers {
  readonly kernel: Kernel;
  readonly host: TimerHost;
  readonly handler: number;
  isOpen = true;
  /** Order in which timers were armed: decides between equal deadlines after a change of the rate. */
  armings = 0;
  readonly #pending: SimTimer[] = [];

  constructor(options: { kernel: Kernel; host: TimerHost; handler: number }) {
    this.kernel = options.kernel;
    this.host = options.host;
    this.handler = options.handler;
  }

  create(name: string, callback: () => void): Timer {
    return new SimTimer(this, name, callback);
  }

  /**
   * Reschedules timers that are due earlier at the clock's new rate. The others reschedule themselves when they fire
   * early.
   */
  remap(): void {
    const ordered = [...this.#pending].sort((a, b) => a.deadline - b.deadline || a.command - b.command);
    for (const timer of ordered) timer.remap();
  }

  /** Cancels all timers. */
  close(): void {
    this.isOpen = false;
    for (const timer of this.#pending) timer.release();
    this.#pending.length = 0;
  }

  /** Adds a timer with a pending event. @returns its index. */
  track(timer: SimTimer): number {
    return this.#pending.push(timer) - 1;
  }

  untrack(index: number): void {
    const last = this.#pending.pop();
    if (last === undefined || index === this.#pending.length) return;
    this.#pending[index] = last;
    last.index = index;
  }
}

/**
 * One timer with at most one live event in the kernel. A later deadline only moves `deadline`: the event re-arms itself
 * when it fires early. An earlier one schedules a new event, and the old one is ignored because of its generation.
 */
class SimTimer implements ProcessTimer, Due {
  loop: object | undefined = undefined;
  delayUs: Micros = 0;
  /** On the machine's own clock, µs since boot. */
  deadline = 0;
  command = 0;
  /** Index in the owner's list while an event is pending. */
  index = -1;
  readonly #owner: SimTimers;
  readonly #name: string;
  /** Interned name. */
  readonly #nameId: NameId;
  #callback: () => void;
  #isArmed = false;
  #isWaiting = false;
  #generation = 0;
  #eventTime: Micros = NONE;
  #cause: RecordId = -1;

  constructor(owner: SimTimers, name: string, callback: () => void) {
    this.#owner = owner;
    this.#name = name;
    this.#nameId = owner.kernel.trace.name(name);
    this.#callback = callback;
  }

  get isArmed(): boolean {
    return this.#isArmed;
  }

  arm(delayMs: number): void {
    if (!(Number.isInteger(delayMs) && delayMs >= 0 && delayMs <= DELAY_MS_MAX))
      assert(false, "a timer's delay is integer ms, 0…10^12", { timer: this.#name, delayMs });
    this.#owner.host.onTimer?.(this.#name, delayMs);
    this.armMicros(delayMs * 1_000);
  }

  armMicros(delayUs: Micros): void {
    const owner = this.#owner;
    if (!owner.isOpen) return;
    const kernel = owner.kernel;
    const { clock, busyUntil } = owner.host;
    // An immediate runs before the timers that expire while its process is busy.
    this.deadline = clock.localMicros(busyUntil > kernel.now && delayUs > 0 ? busyUntil : kernel.now) + delayUs;
    this.delayUs = delayUs;
    this.command = owner.armings++;
    this.#isArmed = true;
    this.#cause = kernel.trace.cause;
    if (this.#isWaiting) return;
    const due = clock.toVirtualTime(this.deadline, kernel.now);
    if (due < this.#eventTime) this.#schedule(due);
  }

  cancel(): void {
    // The pending event remains. It is ignored, or reused by the next `arm`.
    this.#isArmed = false;
  }

  /** Drops the callback. A pending event would otherwise keep all the memory of an ended process alive. */
  release(): void {
    this.#callback = doNothing;
  }

  /** The kernel's event. */
  onEvent(generation: number): void {
    const owner = this.#owner;
    if (generation !== this.#generation || !owner.isOpen) return;
    if (this.#isArmed && this.#isEarly()) return;
    this.#eventTime = NONE;
    owner.untrack(this.index);
    if (!this.#isArmed) return;
    this.#isWaiting = true;
    owner.host.take(this);
  }

  /** Fires the timer, unless it was cancelled or re-armed while it waited for a paused process. */
  run(): void {
    this.#isWaiting = false;
    const owner = this.#owner;
    if (!this.#isArmed || !owner.isOpen || this.#isEarly()) return;
    this.#isArmed = false;
    const { kernel, host } = owner;
    kernel.trace.cause = this.#cause;
    kernel.enter(host, kernel.trace.firedAt(host.nameId, this.#nameId), this.#callback);
  }

  remap(): void {
    if (!this.#isArmed) return;
    const due = this.#owner.host.clock.toVirtualTime(this.deadline, this.#owner.kernel.now);
    if (due < this.#eventTime) this.#schedule(due);
  }

  /** True if the deadline is still ahead; an event is then scheduled for it. */
  #isEarly(): boolean {
    const now = this.#owner.kernel.now;
    const due = this.#owner.host.clock.toVirtualTime(this.deadline, now);
    if (due <= now) return false;
    this.#schedule(due);
    return true;
  }

  #schedule(due: Micros): void {
    const owner = this.#owner;
    if (this.#eventTime === NONE) this.index = owner.track(this);
    this.#eventTime = due;
    owner.kernel.schedule(due, owner.handler, ++this.#generation, 0, this);
  }
}
