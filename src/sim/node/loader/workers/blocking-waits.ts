import type { Scheduler } from "../../../../ports/scheduler.ts";
import type { ProcessShims } from "../../api/shims.ts";
import { parseLimit } from "../../api/threads/atomics.ts";
import { ThreadGroup, type Waiter } from "../../api/threads/thread-group.ts";
import { findAdvice } from "../../patches/advice.ts";
import { UNSUPPORTED } from "../../patches/calls.ts";
import { drainTicks } from "../../patches/drain.ts";
import { refuse, sandbox } from "../../patches/sandbox.ts";
import type { Parent } from "./parent.ts";
import { Subprocess } from "./subprocess.ts";

/** Limit on the callbacks that other threads run during one wait. */
const CALLBACKS_MAX = 10_000;

const IN_MICROTASK =
  "Make the call from a timer or setImmediate, because the worker's promises cannot run while another promise blocks.";

/**
 * `Atomics.wait` of a main thread that has workers. It runs their timers on its own stack. In a worker the call only
 * sleeps, because the main thread cannot run there.
 */
export class BlockingWaits {
  static readonly #known = new WeakMap<ThreadGroup, BlockingWaits>();
  readonly #main: Parent;
  readonly #group: ThreadGroup;
  readonly #workers = new Set<Subprocess>();

  private constructor(main: Parent, group: ThreadGroup) {
    this.#main = main;
    this.#group = group;
    this.#addShim(main.shims);
  }

  static of(parent: Parent): BlockingWaits {
    const group = ThreadGroup.of(parent.shims.process);
    const waits = BlockingWaits.#known.get(group) ?? new BlockingWaits(parent, group);
    BlockingWaits.#known.set(group, waits);
    return waits;
  }

  add(worker: Subprocess): void {
    this.#workers.add(worker);
    worker.node.onEnd.push(() => this.#workers.delete(worker));
    const sleep = worker.shims.find("Atomics.wait");
    worker.shims.add({
      "Atomics.wait": (args, original, self) => {
        const result = sleep?.(args, original, self);
        if (result === "timed-out") this.#refuseNotify(worker, args[0] as Waiter["cells"], Number(args[1]));
        return result;
      },
    });
  }

  /** The worker's code has gone on after its time limit. A notification within that time would prove it wrong. */
  #refuseNotify({ time }: Subprocess, cells: Waiter["cells"], index: number): void {
    const { waiters } = this.#group;
    const wake = (): void => {
      throw refuse("Atomics.notify for a blocked worker", findAdvice("Atomics.wait"));
    };
    const waiter = { cells, index, wake };
    waiters.add(waiter);
    time.inTurn(() => waiters.delete(waiter));
  }

  #addShim(shims: ProcessShims): void {
    shims.add({
      "Atomics.wait": (args, original) => {
        const [cells, index, value, limit] = args as [Waiter["cells"], unknown, unknown, unknown];
        // Without a time limit of its own, the real call checks the arguments and compares the value.
        if (original(cells, index, value, 0) === "not-equal") return "not-equal";
        const limitMs = parseLimit(limit);
        const { scheduler } = shims.process;
        const endUs = scheduler.now() + limitMs * 1_000;
        const waiter = { cells, index: Number(index), wake: (atUs: number) => advance(scheduler, atUs) };
        const result = this.#runOthers(waiter, endUs);
        sandbox.switchTo(shims);
        if (result === "ok") return result;
        if (this.#main.own.isExiting && limitMs < Infinity) return this.#giveUp(result);
        if (limitMs === Infinity) return UNSUPPORTED;
        if (result === "stuck") throw refuse("Atomics.wait after an await", IN_MICROTASK);
        advance(scheduler, endUs);
        return result;
      },
    });
  }

  /** The process ends anyway. A refusal would hide the reason for that. */
  #giveUp(result: "timed-out" | "stuck"): string {
    if (result === "stuck") this.#main.own.ignoreExitErrors();
    return "timed-out";
  }

  /** @returns `stuck` if promises of a worker may be pending, and cannot run. */
  #runOthers(waiter: Waiter, endUs: number): "ok" | "timed-out" | "stuck" {
    const { waiters } = this.#group;
    waiters.add(waiter);
    let isStuck = false;
    for (let left = CALLBACKS_MAX; left > 0 && waiters.has(waiter); left--) {
      const worker = this.#runNextTimer(endUs);
      if (worker === undefined) break;
      // Draining also runs the promises of the blocked thread, so it is avoided if the callback was enough.
      if (waiters.has(waiter) && !drain()) isStuck = true;
      worker.shims.afterEvent();
    }
    if (!waiters.delete(waiter)) return "ok";
    return isStuck ? "stuck" : "timed-out";
  }

  /** Runs the earliest timer of any worker up to a time. @returns its worker. */
  #runNextTimer(endUs: number): Subprocess | undefined {
    const next = [...this.#workers]
      .flatMap((worker) => [...worker.time.pending.values()].map((timer) => ({ worker, timer })))
      .filter(({ timer }) => timer.dueUs <= endUs)
      .sort((a, b) => a.timer.dueUs - b.timer.dueUs)
      .at(0);
    if (next === undefined) return undefined;
    advance(this.#main.shims.process.scheduler, next.timer.dueUs);
    try {
      next.timer.fire();
    } catch (error) {
      Subprocess.takeError(error, false);
    }
    return next.worker;
  }
}

function advance(scheduler: Scheduler, toUs: number): void {
  if (toUs > scheduler.now()) scheduler.spend(toUs - scheduler.now());
}

/** @returns false within a microtask, where only ticks can run. */
function drain(): boolean {
  const state = { hasDrained: false };
  void Promise.resolve().then(() => (state.hasDrained = true));
  drainTicks((error) => Subprocess.takeError(error, false));
  return state.hasDrained;
}
