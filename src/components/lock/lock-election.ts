import { addPorts, type Ports } from "../../ports/defaults/ports.ts";
import { createWarner } from "../../ports/defaults/warn.ts";
import { FaultlineError, toError } from "../../ports/errors.ts";
import type { Election } from "../../ports/leader-election.ts";
import { Listeners } from "../../ports/listeners.ts";
import type { Observer } from "../../ports/observer.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import { withinLimit } from "../../ports/time-limit.ts";
import { DELAY_MS_MAX, type Timer, type Timers } from "../../ports/timers.ts";
import {
  acquireOptions,
  HOLDER_NAME,
  isHolderName,
  type Acquisition,
  type HeldLock,
  type LockPort,
} from "./lock-port.ts";

export interface LockElectionOptions extends Partial<Pick<Ports, "timers" | "observer">> {
  /** Any lock of this package, or your own `LockPort`. */
  readonly lock: LockPort;
  /** Key of the lock, the same for all candidates. */
  readonly key: string;
  /** Length of a grant, which is the longest time without a leader after a crash. Integer ms; default 10,000. */
  readonly ttlMs?: number;
  /** Time between two attempts of a candidate, integer ms ≥ 1. It is shorter until the server first answers. Default a quarter of `ttlMs`. */
  readonly retryMs?: number;
  /** The name that `findLeader` gives for this node, such as its URL. Default: the host name. */
  readonly id?: string;
  /**
   * Receives the reason of each attempt that failed, and the errors of listeners. Default: a warning of the process,
   * unless the error is one of the connection.
   */
  readonly onError?: (error: Error) => void;
}

/** The leader that the lock's server has on record. */
export interface Leader {
  /** Its option `id`; `""` for a holder that gave no name. */
  readonly id: string;
  readonly epoch: bigint;
}

/** The locks of this package answer much sooner by themselves. This limit is for those of others. */
const ANSWER_MS_MIN = 5_000;
/** The first attempt often fails because the client is still connecting. Until the server has answered, pauses double from this one. */
const START_UP_RETRY_MS = 50;

/**
 * Elects a leader with a lock: its holder leads, and the fencing token is the epoch. The lock's server takes the place
 * of a quorum.
 *
 * A node campaigns from the constructor until {@link close}. It steps down by itself when it loses the lock.
 *
 * @example
 * const election = new LockElection({ lock: new RedisLock({ redis }), key: "billing", ttlMs: 5_000 });
 * if (election.isLeaderElected()) await runJob();
 */
export class LockElection implements Election {
  readonly kind = "lock";
  readonly key: string;
  readonly #lock: LockPort;
  readonly #id: string | undefined;
  readonly #ttlMs: number;
  readonly #retryMs: number;
  readonly #timers: Timers;
  readonly #observer: Observer;
  readonly #stateKey: string;
  readonly #next: Timer;
  readonly #callbacks: Listeners;
  readonly #listeners = new Set<() => void>();
  /** Requests and releases that are under way. None of them rejects. */
  readonly #pending = new Set<Promise<void>>();
  #held: HeldLock | undefined;
  #highest = 0n;
  #reachesServer = false;
  #startUpRetryMs = START_UP_RETRY_MS;
  #isClosed = false;
  #lastError: Error | undefined;

