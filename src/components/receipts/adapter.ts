import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { OfdPort } from "../../ports/ofd.ts";
import type { Timer } from "../../ports/timers.ts";
import { type BreakerStats, CircuitBreaker } from "../circuit-breaker/circuit-breaker.ts";
import type { HlcClock } from "../hlc/hlc-clock.ts";
import type { LockPort } from "../lock/lock-port.ts";
import type { ReceiptBuffer } from "./receipt-buffer.ts";
import { ReceiptDesk } from "./receipt-desk.ts";
import type { Receipt } from "./receipt.ts";
import { isNotOfdFault, type SyncReport, SyncWorker } from "./sync-worker.ts";

/** Settings of an `Adapter`. Times are integer ms. Everything has a default. */
export interface AdapterConfig {
  /** Receipts that may wait. Default 10,000. */
  readonly capacity?: number;
  /** Grants and batches of a sync: see `SyncConfig`. */
  readonly lockTtlMs?: number;
  readonly lockWaitMs?: number;
  /** Between two syncs by itself; 0: manual only. Default 1,000. */
  readonly syncIntervalMs?: number;
  readonly batchMax?: number;
  readonly retriesMax?: number;
  /** Breaker in front of the OFD: see `BreakerConfig`. */
  readonly failureThreshold?: number;
  readonly recoveryTimeoutMs?: number;
  readonly successThreshold?: number;
  readonly callTimeoutMs?: number;
}

/** The parts of an adapter that differ between the simulator and a real machine. */
export interface AdapterParts extends Pick<NodeEnv, "clock" | "timers" | "random" | "observer"> {
  readonly id: NodeId;
  readonly hlc: HlcClock;
  readonly buffer: ReceiptBuffer;
  readonly lock: LockPort;
  readonly ofd: OfdPort;
}

/** Interval for updating the state `buffer`, in addition to this adapter's own changes, ms. */
const LOOK_MS = 1_000;

/**
 * The logic of a point of sale. It timestamps and buffers receipts even while everything else is down, and one adapter
 * at a time sends them to the OFD. The same code runs in the simulator and on a real machine.
 */
export class Adapter {
  readonly #parts: AdapterParts;
  readonly #capacity: number;
  readonly #desk: ReceiptDesk;
  readonly #breaker: CircuitBreaker;
  readonly #worker: SyncWorker;
  readonly #look: Timer;

  constructor(parts: AdapterParts, config: AdapterConfig = {}) {
    const { id, clock, timers, observer, hlc, buffer } = parts;
    this.#parts = parts;
    this.#capacity = config.capacity ?? 10_000;
    this.#desk = new ReceiptDesk({ posId: id, hlc, buffer, observer });
    const { failureThreshold, recoveryTimeoutMs, successThreshold, callTimeoutMs } = config;
    this.#breaker = new CircuitBreaker({
      name: "ofd",
      clock,
      timers,
      observer,
      isIgnored: isNotOfdFault,
      ...given({ failureThreshold, recoveryTimeoutMs, successThreshold, callTimeoutMs }),
    });
    const { lockTtlMs, lockWaitMs, syncIntervalMs: intervalMs, batchMax, retriesMax } = config;
    this.#worker = new SyncWorker({
      ...parts,
      breaker: this.#breaker,
      config: given({ intervalMs, lockTtlMs, lockWaitMs, batchMax, retriesMax }),
    });
    this.#look = timers.create("look at buffer", () => {
      this.#look.arm(LOOK_MS);
      this.#observeBuffer();
    });
  }

  /** State of the breaker in front of the OFD. */
  get breakerStats(): BreakerStats {
    return this.#breaker.getStats();
  }

  start(): void {
    this.#worker.start();
    this.#look.arm(0);
  }
  /** Starts no sync by itself any more. */
  stop(): void {
    this.#worker.stop();
    this.#look.cancel();
  }

  /** Stops it for good, see {@link SyncWorker.end}. */
  async end(): Promise<void> {
    this.stop();
    await this.#worker.end();
  }

  /** Phase 1, see {@link ReceiptDesk.create}. */
  async create(id: string, payload: string): Promise<Receipt> {
    const receipt = await this.#desk.create(id, payload);
    this.#observeBuffer();
    return receipt;
  }

  /** Phase 2 now, see {@link SyncWorker.triggerSync}. */
  async triggerSync(): Promise<SyncReport> {
    const report = await this.#worker.triggerSync();
    this.#observeBuffer();
    return report;
  }

  #observeBuffer(): void {
    void this.#parts.buffer.counts().then(
      (counts) => {
        const { pending, syncing } = counts;
        const waiting = pending + syncing;
        const value = waiting === 0 ? "drained" : waiting < this.#capacity ? "backlog" : "full";
        this.#parts.observer.state("buffer", value, { ...counts });
      },
      // A buffer that cannot be asked now is looked at again.
      () => undefined,
    );
  }
}

/** Removes undefined entries, so that defaults apply. */
export function given<T extends object>(entries: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(entries).filter(([, value]) => value !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>;
  };
}
