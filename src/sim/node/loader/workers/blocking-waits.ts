import type { ProcessShims } from "../../api/shims.ts";
import { parseLimit } from "../../api/threads/atomics.ts";
import { ThreadGroup, type Waiter } from "../../api/threads/thread-group.ts";
import { drainTicks } from "../../patches/drain.ts";
import { refuse, sandbox } from "../../patches/sandbox.ts";
import type { Parent } from "./parent.ts";
import { Subprocess } from "./subprocess.ts";

/** Limit on the callbacks that other threads run during one wait. */
const CALLBACKS_MAX = 10_000;

const NEVER_NOTIFIED =
  "Wait with Atomics.waitAsync or for a message, because simulated threads take turns. For piscina and tinypool, set PISCINA_DISABLE_ATOMICS=1.";
const IN_MICROTASK =
  "Make the call from a timer or setImmediate, because the worker's promises cannot run while another promise blocks.";

/** `Atomics.wait` in a process with worker threads. The blocked thread runs the timers of the workers on its own stack. */
export class BlockingWaits {
  static readonly #known = new WeakMap<ThreadGroup, BlockingWaits>();
  readonly #main: Parent;
  readonly #group: ThreadGroup;
  /** Workers that are not blocked themselves. */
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
    this.#addShim(worker.shims, worker);
  }

  #addShim(shims: ProcessShims, worker?: Subprocess): void {
    const waitAlone = shims.find("Atomics.wait");
    shims.add({
      "Atomics.wait": (args, original, self) => {
        const [cells, index, value, limit] = args as [Waiter["cells"], unknown, unknown, unknown];
        // Without a time limit of its own, the real call checks the arguments and compares the value.
        if (original(cells, index, value, 0) === "not-equal") return "not-equal";
        const limitMs = parseLimit(limit);
        const { clock } = shims.process.ports;
        const endMs = clock.monotonic() + limitMs;
        if (worker !== undefined) this.#workers.delete(worker);
        const result = this.#runOthers({ cells, index: Number(index) }, endMs);
        if (worker !== undefined) this.#workers.add(worker);
        sandbox.switchTo(shims);
        if (result === "ok") return result;
        if (this.#main.own.isExiting && limitMs < Infinity) return this.#giveUp(result);
        if (result === "stuck") throw refuse("Atomics.wait after an await", IN_MICROTASK);
        if (limitMs === Infinity) throw refuse("Atomics.wait without a time limit", NEVER_NOTIFIED);
        return waitAlone?.([cells, index, cells[Number(index)], endMs - clock.monotonic()], original, self);
      },
    });
  }

  /** The process ends anyway. A refusal would hide the reason for that. */
  #giveUp(result: "timed-out" | "stuck"): string {
    if (result === "stuck") this.#main.own.ignoreExitErrors();
    return "timed-out";
  }

  /** @returns `stuck` if promises of a worker may be pending, and cannot run. */
  #runOthers(cell: Omit<Waiter, "wake">, endMs: number): "ok" | "timed-out" | "stuck" {
    const { waiters } = this.#group;
    const waiter = { ...cell, wake: () => undefined };
    waiters.add(waiter);
    let isStuck = false;
    for (let left = CALLBACKS_MAX; left > 0 && waiters.has(waiter); left--) {
      const worker = this.#runNextTimer(endMs);
      if (worker === undefined) break;
      // Draining also runs the promises of the blocked thread, so it is avoided if the callback was enough.
      if (waiters.has(waiter) && !drain()) isStuck = true;
      worker.shims.afterEvent();
    }
    if (!waiters.delete(waiter)) return "ok";
    return isStuck ? "stuck" : "timed-out";
  }

  /** Runs the earliest timer of any worker up to a time. @returns its worker. */
  #runNextTimer(endMs: number): Subprocess | undefined {
    const next = [...this.#workers]
      .flatMap((worker) => [...worker.timers.pending.values()].map((timer) => ({ worker, timer })))
      .filter(({ timer }) => timer.dueMs <= endMs)
      .sort((a, b) => a.timer.dueMs - b.timer.dueMs)
      .at(0);
    if (next === undefined) return undefined;
    const { clock, scheduler } = this.#main.shims.process.ports;
    const waitMs = Math.floor(next.timer.dueMs - clock.monotonic());
    if (waitMs > 0) scheduler?.spend(waitMs * 1_000);
    try {
      next.timer.fire();
    } catch (error) {
      Subprocess.takeError(error, false);
    }
    return next.worker;
  }
}

/** @returns false within a microtask, where only ticks can run. */
function drain(): boolean {
  const state = { hasDrained: false };
  queueMicrotask(() => (state.hasDrained = true));
  drainTicks((error) => Subprocess.takeError(error, false));
  return state.hasDrained;
}
