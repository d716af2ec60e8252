import type { Clock } from "../../ports/clock.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { NodeId } from "../../ports/node-id.ts";
import type { HeldLock } from "../lock/lock-port.ts";
import type { Lease } from "./leaser.ts";
import { formatPosition, isSamePosition, parsePosition, type Position } from "./position.ts";

/** Record about the last holder in a lease's store, updated by the holder at each renewal. */
export interface LeaseRecord {
  readonly node: NodeId;
  readonly epoch: number;
  /** Where the holder's chain begins, or as much of it as another node has too. */
  readonly position: Position;
}

/** Extent of a node's own data. */
export interface DataStanding {
  /** Largest epoch that it knows. */
  readonly maxEpoch: number;
  /** Epoch of its last transaction; 0 for none. */
  readonly epoch: number;
  /** Durable and applied. */
  readonly position: Position;
}

/**
 * True if a node may have the newest data, according to the record of the last holder.
 *
 * It must have the data that the holder shared in its epoch. Without any data of that epoch, it must be exactly where
 * the holder began. So a former primary that was asleep does not win by a long history of an older epoch. The holder
 * itself may return until a newer one has taken over.
 *
 * @see patroni/patroni#2787.
 */
export function mayBeNewest(own: DataStanding, record: LeaseRecord | undefined): boolean {
  if (record === undefined || own.epoch > record.epoch) return true;
  if (own.epoch === record.epoch) return own.position.txid >= record.position.txid;
  return isSamePosition(own.position, record.position);
}

export function formatLeaseRecord({ node, epoch, position }: LeaseRecord): string {
  return `${String(epoch)} ${formatPosition(position)} ${node}`;
}

/** Reads what {@link formatLeaseRecord} wrote. @throws {FaultlineError} `LEASE_RECORD` */
export function parseLeaseRecord(text: string): LeaseRecord {
  const match = /^([1-9][0-9]{0,15}) (\S{33}) (\S+)$/.exec(text);
  if (match === null)
    throw new FaultlineError("LEASE_RECORD", `a lease's record is "EPOCH POSITION NODE"; got "${text.slice(0, 80)}".`);
  const [, epoch, position, node] = match as unknown as [string, string, string, string];
  return { node: node, epoch: Number(epoch), position: parsePosition(position) };
}

export interface LockLeaseOptions {
  readonly held: HeldLock;
  readonly id: string;
  readonly epoch: number;
  readonly clock: Clock;
  /** By how much the lock outlives the lease. */
  readonly lockDelayMs: number;
  /** Extends the lock; rejects without an answer in time. */
  extend(): Promise<unknown>;
  /** Writes the extent of this node's data to the store. */
  publish(): Promise<boolean>;
}

/** A primary's {@link Lease} that lasts for as long as it holds an external lock. */
export class LockLease implements Lease {
  readonly id: string;
  readonly epoch: number;
  readonly #options: LockLeaseOptions;

  constructor(options: LockLeaseOptions) {
    this.#options = options;
    this.id = options.id;
    this.epoch = options.epoch;
  }

  get isValid(): boolean {
    return this.leftMs > 0;
  }
  /** Remaining time without a renewal, ms. */
  get leftMs(): number {
    const { held, lockDelayMs } = this.#options;
    return Math.max(0, held.leftMs() - lockDelayMs);
  }

  /**
   * @returns true if it was renewed; its time counts from the start of this request. False also without an answer,
   * and it may still be valid.
   */
  async renew(): Promise<boolean> {
    const before = this.#untilMs;
    if (!this.isValid) return false;
    try {
      await this.#options.extend();
    } catch {
      return false;
    }
    if (this.leftMs === 0 || this.#untilMs <= before) return false;
    // A record that is late is only an older one.
    void this.#options.publish();
    return true;
  }

  close(): void {
    void this.#options.held.release();
  }

  /**
   * Releases it for a certain node, which must know this name: `Leaser.acquireExisting`. This node can take it back
   * in the same way, which invalidates the name.
   *
   * @returns `undefined` if it is not valid.
   */
  offer(): string | undefined {
    const token = this.isValid ? this.#options.held.offer() : undefined;
    return token === undefined ? undefined : `${this.id}:${token}`;
  }

  get #untilMs(): number {
    return this.#options.clock.monotonic() + this.#options.held.leftMs();
  }
}
