import { FailStopError } from "../../ports/errors.ts";
import type { Plain } from "../../ports/transport.ts";
import type { LogEntry } from "../raft/raft-log.ts";
import type { Applied, StateMachinePort } from "../raft/state-machine-port.ts";
import { EpochMarks, marksOfBase, type EpochMark } from "./chain.ts";
import { formatPosition, isSamePosition, parsePosition, START, type Position } from "./position.ts";
import { makeTransaction, type StateMachine, type Transaction } from "./transaction.ts";

/** The command that makes a transaction, in a Raft group's log. */
export interface TransactionCommand {
  readonly operation: "transaction";
  readonly changes: Plain;
  readonly [key: string]: Plain;
}

/** Result of a {@link TransactionCommand} in the log. */
export interface TransactionResult {
  /** As text. */
  readonly position: string;
  /** Result of the state machine. */
  readonly result: Plain;
  readonly [key: string]: Plain;
}

/** Description of a database at an entry of the log, so that the log can begin after it. */
interface DatabaseSnapshot {
  readonly position: string;
  /** Last position of each epoch. */
  readonly epochs: readonly (readonly [epoch: number, position: string])[];
  /** The data. Absent if the state machine stores them itself, and the snapshot is for its own log. */
  readonly data?: Plain;
}

/**
 * A database whose transactions are the entries of a Raft log, so that a majority of the nodes has each committed one.
 *
 * Positions are made from the log alone, so every copy has the same. A state machine that keeps its own state is given only what it
 * has not: a restart replays the log, and what was applied before is compared with the state's position instead. The log can begin
 * at a snapshot, which has the data only for another member, or if this one's are in memory.
 */
export class QuorumDatabase implements StateMachinePort {
  readonly #machine: StateMachine;
  readonly #onApplied: (transaction: Transaction) => void;
  #position: Position;
  #marks: EpochMarks;

  constructor(options: { readonly machine: StateMachine; onApplied?(transaction: Transaction): void }) {
    this.#machine = options.machine;
    this.#position = options.machine.base ?? START;
    this.#marks = new EpochMarks(marksOfBase(this.#position));
    this.#onApplied = (transaction) => options.onApplied?.(transaction);
  }

  /** Of what the state shows. After a restart that may be more than has been replayed. */
  get appliedPosition(): Position {
    return this.#machine.position;
  }
  /** Epoch of the last transaction; 0 for none. */
  get epoch(): number {
    return this.marks.at(-1)?.epoch ?? 0;
  }
  get marks(): readonly EpochMark[] {
    return this.#marks.list();
  }

  /** True if the replayed history contains a position; `undefined` inside an epoch. */
  hasOnChain(position: Position): boolean | undefined {
    if (position.txid === 0n || isSamePosition(position, this.#position)) return true;
    if (position.txid >= this.#position.txid) return false;
    const mark = this.marks.find((one) => one.position.txid === position.txid);
    return mark === undefined ? undefined : isSamePosition(mark.position, position);
  }

  /** Why these changes can never be a transaction; `undefined` when they can. */
  refusal(changes: Plain): string | undefined {
    return this.#machine.refusal(changes);
  }

  /**
   * Takes a committed entry of the group's log: a {@link TransactionCommand}. Its result is a {@link TransactionResult}.
   *
   * @throws {FailStopError} when the state turns out to be of another history.
   */
  apply(entry: LogEntry): Applied {
    const { changes } = entry.command as TransactionCommand;
    const transaction = makeTransaction(this.#position, entry.term, changes);
    const { position } = transaction;
    this.#position = position;
    this.#marks.add(entry.term, position);
    if (this.#has(position)) return { result: null, hasEffect: false };
    const result: TransactionResult = { position: formatPosition(position), result: this.#machine.apply(transaction) };
    this.#onApplied(transaction);
    return { result, hasEffect: true };
  }

  snapshot(): Plain {
    return this.#machine.isDurable ? this.#describe() : this.fullSnapshot();
  }
  /** @returns `null` if the receiver fetches an image of the data. */
  fullSnapshot(): Plain {
    const data = this.#machine.snapshot();
    return data === null && this.#machine.images !== undefined ? null : { ...this.#describe(), data };
  }

  /** @throws {FailStopError} when the data are older than the log beside them, or of another history. */
  restore(snapshot: Plain): void {
    const { position: text, epochs, data } = snapshot as unknown as DatabaseSnapshot;
    const position = parsePosition(text);
    this.#position = position;
    this.#marks = new EpochMarks(epochs.map(([epoch, last]) => ({ epoch, position: parsePosition(last) })));
    if (this.#has(position)) return;
    if (data === undefined && this.#machine.images !== undefined) {
      this.#machine.images.onBehind(position.txid);
      return;
    }
    if (data === undefined)
      throw new FailStopError(
        "The database is older than the beginning of the log beside it. Delete both, and this node gets the data from the others.",
        { state: formatPosition(this.#machine.position), log: text },
      );
    this.#machine.restore(data, position);
  }

  #describe(): { readonly position: string; readonly epochs: DatabaseSnapshot["epochs"] } {
    const epochs = this.marks.map(({ epoch, position }) => [epoch, formatPosition(position)] as const);
    return { position: formatPosition(this.#position), epochs };
  }

  /** True if the state includes a position of the log. @throws {FailStopError} when it is of another history. */
  #has(position: Position): boolean {
    const shown = this.#machine.position;
    if (position.txid === shown.txid && !isSamePosition(position, shown))
      throw new FailStopError("The state is of another history than the log beside it.", {
        state: formatPosition(shown),
        log: formatPosition(position),
      });
    return position.txid <= shown.txid;
  }
}
