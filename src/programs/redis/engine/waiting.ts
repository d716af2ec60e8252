// Blocking commands, as Redis 7.0 serves them in `blocked.c`.
//
// A command that finds nothing returns a `Wait`. Some changes make a key *ready*, such as its creation or a new entry of a stream. After
// each command of a client, or a whole transaction or script, each ready key is offered to its waiters in their order. A waiter is served
// from that key alone. Only a waiter that is served changes anything, so this always ends.
import type { Timer, Timers } from "../../../ports/timers.ts";
import type { Collection } from "../data/collections.ts";
import type { CollectionType, Value } from "../data/database.ts";
import { ReplyError } from "../data/reply-error.ts";
import { ErrorReply, type Reply } from "../resp/reply.ts";

/** The keys for which a command waits. */
export interface AwaitedKeys {
  readonly keys: readonly string[];
  readonly type: CollectionType<Collection>;
  /**
   * Serves the command from a ready key, which may have any type or be gone.
   *
   * @returns `undefined` if it must keep waiting, and has changed nothing.
   * @throws {ReplyError} which also ends the wait.
   */
  readonly serve: (key: string) => Reply | undefined;
  /** The arguments with which the command has the same effect when it is replayed. Default: its own. */
  readonly narrow?: (key: string) => readonly string[];
}

export interface WaitOptions {
  /** Absent if only time ends the wait. */
  readonly awaited?: AwaitedKeys | undefined;
  /** Timeout in ms; 0 for none. */
  readonly timeoutMs: number;
  /** Reply after the time limit. */
  readonly late: Reply;
  /** Reply where nothing may block, as in a transaction. Default: `late`. */
  readonly atOnce?: Reply;
}

/** Result of a blocking command that has found nothing. The reply is sent when there are elements, or after the time limit. */
export class Wait implements WaitOptions {
  readonly awaited: AwaitedKeys | undefined;
  readonly timeoutMs: number;
  readonly late: Reply;
  readonly atOnce: Reply;

  constructor({ awaited, timeoutMs, late, atOnce = late }: WaitOptions) {
    this.awaited = awaited;
    this.timeoutMs = timeoutMs;
    this.late = late;
    this.atOnce = atOnce;
  }
}

interface Waiter {
  readonly wait: Wait;
  readonly database: number;
  readonly answer: (reply: Reply) => void;
  readonly timer: Timer;
}

/** Blocked clients, in arrival order. */
export class BlockedClients {
  readonly #timers: Timers;
  readonly #onTimeout: () => void;
  readonly #waiters = new Set<Waiter>();
  /** In the order in which they became ready. */
  readonly #readyKeys: { readonly database: number; readonly key: string }[] = [];

  /** @param onTimeout  Called after a client has got its late reply. */
  constructor(timers: Timers, onTimeout: () => void) {
    this.#timers = timers;
    this.#onTimeout = onTimeout;
  }

  get hasReadyKeys(): boolean {
    return this.#readyKeys.length > 0;
  }

  /** Blocks a client. @param answer  Must run no command. @returns a function that cancels the wait without a reply. */
  add(wait: Wait, database: number, answer: (reply: Reply) => void): () => void {
    const timer = this.#timers.create("redis blocked command", () => {
      this.#waiters.delete(waiter);
      answer(wait.late);
      this.#onTimeout();
    });
    const waiter = { wait, database, answer, timer };
    this.#waiters.add(waiter);
    if (wait.timeoutMs > 0) timer.arm(wait.timeoutMs);
    return () => this.#remove(waiter);
  }

  /** @param value  That which the key has, or had until now. */
  markReady(database: number, key: string, value: Value): void {
    if (this.#waiters.size === 0) return;
    const isTypeAwaited = [...this.#waiters].some(({ wait: { awaited } }) => awaited && value instanceof awaited.type);
    if (!isTypeAwaited || this.#listWaiters(database, key).length === 0) return;
    if (this.#readyKeys.some((ready) => ready.database === database && ready.key === key)) return;
    this.#readyKeys.push({ database, key });
  }

  /** Offers the ready keys to their waiters. Serving a `BLMOVE` may make a further key ready. */
  serve(): void {
    for (let ready; (ready = this.#readyKeys.shift()) !== undefined;)
      for (const waiter of this.#listWaiters(ready.database, ready.key)) this.#serve(waiter, ready.key);
  }

  #listWaiters(database: number, key: string): Waiter[] {
    return [...this.#waiters].filter(
      (waiter) => waiter.database === database && waiter.wait.awaited?.keys.includes(key),
    );
  }

  #serve(waiter: Waiter, key: string): void {
    // A keyspace event of the client before may have filled the output of this one, and closed it.
    if (!this.#waiters.has(waiter)) return;
    let reply: Reply | undefined;
    try {
      reply = waiter.wait.awaited?.serve(key);
    } catch (error) {
      if (!(error instanceof ReplyError)) throw error;
      reply = new ErrorReply(error.message);
    }
    if (reply === undefined) return;
    this.#remove(waiter);
    waiter.answer(reply);
  }

  #remove(waiter: Waiter): void {
    waiter.timer.cancel();
    this.#waiters.delete(waiter);
  }
}
