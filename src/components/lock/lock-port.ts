import { FaultlineError } from "../../ports/errors.ts";
import { OptionChecks } from "../../ports/option-checks.ts";

/**
 * Why a held lock was lost: `expired` by this node's own clock, or `taken` if the server reported another holder or none.
 */
export type LockLoss = "expired" | "taken";

const LOSS_TEXTS = {
  expired: "it could not be extended in time",
  taken: "the server says that it is not ours",
  overtaken: "another server has granted it with a larger token",
};

/** The reason with which `HeldLock.signal` aborts once the holder no longer has the lock. `facts` holds `key`, `token` and `loss`. */
export class LockLostError extends FaultlineError {
  static override readonly className: string = "LockLostError";
  readonly loss: LockLoss;
  constructor(key: string, token: string, reason: LockLoss | "overtaken") {
    const loss = reason === "overtaken" ? "taken" : reason;
    const why = LOSS_TEXTS[reason];
    super("LOCK_LOST", `The lock "${key}" is lost: ${why}. Stop what it protects.`, { key, token, loss });
    this.loss = loss;
  }
}

/**
 * Result of a request for a lock. `busy`: another client holds it. `unavailable`: the granter could not be reached or
 * answered too late. The lock is *not* held then (fail closed), and `error` has the reason.
 */
export type Acquisition =
  | { readonly outcome: "granted"; readonly lock: HeldLock }
  | { readonly outcome: "busy" }
  | { readonly outcome: "unavailable"; readonly error: Error };

export interface AcquireOptions {
  /** Length of the grant, integer ms of the granter's clock, 10…86_400_000. Default 30_000. */
  readonly ttlMs?: number;
  /**
   * Maximum waiting time while the lock is busy or its server is unreachable, integer ms ≥ 0. Default 0: do not wait.
   */
  readonly waitMs?: number;
  /** Extend it every TTL/3 until it is released or lost. Default true. */
  readonly autoExtend?: boolean;
  /**
   * A lower bound for the fencing token, such as the highest one that the caller has seen. It applies if the lock's
   * server can choose the token. Default 0.
   */
  readonly above?: bigint;
  /** The name that `findHolder` gives for this grant: 1…256 characters without white space. Default none. */
  readonly holder?: string | undefined;
  /** Aborting it ends the wait at once: `acquire` rejects with its reason, and holds nothing. It has no effect on a granted lock. */
  readonly signal?: AbortSignal | undefined;
}

/** {@link AcquireOptions} with their defaults. */
export type Wanted = Required<Omit<AcquireOptions, "signal" | "holder">> & Pick<AcquireOptions, "signal" | "holder">;

/**
 * The work of `using`. It sends `fencing` with every write. `signal` aborts when the lock is lost, or when the caller's
 * own signal aborts. `signal.aborted` reads the clock, so it is right at once after a pause or a suspend.
 */
export type LockedWork<Value> = (fencing: bigint, signal: AbortSignal) => Value | Promise<Value>;

/** A {@link LockedWork} that may also ask its lock whether it is held, and for how long. */
export type UsingWork<Value> = (
  fencing: bigint,
  signal: AbortSignal,
  lock: Pick<HeldLock, "key" | "isHeld" | "leftMs">,
) => Value | Promise<Value>;

/**
 * Result of `using`: what the work returned, or why it did not run. With the outcome `lost`, the work ran, but the lock was lost before its
 * release. The work may then have stopped early, or run beside another holder.
 */
export type LockedResult<Value> =
  | { readonly outcome: "done"; readonly value: Value }
  | { readonly outcome: "lost"; readonly value: Value; readonly lost: LockLostError }
  | Exclude<Acquisition, { readonly outcome: "granted" }>;

/** The grant that a server has on record. */
export interface LockHolder {
  /** The option `holder` of its request; `""` without one. */
  readonly holder: string;
  readonly fencing: bigint;
}

/** Result of a release. `lost`: another client owned it. `unknown`: no answer; it ends with its TTL at the latest. */
export type ReleaseOutcome = "released" | "lost" | "unknown";

/**
 * A lock that was granted.
 *
 * @remarks A holder may believe that it holds the lock when it does not (a process paused between `isHeld()` and its write): only the
 * fencing token, checked where the write goes, protects that.
 */
