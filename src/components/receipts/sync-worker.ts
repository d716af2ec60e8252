import type { NodeEnv } from "../../ports/node.ts";
import { FailStopError, FaultlineError } from "../../ports/errors.ts";
import type { Timer } from "../../ports/timers.ts";
import { CircuitOpenError } from "../circuit-breaker/breaker-errors.ts";
import type { CircuitBreaker } from "../circuit-breaker/circuit-breaker.ts";
import type { HlcClock } from "../hlc/hlc-clock.ts";
import { encodeStamp } from "../hlc/stamp.ts";
import { LockLostError, type HeldLock, type LockPort } from "../lock/lock-port.ts";
import { OfdError, type OfdAcceptance, type OfdPort } from "../../ports/ofd.ts";
import { BufferUnavailableError, StaleClaimError, type ReceiptBuffer, type Settlement } from "./receipt-buffer.ts";
import type { Receipt } from "./receipt.ts";
import { syncConfig, type SyncConfig } from "./sync-config.ts";

/**
 * Result of a sync. `drained`: nothing was left to send. `skipped`: another sync holds the lock. `unavailable`: the
 * lock's granter could not be reached; nothing was sent. `lock-lost`: the lock ended during the sync. `breaker-open`:
 * the OFD must not be called now. `failed`: a call of the OFD failed, or the clock gave no stamp for it.
 * `buffer-error`: the buffer did not answer. `ended`: the worker was stopped before or during the sync.
 */
export type SyncResult =
  | "drained"
  | "skipped"
  | "unavailable"
  | "lock-lost"
  | "breaker-open"
  | "failed"
  | "buffer-error"
  | "ended";

export interface SyncReport {
  readonly result: SyncResult;
  /** Receipts that the OFD confirmed in this sync. */
  readonly synced: number;
  /** Calls of the OFD that failed. */
  readonly failures: number;
  /** For `breaker-open`: after so many ms a call may be let through. For `failed`: the OFD wants to be left alone for so long. */
  readonly retryAfterMs?: number;
}

export interface SyncWorkerOptions extends Pick<NodeEnv, "timers" | "random" | "observer"> {
  readonly buffer: ReceiptBuffer;
  readonly lock: LockPort;
  /** Make it with {@link isNotOfdFault} as its `isIgnored`. */
  readonly breaker: CircuitBreaker;
  readonly ofd: OfdPort;
  /** Stamps each registration. The OFD client passes the stamps of answers to it. */
  readonly hlc: HlcClock;
  readonly config?: Partial<SyncConfig>;
}

/** True for errors that say nothing about the OFD's health, such as a refused receipt. For a breaker's `isIgnored`. */
export function isNotOfdFault(error: unknown): boolean {
  return !(error instanceof OfdError) || error.isBusiness;
}

/** The longest pause between two attempts, as a power of two of seconds: 2^6 s is cut to 60 s. */
const BACKOFF_POWER_MAX = 6;
const BACKOFF_MS_MAX = 60_000;
/** A fencing token as text, with room for larger ones. */
const FENCING = /^\d{1,18}$/;

/**
 * Sends the receipts of the buffer to the OFD, in order, with at most one sender at a time.
 *
 * A sync takes the lock, claims a batch under the lock's fencing token, and sends its receipts through the breaker.
 * The first failure ends it, so that no later receipt overtakes the failed one. Untried receipts return to `pending`
 * without counting as an attempt.
 *
 * @remarks The lock only makes two simultaneous senders unlikely. Two things make them harmless: OFD and buffer
 * compare the fencing token, and the OFD accepts each receipt's id once.
 * @see `packs/component-rules/receipts/rules/no-duplicate-receipt.ts`, `no-lost-receipt.ts`, `receipt-order.ts` and `receipts-drain.ts`,
 * which check it.
 * @example
 * const worker = new SyncWorker({ buffer, lock, breaker, ofd, hlc, timers, random, observer });
 * worker.start();
 * const { result, synced } = await worker.triggerSync();
 */
export class SyncWorker {
  readonly #options: SyncWorkerOptions;
  readonly #config: SyncConfig;
  readonly #timer: Timer;
  readonly #underWay = new Set<Promise<SyncReport>>();
  #isStarted = false;
  #isEnded = false;
  #locking = 0;
  /** Fencing token of the sync that runs here; `undefined` when none does. */
  #running: bigint | undefined;
  #isBackingOff = false;
  /** The largest fencing token that the OFD said it had seen: a lock whose server forgot may grant smaller ones. */
  #largestSeen = 0n;
  #failedSyncs = 0;

