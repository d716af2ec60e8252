import { addPorts, type Ports } from "../../defaults/ports.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { Election } from "../../ports/leader-election.ts";
import type { Observer } from "../../ports/observer.ts";
import type { Timer } from "../../ports/timers.ts";
import { acquireOptions, type HeldLock, type LockPort } from "./lock-port.ts";

export interface LockElectionOptions extends Partial<Pick<Ports, "timers" | "observer">> {
  /** Any lock of this package, or your own `LockPort`. */
  readonly lock: LockPort;
  /** Key of the lock, the same for all candidates. */
  readonly key: string;
  /** Length of a grant, which is the longest time without a leader after a crash. Integer ms; default 10,000. */
  readonly ttlMs?: number;
  /** Time between two attempts of a candidate, integer ms ≥ 1. Default a quarter of `ttlMs`. */
  readonly retryMs?: number;
}

/**
 * Leadership by a lock: its holder leads, and the fencing token is the epoch. The lock's server takes the place of a quorum.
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
  readonly #ttlMs: number;
  readonly #retryMs: number;
  readonly #observer: Observer;
  readonly #stateKey: string;
  readonly #next: Timer;
  readonly #listeners = new Set<() => void>();
  #held: HeldLock | undefined;
  #highest = 0n;
  #reachesServer = false;
  #isClosed = false;

  /** @throws {FaultlineError} `LOCK_KEY`, `LOCK_TTL_RANGE` or `LOCK_RETRY_RANGE` for an invalid option. */
  constructor(options: LockElectionOptions) {
    const { lock, key, ttlMs = 10_000, timers, observer } = addPorts(options, ["timers", "observer"]);
    const { retryMs = Math.ceil(ttlMs / 4) } = options;
    acquireOptions(key, { ttlMs });
    if (!Number.isSafeInteger(retryMs) || retryMs < 1)
      throw new FaultlineError("LOCK_RETRY_RANGE", `retryMs of "${key}" is ${retryMs}; expected an integer ≥ 1.`);
    this.key = key;
    this.#lock = lock;
    this.#ttlMs = ttlMs;
    this.#retryMs = retryMs;
    this.#observer = observer;
    this.#stateKey = (observer.nextInstance?.("role") ?? 1) === 1 ? "role" : `role>${key}`;
    this.#next = timers.create("campaign", () => void this.#campaign());
    this.#next.arm(0);
    observer.point("election.config", { key, ttlMs, retryMs });
    observer.state(this.#stateKey, "follower", { election: key });
  }

  /** The fencing token of this leadership; 0 without one. */
  get epoch(): bigint {
    return this.#held?.fencing ?? 0n;
  }

  isLeaderElected(): boolean {
    // After a pause the deadline's timer has not fired yet. The question itself ends a lock that is over.
    this.#held?.isHeld();
    return this.#held !== undefined;
  }

  isQuorumReached(): boolean {
    return this.#held?.isHeld() ?? this.#reachesServer;
  }

  /** Releases the lock, and leaves it to the other candidates for one `ttlMs`. */
  demoteFromLeader(): void {
    void this.#stepDown(this.#ttlMs);
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  requireEpochAbove(epoch: number): void {
    if (BigInt(epoch) > this.#highest) this.#highest = BigInt(epoch);
  }

  /** Stops campaigning, and releases the lock. Never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#next.cancel();
    await this.#stepDown(0);
  }

  async #campaign(): Promise<void> {
    const got = await this.#lock.acquire(this.key, { ttlMs: this.#ttlMs, above: this.#highest });
    this.#reachesServer = got.outcome !== "unavailable";
    if (this.#isClosed) {
      if (got.outcome === "granted") await got.lock.release();
    } else if (got.outcome === "granted") this.#lead(got.lock);
    else this.#next.arm(this.#retryMs);
  }

  #lead(held: HeldLock): void {
    this.#held = held;
    this.#highest = held.fencing;
    held.signal.addEventListener("abort", () => {
      // The listeners first see a leader without a quorum, so that a fence closes before the role changes.
      this.#reachesServer = false;
      this.#notify();
      void this.#stepDown(this.#retryMs);
    });
    this.#observer.state(this.#stateKey, "leader", { term: Number(held.fencing), election: this.key });
    this.#notify();
  }

  async #stepDown(waitMs: number): Promise<void> {
    const held = this.#held;
    if (held === undefined) return;
    this.#held = undefined;
    this.#notify();
    this.#observer.state(this.#stateKey, "follower", { election: this.key });
    if (!this.#isClosed) this.#next.arm(waitMs);
    await held.release();
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }
}
