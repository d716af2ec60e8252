import { WorkerLostError, type Executor } from "../../search/sweep/executor.ts";
import type { BatchResult } from "../../search/sweep/statistics.ts";
import type { RunRange } from "../../search/sweep/plan.ts";
import type { RunEvent } from "../../search/sweep/run-batch.ts";

import { unitIdOf, type SweepOrder } from "./sweep-order.ts";
import type { QueueEvent, BatchQueue } from "./batch-queue.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";

export interface FleetOptions {
  readonly queue: BatchQueue;
  readonly order: SweepOrder;
  /** Receives messages that a user may want to act on. */
  readonly say: (text: string) => void;
  /** Command that starts a worker; printed if there is none. */
  readonly workerLine: string;
  /** Interval of the checks for missed events, ms. */
  readonly lookEveryMs?: number;
}

interface Pending {
  readonly unit: RunRange;
  readonly onRun: (run: RunEvent) => void;
  readonly resolve: (part: BatchResult) => void;
  readonly reject: (error: unknown) => void;
}

/** The queue rejected several requests in a row. The results until then are written. */
export class FleetError extends WorkerLostError {
  override name = "FleetError";
  override readonly code = "FLEET_REDIS";
}

const LOOK_EVERY_MS = 5_000;
/** Checks without an active worker before a warning. */
const IDLE_LOOKS = 2;
/** Looks in a row that may fail. */
const FAILURES_MAX = 3;
/** Units on the queue at once: more than any fleet takes before the next look, unless their scenarios are many. */
const WIDTH = { min: 16, max: 512, bytes: 32 << 20 } as const;
/** Time limit for removing units from the queue at the end, ms. Remaining units expire. */
const CLEANUP_MS = 2_000;

/**
 * Runs units on the workers of a queue. Events of the queue are only hints: the executor checks its units itself and
 * adds lost ones again.
 */
export class FleetExecutor implements Executor {
  readonly width: number;
  readonly #options: FleetOptions;
  readonly #pending = new Map<string, Pending>();
  readonly #removals = new Set<Promise<void>>();
  readonly #refusals = new Set<string>();
  readonly #timer: NodeJS.Timeout;
  #isStopped = false;
  #isLooking = false;
  #failures = 0;
  #idleLooks = 0;

  constructor(options: FleetOptions) {
    this.#options = options;
    const size = JSON.stringify(options.order).length;
    this.width = Math.max(WIDTH.min, Math.min(WIDTH.max, Math.floor(WIDTH.bytes / size)));
    options.queue.listen((event) => {
      this.#receive(event);
    });
    this.#timer = setInterval(() => void this.look(), options.lookEveryMs ?? LOOK_EVERY_MS);
  }

  run(unit: RunRange, onRun: (run: RunEvent) => void): Promise<BatchResult> {
    if (this.#isStopped) return Promise.resolve(nothingOf(unit));
    return new Promise((resolve, reject) => {
      const id = unitIdOf(this.#options.order.sweep, unit);
      this.#pending.set(id, { unit, onRun, resolve, reject });
      // The unit may have been finished while no client was connected.
      void this.#trying(() => this.#offer(id).then(() => this.#settle(id)));
    });
  }

  /** A part is kept: its unit may leave the queue. */
  forget(part: RunRange): void {
    this.#remove(unitIdOf(this.#options.order.sweep, part));
  }

  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const [id, { unit, resolve }] of this.#pending) {
      // A unit in progress stays; a resumed sweep uses its result.
      this.#remove(id);
      resolve(nothingOf(unit));
    }
    this.#pending.clear();
  }

