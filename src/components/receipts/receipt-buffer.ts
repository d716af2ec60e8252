import { FaultlineError } from "../../ports/errors.ts";
import type { NewReceipt, Receipt, ReceiptCounts } from "./receipt.ts";

/** The buffer holds as many unsent receipts as it may. Nothing was stored. */
export class BufferFullError extends FaultlineError {
  static override readonly className: string = "BufferFullError";
  constructor(capacity: number) {
    super(
      "BUFFER_FULL",
      `${String(capacity)} receipts wait to be sent, which is all the buffer holds. Restore the way to the OFD.`,
      { capacity },
    );
  }
}

/** Thrown if the buffer has a receipt with this id and different content. Nothing was stored. */
export class ReceiptConflictError extends FaultlineError {
  static override readonly className: string = "ReceiptConflictError";
  constructor(id: string) {
    super(
      "RECEIPT_CONFLICT",
      `Receipt "${id}" exists with another content; a receipt never changes. Give the new one its own id.`,
      { id },
    );
  }
}

/**
 * Thrown if the buffer already has a later receipt of the same point of sale, so that this one would be sent out of
 * order. Nothing was stored. Give it a new timestamp.
 *
 * @remarks Happens when an insertion whose outcome was unknown takes effect after the next one.
 */
export class LateReceiptError extends FaultlineError {
  static override readonly className: string = "LateReceiptError";
  /** Stamp of the last receipt of the till that the buffer has, as text. */
  readonly last: string;
  constructor(id: string, hlc: string, last: string) {
    super(
      "RECEIPT_LATE",
      `Receipt "${id}" is stamped ${hlc}, before ${last}, which its till stored already. Stamp it anew.`,
      { id, hlc, last },
    );
    this.last = last;
  }
}

/**
 * Thrown if a sender claims receipts with a fencing token below the largest that the buffer has seen, because it has
 * lost its lock. Nothing was changed.
 */
export class StaleClaimError extends FaultlineError {
  static override readonly className: string = "StaleClaimError";
  constructor(claim: bigint, largest: bigint) {
    super(
      "STALE_CLAIM",
      `Claim ${String(claim)} is below ${String(largest)}, under which receipts were claimed since. The lock is lost.`,
      { claim: claim.toString(), largest: largest.toString() },
    );
  }
}

/** Thrown if the store of receipts could not be reached, or did not answer in time. */
export class BufferUnavailableError extends FaultlineError {
  static override readonly className: string = "BufferUnavailableError";
  /** True: nothing was changed. False: it may have been, or may be still. */
  readonly definite: boolean;
  constructor(reason: string, definite: boolean, options?: ErrorOptions) {
    super("BUFFER_UNAVAILABLE", `The receipt buffer did not answer: ${reason}.`, { reason, definite }, options);
    this.definite = definite;
  }
}

/** Result of sending one claimed receipt. */
export type Settlement =
  /** The OFD has it. */
  | { readonly status: "synced"; readonly serverHlc: string }
  /** To be sent again; `isFailure` counts as a retry, else nothing was tried or the attempt says nothing (breaker open, lock lost). */
  | { readonly status: "pending"; readonly isFailure: boolean }
  /** Given up for people to look at: the dead letter queue. The attempt that led to it counts as a retry. */
  | { readonly status: "failed" };

export interface ClaimRequest {
  /** Fencing token of the sync lock: larger claims supersede smaller ones. */
  readonly claim: bigint;
  /** 1…50. */
  readonly limit: number;
}

/**
 * Stores receipts until the OFD has them. The effect of a call is durable when it resolves, and each call is one
 * transaction.
 *
 * A claim belongs to a fencing token, not to a time span. The current lock holder has the largest number and takes
 * over the `syncing` receipts of earlier ones. So no clock decides who may send, and no receipt waits longer than the
 * next grant of the lock.
 *
 * @remarks Every change of a status is observed as the point `receipt.status` (dist/reference/records.md).
 * @throws {BufferUnavailableError} any call.
 */
export interface ReceiptBuffer {
  /**
   * Phase 1: stores a receipt as `pending`. The same id, till and payload again (whatever the stamp) is stored once, with its first stamp.
   *
   * @returns the receipt as it is stored now, and whether it was new.
   * @throws {BufferFullError} {@link ReceiptConflictError} {@link LateReceiptError} for a new one whose stamp is not above every stored one
   * of its till.
   */
  insert(receipt: NewReceipt): Promise<{ readonly receipt: Receipt; readonly isNew: boolean }>;
  /**
   * Phase 2: takes the first receipts, in stamp order, that are `pending`, or `syncing` under a claim not larger than this one; they are
   * `syncing` under this claim from now on.
   *
   * @throws {StaleClaimError}
   */
  claim(request: ClaimRequest): Promise<readonly Receipt[]>;
  /** Ends a claimed receipt's sending. @returns false, and changes nothing, when it is not `syncing` under this claim any more. */
  settle(id: string, claim: bigint, how: Settlement): Promise<boolean>;
  counts(): Promise<ReceiptCounts>;
  /** Every receipt, in stamp order. */
  list(): Promise<readonly Receipt[]>;
}

export interface ReceiptBufferSettings {
  /** Receipts that may wait (`pending` and `syncing` together), integer ≥ 1. Default 10,000. */
  readonly capacity?: number;
}
