import type { ProcessTimer } from "../../../ports/scheduler.ts";
import type { Timer, Timers } from "../../../ports/timers.ts";

/** A handle or request, in the sense of libuv. */
export interface LoopSource {
  /** True while it is active and referenced. */
  readonly keepsLoopAlive: boolean;
  /** Its name in `process.getActiveResourcesInfo()`. */
  readonly resourceName?: string;
  /** Releases what other threads or machines can see. */
  close?(): void;
}

/** Decides, as libuv does, if a process still has work: a referenced timer or handle, or a pending request. */
export class EventLoop implements Timers {
  /** The node's own timers, which never keep the process alive. */
  readonly backgroundTimers: Timers;
  /** True for a Node.js file. A program on ports receives the events of a stall in their order of arrival. */
  timersPrecedeIo = false;
  /** Number of drained events, and of the last one that left the loop without work. */
  events = 0;
  lastIdleEvent = -1;
  readonly #sources = new Set<LoopSource>();
  /** The source that was alive at the last check. It usually still is, which saves the search. */
  #lastAlive: LoopSource | undefined;
  #idleTimer: Timer | undefined;
  /** True if the loop was idle at the last notification and has had no work since. */
  #wasIdle = false;

  constructor(timers: Timers) {
    this.backgroundTimers = timers;
  }

  /** Creates a timer that keeps the process alive while it is armed. */
  create(name: string, callback: () => void): LoopTimer {
    return new LoopTimer(this, name, callback, this.timersPrecedeIo);
  }

  /** As {@link create}, for the completion of I/O, which runs after the timers that expired during a stall. */
  createCompletion(name: string, callback: () => void): LoopTimer {
    return new LoopTimer(this, name, callback, false);
  }

  add(source: LoopSource): void {
    this.#sources.add(source);
  }

  remove(source: LoopSource): void {
    this.#sources.delete(source);
    if (this.#lastAlive === source) this.#lastAlive = undefined;
  }

  /** Closes all handles, because their thread or cluster worker has ended and the node's process goes on. */
  closeAll(): void {
    for (const source of [...this.#sources]) source.close?.();
  }

  listResources(): string[] {
    return [...this.#sources].flatMap(({ keepsLoopAlive, resourceName }) => (keepsLoopAlive && resourceName) || []);
  }

  /** Keeps the process alive for a pending request. @returns a function that completes it. */
  beginRequest(): () => void {
    const request = { keepsLoopAlive: true };
    this.add(request);
    return () => this.remove(request);
  }

  /**
   * Calls `listener` in a separate event after each event that leaves the loop without work.
   *
   * @param listener  Its argument is true if the previous call did not lead to new work.
   */
  onIdle(listener: (isStillIdle: boolean) => void): void {
    this.#idleTimer = this.backgroundTimers.create("event loop is empty", () => {
      if (this.#isAlive()) return;
      const wasIdle = this.#wasIdle;
      this.#wasIdle = true;
      listener(wasIdle);
    });
  }

  /** Call it after each event of the process has drained. */
  afterEvent(): void {
    const timer = this.#idleTimer;
    if (timer === undefined) return;
    if (this.#isAlive()) this.#wasIdle = false;
    else {
      this.lastIdleEvent = this.events;
      if (!timer.isArmed) timer.arm(0);
    }
    this.events++;
  }

  #isAlive(): boolean {
    if (this.#lastAlive?.keepsLoopAlive === true) return true;
    for (const source of this.#sources) {
      if (!source.keepsLoopAlive) continue;
      this.#lastAlive = source;
      return true;
    }
    return false;
  }
}

/** A timer with `ref` and `unref`. */
export class LoopTimer implements Timer, LoopSource {
  hasRef = true;
  resourceName = "";
  readonly #loop: EventLoop;
  readonly #timer: ProcessTimer;

  constructor(loop: EventLoop, name: string, callback: () => void, precedesIo: boolean) {
    this.#loop = loop;
    this.#timer = loop.backgroundTimers.create(name, () => {
      loop.remove(this);
      callback();
    }) as ProcessTimer;
    this.#timer.loop = precedesIo ? loop : undefined;
  }

  get isArmed(): boolean {
    return this.#timer.isArmed;
  }

  get keepsLoopAlive(): boolean {
    return this.hasRef;
  }

  arm(delayMs: number): void {
    this.#timer.arm(delayMs);
    this.#loop.add(this);
  }

  armMicros(delayUs: number): void {
    this.#timer.armMicros(delayUs);
    this.#loop.add(this);
  }

  cancel(): void {
    this.#timer.cancel();
    this.#loop.remove(this);
  }
}