  constructor(options: SyncWorkerOptions) {
    this.#options = options;
    this.#config = syncConfig(options.config);
    this.#timer = options.timers.create("sync", () => void this.#onTimer());
    options.observer.point("sync.config", { retriesMax: this.#config.retriesMax });
    this.#observe();
  }

  /** Syncs by itself from now on, every `intervalMs`; nothing happens for an interval of 0. */
  start(): void {
    if (this.#config.intervalMs === 0) return;
    this.#isStarted = true;
    this.#timer.arm(this.#config.intervalMs);
  }
  /** Starts no sync by itself any more; one under way goes on. */
  stop(): void {
    this.#isStarted = false;
    this.#timer.cancel();
  }

  /** Ends it for good: a sync under way sends no further receipt, and leaves the lock and the rest to others. Resolves after that. */
  async end(): Promise<void> {
    this.stop();
    this.#isEnded = true;
    await Promise.allSettled(this.#underWay);
  }

  /**
   * Syncs now, whatever the backing off. Any number may be asked for at once: the lock lets one through.
   *
   * @throws {FailStopError} of the buffer or the clock; nothing else.
   */
  async triggerSync(by: "manual" | "timer" = "manual"): Promise<SyncReport> {
    const { observer } = this.#options;
    observer.point("sync.trigger", { by });
    const sync = this.#sync();
    this.#underWay.add(sync);
    try {
      const report = await sync;
      const { result, synced, failures } = report;
      observer.point("sync.done", { by, result, synced, failures });
      if (result === "failed") this.#failedSyncs++;
      else if (result === "drained") this.#failedSyncs = 0;
      return report;
    } finally {
      this.#underWay.delete(sync);
    }
  }

  async #onTimer(): Promise<void> {
    this.#isBackingOff = false;
    const report = await this.triggerSync("timer");
    // It may have been stopped while this sync was under way.
    if (!this.#isStarted) return;
    const delayMs = this.#pauseMs(report);
    this.#isBackingOff = delayMs > this.#config.intervalMs;
    this.#observe();
    this.#timer.arm(delayMs);
  }

  /** Pause before the next sync by timer: doubled with each failure, partly random, and as long as the OFD says. */
  #pauseMs({ result, retryAfterMs = 0 }: SyncReport): number {
    const { intervalMs } = this.#config;
    if (result === "breaker-open") return Math.max(intervalMs, retryAfterMs);
    if (result !== "failed") return intervalMs;
    const fullMs = Math.min(1_000 << Math.min(this.#failedSyncs, BACKOFF_POWER_MAX), BACKOFF_MS_MAX);
    return Math.max(intervalMs, retryAfterMs, this.#options.random.integer(fullMs >> 1, fullMs));
  }

  async #sync(): Promise<SyncReport> {
    if (this.#isEnded) return { result: "ended", synced: 0, failures: 0 };
    const { lockKey, lockTtlMs, lockWaitMs } = this.#config;
    this.#locking++;
    this.#observe();
    const wanted = { ttlMs: lockTtlMs, waitMs: lockWaitMs, above: this.#largestSeen };
    const acquisition = await this.#options.lock.acquire(lockKey, wanted);
    this.#locking--;
    if (acquisition.outcome !== "granted") {
      this.#observe();
      return { result: acquisition.outcome === "busy" ? "skipped" : "unavailable", synced: 0, failures: 0 };
    }
    const { lock } = acquisition;
    this.#running = lock.fencing;
    this.#observe();
    const tally = { synced: 0, failures: 0 };
    try {
      return await this.#drain(lock, tally);
    } catch (error) {
      if (error instanceof StaleClaimError) return { result: "lock-lost", ...tally };
      if (error instanceof BufferUnavailableError) return { result: "buffer-error", ...tally };
      throw error;
    } finally {
      if (this.#running === lock.fencing) this.#running = undefined;
      this.#observe();
      await lock.release();
    }
  }

  /** Batch after batch, until nothing is left or something ends it. */
  async #drain(lock: HeldLock, tally: { synced: number; failures: number }): Promise<SyncReport> {
    const { buffer } = this.#options;
    for (;;) {
      if (!lock.isHeld()) return { result: "lock-lost", ...tally };
      const batch = await buffer.claim({ claim: lock.fencing, limit: this.#config.batchMax });
      if (batch.length === 0) return { result: "drained", ...tally };
      for (const [at, receipt] of batch.entries()) {
        if (this.#isEnded) {
          await this.#giveBack(batch.slice(at), lock);
          return { result: "ended", ...tally };
        }
        const end = await this.#send(receipt, lock, tally);
        if (end === undefined) continue;
        await this.#giveBack(batch.slice(at + 1), lock);
        return { ...end, ...tally };
      }
    }
  }

  /** Sends one receipt. @returns why the sync ends with it; `undefined` to go on with the next. */
  async #send(
    receipt: Receipt,
    lock: HeldLock,
    tally: { synced: number; failures: number },
  ): Promise<Pick<SyncReport, "result" | "retryAfterMs"> | undefined> {
    const settle = (how: Settlement): Promise<boolean> => this.#options.buffer.settle(receipt.id, lock.fencing, how);
    let acceptance: OfdAcceptance;
    try {
      if (!lock.isHeld()) throw lock.signal.reason;
      acceptance = await this.#register(receipt, lock);
    } catch (error) {
      if (error instanceof FailStopError) throw error;
      if (error instanceof CircuitOpenError) {
        await settle({ status: "pending", isFailure: false });
        return { result: "breaker-open", retryAfterMs: error.retryAfterMs };
      }
      if (!lock.isHeld() || isStaleToken(error)) {
        this.#noteLargest(error);
        await settle({ status: "pending", isFailure: false });
        return { result: "lock-lost" };
      }
      if (error instanceof NoStampError) {
        await settle({ status: "pending", isFailure: false });
        return { result: "failed" };
      }
      tally.failures++;
      return this.#onFailure(receipt, error, settle);
    }
    tally.synced++;
    if (await settle({ status: "synced", serverHlc: acceptance.hlc })) return undefined;
    // Another sync with a larger claim has it now. The OFD will report accepted receipts to it.
    return { result: "lock-lost" };
  }

  #register(receipt: Receipt, lock: HeldLock): Promise<OfdAcceptance> {
    const { breaker, ofd, hlc } = this.#options;
    const { id, posId, payload } = receipt;
    const registration = { key: id, posId, payload, receiptHlc: receipt.hlc, fencing: lock.fencing.toString() };
    return breaker.call(
      async (signal) => {
        const stamp = await stampOf(hlc);
        signal.throwIfAborted();
        return ofd.register(registration, { signal, hlc: stamp });
      },
      { signal: lock.signal },
    );
  }

  #noteLargest(error: unknown): void {
    const largest = error instanceof OfdError ? error.facts["largest"] : undefined;
    if (typeof largest !== "string" || !FENCING.test(largest)) return;
    if (BigInt(largest) > this.#largestSeen) this.#largestSeen = BigInt(largest);
  }

  /** Counts a failed attempt; one that can never succeed, or failed too often, is left to people. */
  async #onFailure(
    receipt: Receipt,
    error: unknown,
    settle: (how: Settlement) => Promise<boolean>,
  ): Promise<Pick<SyncReport, "result" | "retryAfterMs"> | undefined> {
    const { id, posId: pos } = receipt;
    const retries = receipt.retryCount + 1;
    const code = error instanceof OfdError ? error.code : "";
    // An OFD that is still busy with an earlier attempt has not failed this one. One without a connection never saw it.
    const isFailure = code !== "OFD_IN_FLIGHT" && code !== "OFD_UNAVAILABLE";
    if (!isFailure || (code !== "OFD_REFUSED" && retries < this.#config.retriesMax)) {
      await settle({ status: "pending", isFailure });
      const retryAfterMs = error instanceof OfdError ? error.retryAfterMs : 0;
      return { result: "failed", ...(retryAfterMs > 0 ? { retryAfterMs } : {}) };
    }
    if (!(await settle({ status: "failed" }))) return { result: "lock-lost" };
    this.#options.observer.point("sync.dead", { id, pos, retries });
    // The only exception to the order: an abandoned receipt does not block others.
    return undefined;
  }

  /** Returns claimed receipts that were not tried. Without an answer they stay claimed for the next holder. */
  async #giveBack(rest: readonly Receipt[], lock: HeldLock): Promise<void> {
    const how: Settlement = { status: "pending", isFailure: false };
    await Promise.all(rest.map(({ id }) => this.#options.buffer.settle(id, lock.fencing, how)));
  }

  #observe(): void {
    const { observer } = this.#options;
    if (this.#running !== undefined) observer.state("sync", "running", { fencing: this.#running.toString() });
    else if (this.#locking > 0) observer.state("sync", "locking");
    else observer.state("sync", this.#isBackingOff ? "backing-off" : "idle");
  }
}

/** The clock, or its disk, gave no stamp: nothing was sent, and it is no fault of the receipt. */
class NoStampError extends FaultlineError {
  constructor(cause: unknown) {
    super("NO_STAMP", "the sending could not be stamped; nothing was sent.", {}, { cause });
  }
}

/** The stamp of a sending, as text. @throws {NoStampError} {@link FailStopError} */
async function stampOf(hlc: HlcClock): Promise<string> {
  try {
    return encodeStamp(await hlc.nowWhenDurable());
  } catch (error) {
    throw error instanceof FailStopError ? error : new NoStampError(error);
  }
}

function isStaleToken(error: unknown): boolean {
  return error instanceof LockLostError || (error instanceof OfdError && error.code === "OFD_STALE_TOKEN");
}