export interface HeldLock {
  readonly key: string;
  /** Names this acquisition; random. */
  readonly token: string;
  /** Larger than that of every earlier grant of the key: to be sent with every write and compared where it takes effect. */
  readonly fencing: bigint;
  /** Aborts with {@link LockLostError} when the lock is lost; never by `release`. Reading `aborted` checks the deadline. */
  readonly signal: AbortSignal;
  /** True while it is held by this node's clock; false from the local deadline on, whatever the network does. */
  isHeld(): boolean;
  /** Milliseconds until the local deadline; 0 when it is not held. */
  leftMs(): number;
  /** Starts its time again. @returns whether it is still held. A failure does not end it: its deadline stands. */
  extend(): Promise<boolean>;
  /** Gives it back; `isHeld()` is false at once. It is idempotent. Never rejects. */
  release(): Promise<ReleaseOutcome>;
  /**
   * Gives up the lock without releasing it: `isHeld()` is false at once. Until its time is over, only a client that
   * names its token to {@link TransferableLock.takeOver} can get it.
   *
   * @returns its token; `undefined` if it is not held.
   */
  offer(): string | undefined;
}

/** Grants each key to at most one holder at a time. */
export interface LockPort {
  /**
   * @param key 1…256 UTF-16 units, compared by code unit.
   * @throws {FaultlineError} `LOCK_KEY`, `LOCK_TTL_RANGE`, `LOCK_WAIT_RANGE` or `OPTION_INVALID` for invalid options, and the reason of an
   * aborted `signal`. Any other failure is returned as an {@link Acquisition}.
   */
  acquire(key: string, options?: AcquireOptions): Promise<Acquisition>;
  /**
   * Who holds the lock; `undefined` if it is free. The answer may be outdated when it arrives. Rejects if the server does not answer.
   */
  findHolder?(key: string): Promise<LockHolder | undefined>;
}

/** A lock whose grants can be passed on without a moment in which another client could take it. */
export interface TransferableLock extends LockPort {
  /**
   * Takes over the grant `token`, which its holder has offered with {@link HeldLock.offer}. The new grant has a larger
   * fencing token. The outcome is `busy` if `token` no longer holds the lock. It does not wait, and repeats its request
   * once if the answer is lost.
   */
  takeOver(key: string, token: string, options?: Omit<AcquireOptions, "waitMs" | "above">): Promise<Acquisition>;
}

/** Checks what a caller asked for, and fills in the defaults. */
export function acquireOptions(key: string, options: AcquireOptions): Wanted {
  const { ttlMs = 30_000, waitMs = 0, autoExtend = true, above = 0n, holder, signal } = options;
  if (typeof key !== "string") throw new FaultlineError("LOCK_KEY", `A lock's key is a string; got ${typeof key}.`);
  if (key.length < 1 || key.length > 256)
    throw new FaultlineError("LOCK_KEY", `A lock's key has 1…256 units; got ${String(key.length)}.`, { key });
  if (!Number.isSafeInteger(ttlMs) || ttlMs < 10 || ttlMs > 86_400_000)
    throw new FaultlineError("LOCK_TTL_RANGE", `ttlMs of "${key}" is ${String(ttlMs)}; expected 10…86400000.`, {
      ttlMs,
    });
  if (!Number.isSafeInteger(waitMs) || waitMs < 0)
    throw new FaultlineError("LOCK_WAIT_RANGE", `waitMs of "${key}" is ${String(waitMs)}; expected an integer ≥ 0.`, {
      waitMs,
    });
  const check = new OptionChecks("a request for a lock");
  check.known(options, ["ttlMs", "waitMs", "autoExtend", "above", "holder", "signal"]);
  check.type("autoExtend", autoExtend, "boolean");
  check.methods("signal", signal, ["addEventListener", "throwIfAborted"]);
  // JavaScript may pass a number or a text.
  const floor = String(above);
  if (!/^\d{1,19}$/.test(floor)) throw check.invalid("above", "a fencing token", above);
  if (holder !== undefined && !isHolderName(holder)) throw check.invalid("holder", HOLDER_NAME, holder);
  return { ttlMs, waitMs, autoExtend, above: BigInt(floor), holder, signal };
}

export const HOLDER_NAME = "1 to 256 characters without white space";

/** The name becomes part of the token, which other texts quote as one word. */
export function isHolderName(name: unknown): boolean {
  return typeof name === "string" && /^\S{1,256}$/.test(name);
}
