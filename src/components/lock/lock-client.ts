// Start here for the locks. `LockClient` waits for a lock and counts the time of its grant, and a `Granter` asks the server.
//
// - Redis: `redis-granter.ts` binds each request to one *life* of the server, which ends with a restart, a promotion, a flush or a new
//   replica. `server-epochs.ts` asks the user's `epochOf` for the number of that life. `known-primaries.ts` has the servers that the client
//   has met, which decides when one is refused. With `overtaken-grants.ts`, a client that has had a larger token notifies the holder.
// - PostgreSQL: `postgres/lock-statements.ts` has one statement for each request, and `postgres-granter.ts` gives it a time limit.
//   `pools.ts` borrows and discards connections, and `backend-budget.ts` bounds those that are left waiting on the server.
//   `table-router.ts` finds the table of each connection. `sql` has what the lock shares with the SQL guard.
//
// The simulated Redis records each grant for the rules. A real server and an old primary record nothing, so there the rules rely on the
// events of the clients.
import { convertOptions, toDelay } from "../../ports/defaults/convert-options.ts";
import { warnOnce } from "../../ports/defaults/warn.ts";
import { addPorts, ALL_PORTS, type Ports } from "../../ports/defaults/ports.ts";
import { assert, FaultlineError, toError } from "../../ports/errors.ts";
import { OptionChecks } from "../../ports/option-checks.ts";
import { RedisError } from "../../ports/redis.ts";
import { GrantedLock, LockStates, validityMs } from "./granted-lock.ts";
import type { Asked, Granter } from "./granter.ts";
import {
  acquireOptions,
  type AcquireOptions,
  type Acquisition,
  type LockedResult,
  type UsingWork,
  type LockPort,
  type Wanted,
} from "./lock-port.ts";
import { runLocked } from "./run-locked.ts";
import { followSignal } from "./signals.ts";
import { WaiterPace } from "./waiter-pace.ts";
import { always, faultPoint } from "../assertions/assertions.ts";

export interface LockClientPorts extends Partial<Ports> {
  /**
   * Shortest pause between two attempts of a waiter, integer ms ≥ 1; random jitter can double it. By
   * default it grows from 4 to 100 while one holder keeps the lock, or others keep getting it.
   */
  readonly retryMs?: number;
}

/** The result of an attempt. After `unanswered` or `unusable`, the server may have granted the lock, but this client does not hold it. */
interface Attempt {
  readonly result: Acquisition;
  readonly doubt: "none" | "unanswered" | "unusable";
  /** The grant that keeps the lock busy, if the granter names it. */
  readonly grant?: string | undefined;
}

/**
 * The base of the locks. It implements {@link LockPort} over a {@link Granter}, and handles waiting, expiry and lost
 * answers.
 *
 * The holder counts its time from the moment of its request, and subtracts 1 % and 2 ms for the difference between two clocks. So it
 * gives the lock up before the server does, even if they cannot reach each other. While the server is unreachable, no lock is granted.
 */
export class LockClient implements LockPort {
  readonly #ports: LockClientPorts & Ports;
  readonly #granter: Granter;
  readonly #states: LockStates;

  constructor(given: LockClientPorts, granter: Granter) {
    const max = 1_000_000_000;
    const ports = convertOptions("a lock", given, { retryMs: toDelay({ zeroMs: 1, max }) });
    const check = new OptionChecks("a lock");
    check.ports(ports, ALL_PORTS);
    check.delayMs("retryMs", ports.retryMs, { max });
    this.#ports = addPorts(ports, ALL_PORTS);
    this.#granter = granter;
    const { observer } = this.#ports;
    const { kind, server = "" } = granter.description ?? { kind: "custom" };
    const client = observer.nextInstance?.("lock") ?? 1;
    const identity = client === 1 ? {} : { client };
    this.#states = new LockStates(observer, identity);
    observer.point("lock.config", { kind, server, ...identity });
  }

