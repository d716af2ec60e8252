import type { Message, Plain } from "../../ports/transport.ts";
import { formatPosition, parsePosition } from "./position.ts";
import type { DatabaseSnapshot } from "./replicated-database.ts";
import type { StoredTransaction, Transaction } from "./transaction.ts";

/** A replica asks the primary of `epoch` to be sent what it lacks. Repeated until it is answered. */
export interface Hello extends Message {
  readonly type: "repl.hello";
  readonly epoch: number;
  /** Names this request; every answer to it says so, and answers to earlier ones are ignored. */
  readonly session: number;
  readonly position: string;
  /** Epoch of its last transaction. */
  readonly lastEpoch: number;
  /** `""` when it belongs to none yet. */
  readonly clusterId: string;
}

/** Transactions in order, or none: then it says that the primary is there, and where. */
export interface Transactions extends Message {
  readonly type: "repl.tx";
  readonly epoch: number;
  readonly session: number;
  readonly clusterId: string;
  /** Of the primary. */
  readonly position: string;
  readonly transactions: readonly StoredTransaction[];
}

type StoredMark = readonly [epoch: number, position: string];

/** The whole database, for a replica that transactions cannot bring up to date. */
export interface Snapshot extends Message {
  readonly type: "repl.snapshot";
  readonly epoch: number;
  readonly session: number;
  readonly clusterId: string;
  readonly position: string;
  readonly state: Plain;
  readonly marks: readonly StoredMark[];
  /**
   * The replica's position is certainly not on the primary's chain. False: it may be, further back than the primary can
   * check.
   */
  readonly isDiverged: boolean;
}

/** A piece of a {@link Snapshot} that is too long for one message, as JSON. */
export interface Part extends Message {
  readonly type: "repl.part";
  readonly epoch: number;
  readonly session: number;
  /** Of the snapshot. */
  readonly position: string;
  /** Where the piece begins, and how long the whole text is; UTF-16 units. */
  readonly at: number;
  readonly length: number;
  readonly text: string;
}

/** The replica has the text of a snapshot up to `at`. */
export interface More extends Message {
  readonly type: "repl.more";
  readonly epoch: number;
  readonly session: number;
  readonly at: number;
}

/** Durable and applied part of the stream at the replica; `isGap`: an earlier part is missing. */
export interface Ack extends Message {
  readonly type: "repl.ack";
  readonly epoch: number;
  readonly session: number;
  readonly position: string;
  readonly isGap: boolean;
}

/** The primary will not serve this replica: it belongs to another cluster (`reason` `cluster`). */
export interface Refusal extends Message {
  readonly type: "repl.refuse";
  readonly epoch: number;
  readonly session: number;
  readonly reason: string;
  readonly clusterId: string;
}

export type ReplicationMessage = Hello | Transactions | Snapshot | Part | More | Ack | Refusal;

export function snapshotMessage(
  { position, state, marks }: DatabaseSnapshot,
  head: Pick<Snapshot, "epoch" | "session" | "clusterId" | "isDiverged">,
): Snapshot {
  return {
    type: "repl.snapshot",
    epoch: head.epoch,
    session: head.session,
    clusterId: head.clusterId,
    position: formatPosition(position),
    state,
    marks: marks.map((mark): StoredMark => [mark.epoch, formatPosition(mark.position)]),
    isDiverged: head.isDiverged,
  };
}

export function snapshotOf({ position, state, marks }: Snapshot): DatabaseSnapshot {
  return {
    position: parsePosition(position),
    state,
    marks: marks.map(([epoch, at]) => ({ epoch, position: parsePosition(at) })),
  };
}

/** Size of the changes in one message, in UTF-16 units. Transports drop messages that are too long. */
const UNITS_MAX = 1_048_576;
/** Units for a number, a truth value or the end of a list. */
const OTHER_UNITS = 8;

/** The first of some transactions that fit into one message; at least one. */
export function fitting(transactions: readonly Transaction[]): readonly Transaction[] {
  let units = 0;
  for (let count = 0; count < transactions.length; count++) {
    units += unitsOf((transactions[count] as Transaction).changes);
    if (units > UNITS_MAX && count > 0) return transactions.slice(0, count);
  }
  return transactions;
}

function unitsOf(value: Plain): number {
  if (typeof value === "string") return value.length;
  if (typeof value !== "object" || value === null) return OTHER_UNITS;
  let units = OTHER_UNITS;
  for (const part of Array.isArray(value) ? (value as readonly Plain[]) : Object.values(value)) units += unitsOf(part);
  return units;
}
