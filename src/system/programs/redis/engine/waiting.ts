import type { Timer, Timers } from "../../../ports/timers.ts";
import { ReplyError } from "../data/reply-error.ts";
import type { Reply } from "../resp/reply.ts";

export interface WaitOptions {
  readonly keys: readonly string[];
  /** Timeout in ms; 0 for none. */
  readonly timeoutMs: number;
  /** Tries the command; `undefined` if it must keep waiting. */
  readonly attempt: () => Reply | undefined;
  /** Reply after the time limit. */
  readonly late: Reply;
}

/** Result of a blocking command. The reply is sent when there are elements, or after the time limit. */
export class Wait implements WaitOptions {
  readonly keys: readonly string[];
  readonly timeoutMs: number;
  readonly attempt: () => Reply | undefined;
  readonly late: Reply;

  constructor({ keys, timeoutMs, attempt, late }: WaitOptions) {
    this.keys = keys;
    this.timeoutMs = timeoutMs;
    this.attempt = attempt;
    this.late = late;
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
  readonly #waiters = new Set<Waiter>();
  /** Keys that changed since clients were last served. */
  #changes: { readonly database: number; readonly key: string }[] = [];
  #isServing = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Blocks a client. @returns a function that cancels the wait without a reply. */
  add(wait: Wait, database: number, answer: (reply: Reply) => void): () => void {
    const timer = this.#timers.create("redis blocked command", () => {
      this.#waiters.delete(waiter);
      answer(wait.late);
    });
    const waiter = { wait, database, answer, timer };
    this.#waiters.add(waiter);
    if (wait.timeoutMs > 0) timer.arm(wait.timeoutMs);
    return () => this.#remove(waiter);
  }

  changed(database: number, key: string): void {
    if (this.#waiters.size > 0) this.#changes.push({ database, key });
  }

  /** Serves waiting clients after changes, until no client is served: a reply may change keys again. */
  serve(): void {
    if (this.#isServing) return;
    this.#isServing = true;
    try {
      for (let change; (change = this.#changes.shift()) !== undefined;)
        for (const waiter of [...this.#waiters])
          if (waiter.database === change.database && waiter.wait.keys.includes(change.key)) this.#serve(waiter);
    } finally {
      this.#isServing = false;
    }
  }

  #serve(waiter: Waiter): void {
    // The reply to another client may have removed this one.
    if (!this.#waiters.has(waiter)) return;
    const reply = attemptOrWait(waiter.wait);
    if (reply === undefined) return;
    this.#remove(waiter);
    waiter.answer(reply);
  }

  #remove(waiter: Waiter): void {
    waiter.timer.cancel();
    this.#waiters.delete(waiter);
  }
}

/** A key that changed its type does not end the wait. */
function attemptOrWait(wait: Wait): Reply | undefined {
  try {
    return wait.attempt();
  } catch (error) {
    if (error instanceof ReplyError) return undefined;
    throw error;
  }
}