  acquire(key: string, options: AcquireOptions = {}): Promise<Acquisition> {
    return untilAborted(this.#acquire(key, options), options.signal);
  }

  /** Runs `work` under the lock, and always releases it. Rejects as `acquire` or `work` does. */
  async using<Value>(key: string, options: AcquireOptions, work: UsingWork<Value>): Promise<LockedResult<Value>> {
    if (typeof work !== "function")
      throw new OptionChecks("using(key, options, work)").invalid("work", "a function", work);
    const { signal: own } = acquireOptions(key, { ...options });
    const got = await this.acquire(key, options);
    if (got.outcome !== "granted") return got;
    return await runLocked(got.lock, work, own);
  }

  /** {@link TransferableLock.takeOver}, if the granter supports it. */
  takeOver(key: string, token: string, options: AcquireOptions = {}): Promise<Acquisition> {
    return untilAborted(this.#takeOver(key, token, options), options.signal);
  }

  /** After an abort, it waits for the request in flight, and releases the lock if that request got it. */
  async #acquire(key: string, options: AcquireOptions): Promise<Acquisition> {
    const wanted = acquireOptions(key, options);
    const { signal } = wanted;
    signal?.throwIfAborted();
    const { clock } = this.#ports;
    const giveUpAt = clock.monotonic() + wanted.waitMs;
    const isWaiting = wanted.waitMs > 0;
    if (isWaiting) this.#states.wait(key, 1);
    let token = this.#token(wanted);
    const pace = new WaiterPace(this.#ports);
    let isInDoubt = false;
    let result: Acquisition;
    for (let attempts = 1; ; attempts++) {
      const attempt = await (pace.isQuick
        ? this.#poll(key, token, { wanted, pace })
        : this.#attempt(key, token, wanted));
      result = attempt.result;
      isInDoubt = attempt.doubt !== "none" || (isInDoubt && result.outcome === "unavailable");
      if (result.outcome === "granted" || isAborted(signal)) break;
      if (attempts === 1 && attempt.doubt === "unanswered") continue; // The same token: a lost answer is given again.
      if (clock.monotonic() >= giveUpAt) break;
      if (isInDoubt) {
        this.#abandon(key, token);
        token = this.#token(wanted);
        isInDoubt = false;
      }
      await this.#pause(Math.min(giveUpAt - clock.monotonic(), pace.drawPauseMs(attempt.grant)), signal);
      if (isAborted(signal)) break;
    }
    if (isWaiting) this.#states.wait(key, -1);
    if (isInDoubt) this.#abandon(key, token);
    if (result.outcome === "unavailable") this.#warn(key, result.error);
    return result;
  }

  /** @param offered  JavaScript may pass what `offer()` returned for a lost lock, or that value after a round trip through a store. */
  async #takeOver(key: string, offered: unknown, options: AcquireOptions): Promise<Acquisition> {
    const wanted = acquireOptions(key, options);
    wanted.signal?.throwIfAborted();
    if (offered === undefined) warnOnce(new Error("takeOver got no token, so it takes the lock only if that is free."));
    const from = (offered as string | Buffer | null | undefined)?.toString();
    if (offered === null || from === "") return { outcome: "busy" };
    const to = this.#token(wanted);
    let attempt = await this.#attempt(key, to, wanted, from);
    if (attempt.doubt === "unanswered") attempt = await this.#attempt(key, to, wanted, from);
    const { result, doubt } = attempt;
    // The grant may exist without a holder. It is released, so that no client has to wait for its end.
    if (doubt !== "none") this.#abandon(key, to);
    if (result.outcome === "unavailable") this.#warn(key, result.error);
    return result;
  }

  /** An attempt that asks for the lock only if a cheaper question finds it free. */
  async #poll(key: string, token: string, { wanted, pace }: { wanted: Wanted; pace: WaiterPace }): Promise<Attempt> {
    if (this.#granter.findGrant === undefined) return await this.#attempt(key, token, wanted);
    try {
      const grant = await this.#granter.findGrant(key);
      if (grant !== undefined) return { result: { outcome: "busy" }, doubt: "none", grant };
    } catch (error) {
      return { result: { outcome: "unavailable", error: toError(error) }, doubt: "none" };
    }
    const attempt = await this.#attempt(key, token, wanted);
    if (attempt.result.outcome === "busy") pace.noteLostRace();
    return attempt;
  }

  async #attempt(key: string, token: string, wanted: Wanted, from?: string): Promise<Attempt> {
    const { clock, timers } = this.#ports;
    const { ttlMs, autoExtend } = wanted;
    const asked = await this.#ask(key, token, wanted, from);
    if (asked.outcome === "busy") return { result: { outcome: "busy" }, doubt: "none", grant: asked.grant };
    if (asked.outcome === "unavailable") {
      const { outcome, error } = asked;
      return { result: { outcome, error }, doubt: asked.mayBeGranted ? "unanswered" : "none" };
    }
    if (isAborted(wanted.signal)) return { result: { outcome: "busy" }, doubt: "unusable" };
    const { fencing, askedAtMs } = asked;
    const untilMs = askedAtMs + validityMs(ttlMs);
    if (clock.monotonic() >= untilMs) {
      const error = new FaultlineError(
        "LOCK_LATE",
        `the lock "${key}" was granted so late that it is over; it is given back.`,
        { key },
      );
      return { result: { outcome: "unavailable", error }, doubt: "unusable" };
    }
    always(untilMs <= askedAtMs + ttlMs, "a holder counts on no more time than it has asked for");
    faultPoint("after a lock is granted, before its holder knows");
    const grant = { key, token, fencing, ttlMs, untilMs, autoExtend };
    const parts = { granter: this.#granter, clock, timers, states: this.#states };
    return { result: { outcome: "granted", lock: new GrantedLock({ ...parts, ...grant }) }, doubt: "none" };
  }

  #ask(key: string, to: string, { ttlMs, above }: Wanted, from: string | undefined): Promise<Asked> {
    if (from === undefined) return this.#granter.acquire(key, to, ttlMs, above);
    assert(this.#granter.takeOver !== undefined, "this granter passes grants on");
    return this.#granter.takeOver(key, { from, to }, ttlMs);
  }

  /** Releases a possible grant. Its token is never used again: this release may overtake a later attempt. */
  #abandon(key: string, token: string): void {
    this.#granter.release(key, token).catch(() => undefined);
  }

  #pause(delayMs: number, signal: AbortSignal | undefined): Promise<void> {
    const { timers } = this.#ports;
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel();
        unfollow?.();
        resolve();
      };
      const timer = timers.create("lock retry", end);
      timer.arm(Math.max(0, delayMs));
      const unfollow = signal && followSignal(signal, end);
    });
  }

  #token({ holder }: Wanted): string {
    let token = "";
    for (let i = 0; i < 4; i++) token += this.#ports.random.uint32().toString(16).padStart(8, "0");
    return holder === undefined ? token : `${token}:${holder}`;
  }

  #warn(key: string, error: Error): void {
    const isConnection = error instanceof RedisError && error.code !== "REDIS_REPLY";
    this.#ports.observer.point("lock.unavailable", {
      key,
      warning: isConnection ? "Redis connection failed. Distributed locking disabled." : error.message,
      error: error instanceof FaultlineError ? error.code : error.name,
    });
  }
}

/** The option `holder` with which a token was made; `""` for none. */
export function readHolder(token: string): string {
  return /^[0-9a-f]{32}:(.+)$/.exec(token)?.[1] ?? "";
}

function isAborted(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}

/** Rejects as soon as the signal aborts. A lock that was granted in that very moment is released. */
function untilAborted(acquiring: Promise<Acquisition>, signal: AbortSignal | undefined): Promise<Acquisition> {
  if (signal === undefined) return acquiring;
  return new Promise((resolve, reject) => {
    // Rejects with the original reason, even if it is not an Error.
    const fail: (reason: unknown) => void = reject;
    const onAbort = (): void => fail(signal.reason);
    acquiring.finally(followSignal(signal, onAbort)).then((result) => {
      if (!signal.aborted) return resolve(result);
      if (result.outcome === "granted") void result.lock.release();
      onAbort();
    }, fail);
  });
}