  /** @throws {FaultlineError} `LOCK_KEY`, `LOCK_TTL_RANGE`, `LOCK_RETRY_RANGE` or `OPTION_INVALID` for an invalid option. */
  constructor(options: LockElectionOptions) {
    checkOptions(options);
    const { lock, key, ttlMs = 10_000, timers, observer } = addPorts(options, ["timers", "observer"]);
    const { retryMs = Math.ceil(ttlMs / 4), onError = createWarner() } = options;
    this.key = key;
    this.#lock = lock;
    this.#id = lock.findHolder && (options.id ?? process.getBuiltinModule("node:os").hostname().replace(/\s/g, "-"));
    this.#ttlMs = ttlMs;
    this.#retryMs = retryMs;
    this.#timers = timers;
    this.#observer = observer;
    this.#callbacks = new Listeners(observer, onError);
    this.#stateKey = (observer.nextInstance?.("role") ?? 1) === 1 ? "role" : `role>${key}`;
    this.#next = timers.create("campaign", () => this.#track(this.#campaign()));
    this.#next.arm(0);
    observer.point("election.config", { key, ttlMs, retryMs });
    observer.state(this.#stateKey, "follower", { election: key });
  }

  /** The fencing token of this leadership; 0 without one. */
  get epoch(): bigint {
    return this.#held?.fencing ?? 0n;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Why the last attempt failed, for a health check; `undefined` if the lock was granted or busy. */
  get lastError(): Error | undefined {
    return this.#lastError;
  }

  isLeaderElected(): boolean {
    // After a pause the deadline's timer has not fired yet. The question itself ends a lock that is over.
    this.#held?.isHeld();
    return this.#held !== undefined;
  }

  isQuorumReached(): boolean {
    return this.#held?.isHeld() ?? this.#reachesServer;
  }

  /**
   * Asks the lock's server who leads; `undefined` for nobody. The answer may be outdated when it arrives, so it serves
   * to route a request, and permits no write.
   *
   * @throws {FaultlineError} `LOCK_HOLDER` for a lock without `findHolder`, and the error of a server that does not answer.
   */
  async findLeader(): Promise<Leader | undefined> {
    if (this.#lock.findHolder === undefined)
      throw new FaultlineError("LOCK_HOLDER", "findLeader needs a lock with findHolder(), such as a RedisLock.");
    const found = await this.#inTime(this.#lock.findHolder(this.key));
    return found && { id: found.holder, epoch: found.fencing };
  }

  /** Releases the lock, and leaves it to the other candidates for one `ttlMs`. */
  demoteFromLeader(): void {
    this.#stepDown(this.#ttlMs);
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  requireEpochAbove(epoch: number): void {
    if (BigInt(epoch) > this.#highest) this.#highest = BigInt(epoch);
  }

  /**
   * Stops campaigning, ends each watch, and releases the lock, also one whose request is under way. Disconnect the
   * lock's client after this. Never rejects.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#next.cancel();
    if (this.#held === undefined) this.#notify();
    this.#stepDown(0);
    while (this.#pending.size > 0) await Promise.all(this.#pending);
  }

  async #campaign(): Promise<void> {
    const got = await this.#ask();
    this.#reachesServer = got.outcome !== "unavailable";
    if (this.#reachesServer) this.#startUpRetryMs = Infinity;
    this.#lastError = got.outcome === "unavailable" ? got.error : undefined;
    if (this.#isClosed) {
      if (got.outcome === "granted") this.#release(got.lock);
      return;
    }
    if (got.outcome === "granted") this.#lead(got.lock);
    else this.#next.arm(this.#findRetryMs());
    if (got.outcome === "unavailable") this.#callbacks.fail(got.error);
  }

  #findRetryMs(): number {
    const retryMs = Math.min(this.#retryMs, this.#startUpRetryMs);
    this.#startUpRetryMs *= 2;
    return retryMs;
  }

  /** Never rejects, and ends in time, whatever the lock does. */
  async #ask(): Promise<Acquisition> {
    let asking: Promise<Acquisition> | undefined;
    try {
      asking = this.#lock.acquire(this.key, { ttlMs: this.#ttlMs, above: this.#highest, holder: this.#id });
      return await this.#inTime(asking);
    } catch (error) {
      asking?.then((late) => late.outcome === "granted" && this.#release(late.lock), ignore);
      return { outcome: "unavailable", error: toError(error) };
    }
  }

  #lead(held: HeldLock): void {
    this.#held = held;
    this.#highest = held.fencing;
    held.signal.addEventListener("abort", () => {
      if (this.#held !== held) return;
      // The listeners first see a leader without a quorum, so that a fence closes before the role changes.
      this.#reachesServer = false;
      this.#notify();
      this.#stepDown(this.#retryMs);
    });
    this.#observer.state(this.#stateKey, "leader", { term: Number(held.fencing), election: this.key });
    this.#notify();
  }

  #stepDown(waitMs: number): void {
    const held = this.#held;
    if (held === undefined) return;
    this.#held = undefined;
    this.#notify();
    this.#observer.state(this.#stateKey, "follower", { election: this.key });
    if (!this.#isClosed) this.#next.arm(waitMs);
    this.#release(held);
  }

  #release(held: HeldLock): void {
    const releasing = (async () => held.release())();
    this.#track(this.#inTime(releasing).then(ignore, (error: unknown) => this.#callbacks.fail(error)));
  }

  #track(work: Promise<void>): void {
    this.#pending.add(work);
    void work.finally(() => this.#pending.delete(work));
  }

  /** An answer after the TTL is of no use. */
  #inTime<Answer>(asked: Promise<Answer>): Promise<Answer> {
    const limitMs = Math.max(this.#ttlMs, ANSWER_MS_MIN);
    const createError = (): Error =>
      new FaultlineError("LOCK_TIMEOUT", `the lock "${this.key}" gave no answer within ${limitMs} ms.`, { limitMs });
    return withinLimit(Promise.resolve(asked), { timers: this.#timers, name: "lock answer", limitMs, createError });
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) this.#callbacks.call("onChange", listener);
  }
}

function checkOptions(options: LockElectionOptions): void {
  const { lock, key, ttlMs = 10_000, retryMs = 1, id, onError } = options;
  const check = new OptionChecks("LockElection");
  check.known(options, ["lock", "key", "ttlMs", "retryMs", "id", "onError"]);
  acquireOptions(key, { ttlMs });
  check.ports(options, ["timers", "observer"]);
  check.required(options, ["lock"]);
  check.methods("lock", lock, ["acquire"]);
  check.type("onError", onError, "function");
  if (id !== undefined && !isHolderName(id)) throw check.invalid("id", HOLDER_NAME, id);
  if (!Number.isInteger(retryMs) || retryMs < 1 || retryMs > DELAY_MS_MAX)
    throw check.invalid("retryMs", `an integer from 1 to ${DELAY_MS_MAX}`, retryMs, "LOCK_RETRY_RANGE");
}

function ignore(): void {}
