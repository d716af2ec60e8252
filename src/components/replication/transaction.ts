import { FaultlineError } from "../../ports/errors.ts";
import type { NodeId } from "../../ports/node-id.ts";
import type { Plain } from "../../ports/transport.ts";
import { formatPosition, hex16, nextPosition, parsePosition, readHex16, type Position } from "./position.ts";

/** One transaction of a replicated database (LiteFS calls its file LTX). */
export interface Transaction {
  /** Where a database stands that has it. */
  readonly position: Position;
  /** Checksum of the position it was made at, whose number is one less. */
  readonly preChecksum: bigint;
  /** Epoch of the primary that made it; never less than that of the transaction before. */
  readonly epoch: number;
  /** Changes in the format of the state machine. */
  readonly changes: Plain;
}

/** Where an epoch ends on a chain: its last transaction's position. */
export interface EpochMark {
  readonly epoch: number;
  readonly position: Position;
}

/** A transaction on the wire and on the disk. */
export interface StoredTransaction {
  readonly position: string;
  /** 16 hex digits. */
  readonly pre: string;
  readonly epoch: number;
  readonly changes: Plain;
  readonly [key: string]: Plain;
}

export function makeTransaction(pre: Position, epoch: number, changes: Plain): Transaction {
  return { position: nextPosition(pre, epoch, changes), preChecksum: pre.checksum, epoch, changes };
}

/** The position that a transaction was made at. */
export function positionBefore({ position, preChecksum }: Transaction): Position {
  return { txid: position.txid - 1n, checksum: preChecksum };
}

export function encodeTransaction({ position, preChecksum, epoch, changes }: Transaction): StoredTransaction {
  return { position: formatPosition(position), pre: hex16(preChecksum), epoch, changes };
}

/** Reads a transaction, and makes its checksum again. @throws {FaultlineError} `REPLICATION_DAMAGED` when it comes out different. */
export function decodeTransaction(stored: Plain): Transaction {
  const { position, pre, epoch, changes } = stored as StoredTransaction;
  const after = parsePosition(position);
  const checksum = typeof pre === "string" && pre.length === 16 ? readHex16(pre) : undefined;
  const made =
    checksum === undefined ? undefined : makeTransaction({ txid: after.txid - 1n, checksum }, epoch, changes);
  if (made?.position.checksum !== after.checksum)
    throw new FaultlineError("REPLICATION_DAMAGED", `the transaction of position ${position} is not what was made.`, {
      position,
    });
  return made;
}

/**
 * Content of a replicated database, changed only by transactions.
 *
 * Every copy receives the same transactions in the same order and must reach the same state. So a step may depend
 * only on the changes and the state.
 */
export interface StateMachine {
  /** Of the last transaction that it has applied; its state and this never differ. */
  readonly position: Position;
  /** True if state and position survive a restart by themselves. */
  readonly isDurable: boolean;
  /** Why these changes can never be a transaction; `undefined` when they can. Asked at the primary alone. */
  refusal(changes: Plain): string | undefined;
  /**
   * Takes the step. Changes that fail in the same way on every copy have no effect, and a result that says so.
   *
   * @throws when this very machine cannot go on: no disk, no memory.
   */
  apply(transaction: Transaction): Plain;
  /** The whole state, for {@link restore} of another copy. */
  snapshot(): Plain;
  restore(snapshot: Plain, position: Position): void;
  /** Position of the content that it had before the first transaction. Default: transaction 0, with no content. */
  readonly base?: Position;
  /** Present if whole copies travel as files, outside of the messages of Raft and of the replication. */
  readonly images?: MachineImages | undefined;
}

/** State of a snapshot that {@link MachineImages.fetch} has stored as a file. */
export const IMAGE = "image";

export function isImage(state: Plain): boolean {
  return state === IMAGE;
}

/** Transfer of a durable state machine's file. Its `snapshot` may then be `null`, for "fetch an image". */
export interface MachineImages {
  /** True while another node is catching up from an image, and needs the log after it. */
  readonly isLogHeld: boolean;
  /** Fetches the image of a peer, as a state for `restore`. @returns `undefined` if that failed. */
  fetch(from: NodeId): Promise<{ position: Position; state: Plain; marks: readonly EpochMark[] } | undefined>;
  /** The log cannot continue the state, which must reach `txid` by an image. The owner stops and replaces its user. */
  onBehind(txid: bigint): void;
}