  async close(): Promise<void> {
    this.stop();
    clearInterval(this.#timer);
    const removed = Promise.allSettled(this.#removals);
    let timeout: NodeJS.Timeout | undefined;
    await Promise.race([removed, new Promise((resolve) => (timeout = setTimeout(resolve, CLEANUP_MS)))]);
    clearTimeout(timeout);
    await this.#options.queue.close();
  }

  /** Looks after every unit: what has ended without a word, and what the queue has forgotten. */
  async look(): Promise<void> {
    if (this.#isLooking) return;
    this.#isLooking = true;
    await this.#trying(async () => {
      let lost = 0;
      let active = 0;
      for (const id of [...this.#pending.keys()]) {
        const state = await this.#options.queue.stateOf(id);
        if (!this.#pending.has(id)) continue;
        if (state === "absent") {
          lost++;
          await this.#offer(id);
        } else if (state === "active") active++;
        else if (state !== "waiting") await this.#settle(id);
      }
      this.#failures = 0;
      if (lost > 0) this.#options.say(`The queue had lost ${units(lost)}, which the sweep added again.`);
      this.#idleLooks = active > 0 || this.#pending.size === 0 ? 0 : this.#idleLooks + 1;
      if (this.#idleLooks === IDLE_LOOKS)
        this.#options.say(
          `No worker runs this sweep; waiting: ${units(this.#pending.size)}. ${this.#options.workerLine}`,
        );
    });
    this.#isLooking = false;
  }

  async #offer(id: string): Promise<void> {
    const { queue, order } = this.#options;
    const pending = this.#pending.get(id);
    if (pending !== undefined) await queue.add(id, { order, unit: pending.unit });
  }

  async #settle(id: string): Promise<void> {
    const outcome = await this.#options.queue.outcomeOf(id);
    const pending = this.#pending.get(id);
    if (outcome === undefined || pending === undefined) return;
    this.#pending.delete(id);
    this.#idleLooks = 0;
    const { unit, onRun, resolve, reject } = pending;
    if ("failure" in outcome) {
      // A resumed sweep tries the unit again.
      this.#remove(id);
      reject(new WorkerLostError(outcome.failure));
      return;
    }
    const { part } = outcome;
    if (part.from !== unit.from || part.to !== unit.to) {
      this.#remove(id);
      reject(new WorkerLostError(`A worker returned results of other runs than those of unit ${id}.`));
      return;
    }
    const failures = new Map(part.failures.map((failure) => [failure.place, failure]));
    for (let place = unit.from; place < unit.to; place++) {
      const failure = failures.get(place);
      onRun({ place, exitCode: failure?.exitCode ?? 0, what: failure === undefined ? "" : readMainItem(failure) });
    }
    resolve(part);
  }

  #receive(event: QueueEvent): void {
    if (event.type === "away") this.#options.say(`${event.reason} The sweep waits for it.`);
    else if (event.type === "back") {
      this.#options.say("The queue answers again.");
      void this.look();
    } else if (!this.#pending.has(event.id)) return;
    else if (event.type === "refused") this.#reportRefusal(event.worker, event.reason);
    else if (event.type === "taken") this.#idleLooks = 0;
    else void this.#trying(() => this.#settle(event.id));
  }

  #reportRefusal(worker: string, reason: string): void {
    const text = `Worker ${worker} rejected this sweep: ${reason}`;
    if (this.#refusals.has(text)) return;
    this.#refusals.add(text);
    this.#options.say(text);
  }

  #remove(id: string): void {
    const removal: Promise<void> = this.#options.queue
      .remove(id)
      .catch(() => undefined)
      .finally(() => this.#removals.delete(removal));
    this.#removals.add(removal);
  }

  /** Retries a failed request with the next check. Repeated failures end the sweep. */
  async #trying(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (this.#isStopped || ++this.#failures < FAILURES_MAX) return;
      const reason = error instanceof Error ? error.message : String(error);
      const lost = new FleetError(`The queue rejected a command (${reason}).`);
      for (const { reject } of this.#pending.values()) reject(lost);
      this.#pending.clear();
    }
  }
}

function nothingOf(unit: RunRange): BatchResult {
  return { ...unit, to: unit.from, tallies: {}, failures: [] };
}

function units(count: number): string {
  return `${count} ${count === 1 ? "unit" : "units"}`;
}
