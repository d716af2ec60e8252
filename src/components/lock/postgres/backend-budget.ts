// Bounds the backends that the lock occupies on its server.
//
// A backend that waits for a standby or a locked table does not notice that its client has left. If each timeout closed a connection
// and the pool opened another, the lock would use up `max_connections`. So each call needs one of a fixed number of slots, and a call
// whose statement got no answer keeps its slot until the server shows that it is no longer running. The server then has at most one
// abandoned backend for each slot, beside the connections of the pool.
//
// A function does not show the size of its pool. Its calls are then limited only by the abandoned ones, and queue in that pool, from
// which we cannot take them back. So each such statement first looks whether an earlier one is stuck waiting for a standby.
//
// Cancelling would not do: a function offers no way to send the request, and a backend that waits for its disk ignores it.
import type { Clock } from "../../../ports/clock.ts";
import { toError } from "../../../ports/errors.ts";
import type { Timers } from "../../../ports/timers.ts";
import type { Query } from "../sql/sql-client.ts";
import { isAnswer } from "./postgres-errors.ts";

/** The pause after a count of the server's backends that freed no slot. */
const RECOUNT_MS = 100;
/** For a pool of unknown size. It is the default size in `pg` and `postgres`. */
const ABANDONED_MAX = 10;
/** A commit counts as stuck after this share of the time limit, which is before its connection is closed and replaced. */
const STALL_SHARE = 0.75;

export interface Caller {
  readonly signal: AbortSignal;
  readonly timers: Timers;
  /** Asks the server how many statements are still running that may have been sent `ageMs` ago or earlier. Has its own time limit. */
  readonly countRunning: (ageMs: number) => Promise<number>;
}

interface Waiter extends Caller {
  readonly admit: () => void;
  readonly fail: (error: Error) => void;
}

interface Slot {
  isUnanswered: boolean;
}

export class BackendBudget {
  readonly #size: number | undefined;
  readonly #clock: Clock;
  readonly #active = new Set<Slot>();
  /** The slots of calls that ended without an answer, and when they did, ms of the monotonic clock. */
  readonly #abandoned = new Map<Slot, number>();
  /** In the order of their arrival. */
  readonly #waiters = new Set<Waiter>();
  /** Infinite while a count is under way. */
  #nextCountAtMs = -Infinity;

  /** @param size  That of the pool, if it is known. */
  constructor(size: number | undefined, clock: Clock) {
    this.#size = size;
    this.#clock = clock;
  }

  /** The wait of an earlier commit, in ms, at which a statement must do nothing; `undefined` if the slots alone keep the bound. */
  findStallMs(timeoutMs: number): number | undefined {
    return this.#size === undefined ? Math.ceil(timeoutMs * STALL_SHARE) : undefined;
  }

  /** Runs `work` once a slot is free. It must send its statements one at a time, with a query that it has passed through `track`. */
  async use<Value>(caller: Caller, work: (track: (query: Query) => Query) => Promise<Value>): Promise<Value> {
    const slot = { isUnanswered: false };
    if (this.#hasFreeSlot()) this.#active.add(slot);
    else await this.#waitForSlot(slot, caller);
    // After an abort, `work` may end late or never. If it does end, it may have got its answer.
    caller.signal.addEventListener("abort", () => this.#leave(slot));
    try {
      caller.signal.throwIfAborted();
      return await work((query) => trackAnswers(query, slot));
    } finally {
      this.#leave(slot);
    }
  }

  #hasFreeSlot(): boolean {
    if (this.#size === undefined) return this.#abandoned.size < ABANDONED_MAX;
    return this.#active.size + this.#abandoned.size < this.#size;
  }

  #waitForSlot(slot: Slot, caller: Caller): Promise<void> {
    return new Promise((resolve, reject) => {
      const poll = (): void => {
        timer.arm(RECOUNT_MS);
        this.#serveWaiters();
      };
      const timer = caller.timers.create("lock slot", poll);
      const stopWaiting = (): void => {
        timer.cancel();
        this.#waiters.delete(waiter);
      };
      const waiter: Waiter = {
        ...caller,
        admit: () => {
          stopWaiting();
          this.#active.add(slot);
          resolve();
        },
        fail: (error) => {
          stopWaiting();
          reject(error);
        },
      };
      caller.signal.addEventListener("abort", () => waiter.fail(toError(caller.signal.reason)));
      this.#waiters.add(waiter);
      poll();
    });
  }

  #leave(slot: Slot): void {
    this.#active.delete(slot);
    if (slot.isUnanswered) this.#abandoned.set(slot, this.#clock.monotonic());
    else this.#abandoned.delete(slot);
    this.#serveWaiters();
  }

  #serveWaiters(): void {
    for (const waiter of this.#waiters) {
      if (!this.#hasFreeSlot()) {
        if (this.#abandoned.size > 0 && this.#clock.monotonic() >= this.#nextCountAtMs) void this.#reclaim(waiter);
        return;
      }
      waiter.admit();
    }
  }

  /** Frees the abandoned slots beyond the server's count. That may include the statements of others, which only frees fewer. */
  async #reclaim(waiter: Waiter): Promise<void> {
    const slots = [...this.#abandoned.keys()];
    const ageMs = this.#clock.monotonic() - Math.max(...this.#abandoned.values());
    let pauseMs = 0;
    this.#nextCountAtMs = Infinity;
    try {
      const ended = slots.slice(await waiter.countRunning(ageMs));
      for (const slot of ended) this.#abandoned.delete(slot);
      if (ended.length === 0) pauseMs = RECOUNT_MS;
    } catch (error) {
      // Its own statement would have met the same server.
      waiter.fail(toError(error));
    }
    this.#nextCountAtMs = this.#clock.monotonic() + pauseMs;
    this.#serveWaiters();
  }
}

function trackAnswers(query: Query, slot: Slot): Query {
  return async (text, values) => {
    slot.isUnanswered = true;
    try {
      const rows = await query(text, values);
      slot.isUnanswered = false;
      return rows;
    } catch (error) {
      slot.isUnanswered = !isAnswer(error);
      throw error;
    }
  };
}

const budgets = new WeakMap<object, Map<string, BackendBudget>>();

/** The budget of all locks with this pool and table. A program may create a lock for each of its requests. */
export function shareBudget(pool: object, table: string, create: () => BackendBudget): BackendBudget {
  const ofPool = budgets.get(pool) ?? new Map<string, BackendBudget>();
  const budget = ofPool.get(table) ?? create();
  budgets.set(pool, ofPool.set(table, budget));
  return budget;
}
