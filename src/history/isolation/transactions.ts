import {
  identityOf,
  inCallOrder,
  invalidValue,
  InvalidOperationError,
  isList,
  type ClientHistory,
  type ClientOperation,
  type Datum,
  type Identity,
} from "../client-operation.ts";
import { show } from "../phrases.ts";

/** A read or write within a transaction: `["r", key, result]`, `["append", key, element]` or `["w", key, value]`. */
export type Step = readonly [f: "r" | "append" | "w", key: Datum, value: Datum];

/** A step, and where it stands. */
export interface StepAt {
  /** Index of the transaction. */
  readonly txn: number;
  /** Index within the transaction. */
  readonly step: number;
  readonly isWrite: boolean;
  readonly value: Datum;
}

/** A write, with its neighbours among the writes of its transaction to the same key. */
export interface Write extends StepAt {
  readonly previous: Write | undefined;
  next: Write | undefined;
}

/** A read of an acknowledged transaction. */
export interface Read extends StepAt {
  /** The last write of the same transaction to the key before this read. */
  readonly ownWrite: Write | undefined;
  /** The last read of the key by the same transaction before this one. */
  readonly previous: Read | undefined;
}

/** All steps on one key. */
export interface KeySteps {
  readonly reads: readonly Read[];
  /** By the value that they wrote. */
  readonly writes: ReadonlyMap<Identity, Write>;
  /** The last write of each transaction, whatever its outcome. */
  readonly lastWrites: ReadonlyMap<number, Write>;
}

const EXPECTED = 'a list of steps, such as [["append", "x", 1], ["r", "y", [2]]] or [["w", "x", 1], ["r", "y", 2]]';

/** The transactions of a history in the order of their calls, with an index of their steps by key. */
export class Transactions {
  readonly operations: readonly ClientOperation[];
  /** True if the keys hold lists, and false if they are registers. */
  readonly hasLists: boolean;
  /** For each key, pairs of a transaction and a step. Only one key at a time is turned into objects, to save memory. */
  readonly #places = new Map<Identity, number[]>();
  readonly #isCommitted: Uint8Array;

  /** @throws {InvalidOperationError} for a value that is no list of steps, or a mix of `append` and `w`. */
  constructor(history: ClientHistory) {
    this.operations = inCallOrder(history);
    this.#isCommitted = Uint8Array.from(this.operations, ({ outcome }) => (outcome === "ok" ? 1 : 0));
    let writeFunction: Step[0] | undefined;
    for (const [txn, operation] of this.operations.entries()) {
      if (!isList(operation.value) || !operation.value.every(isStep)) throw invalidValue(operation, EXPECTED);
      for (const [step, [f, key]] of operation.value.entries()) {
        if (f !== "r") writeFunction ??= f;
        if (f !== "r" && f !== writeFunction) throw invalidValue(operation, `only "${String(writeFunction)}" and "r"`);
        const places = this.#places.get(identityOf(key));
        if (places === undefined) this.#places.set(identityOf(key), [txn, step]);
        else places.push(txn, step);
      }
    }
    const readsList = ({ value }: ClientOperation): boolean => (value as readonly Step[]).some((one) => isList(one[2]));
    this.hasLists = writeFunction === undefined ? this.operations.some(readsList) : writeFunction === "append";
  }

  operation(txn: number): ClientOperation {
    return this.operations[txn] as ClientOperation;
  }

  step(txn: number, step: number): Step {
    return (this.operation(txn).value as readonly Step[])[step] as Step;
  }

  isCommitted(txn: number): boolean {
    return this.#isCommitted[txn] === 1;
  }

  /**
   * Counts a transaction with an unknown outcome as committed if one of its writes was read. The others count as aborted,
   * which can only make the history easier to explain.
   */
  commitObserved(): void {
    const isUnknown = (txn: number): boolean => this.operation(txn).outcome === "info";
    for (const places of this.#places.values()) {
      if (!places.some((txn, index) => index % 2 === 0 && isUnknown(txn))) continue;
      const { reads, writes } = this.#collect(places);
      for (const { value } of reads)
        for (const seen of this.hasLists && isList(value) ? value : [value]) {
          const write = writes.get(identityOf(seen));
          if (write !== undefined && isUnknown(write.txn)) this.#isCommitted[write.txn] = 1;
        }
    }
  }

  /** @throws {InvalidOperationError} if a value was written to a key twice, because its reads would be ambiguous. */
  *byKey(): Iterable<KeySteps> {
    for (const places of this.#places.values()) yield this.#collect(places);
  }

  #collect(places: readonly number[]): KeySteps {
    const reads: Read[] = [];
    const writes = new Map<Identity, Write>();
    const lastWrites = new Map<number, Write>();
    for (let index = 0; index < places.length; index += 2) {
      const txn = places[index] as number;
      const step = places[index + 1] as number;
      const [f, key, value] = this.step(txn, step);
      const ownWrite = lastWrites.get(txn);
      const { outcome } = this.operation(txn);
      if (f === "r") {
        const last = reads.at(-1);
        const previous = last?.txn === txn ? last : undefined;
        if (outcome === "ok") reads.push({ txn, step, isWrite: false, value, ownWrite, previous });
        continue;
      }
      const write: Write = { txn, step, isWrite: true, value, previous: ownWrite, next: undefined };
      if (ownWrite !== undefined) ownWrite.next = write;
      lastWrites.set(txn, write);
      // A client may repeat the writes of a transaction that failed.
      const rival = writes.get(identityOf(value));
      if (rival === undefined || this.operation(rival.txn).outcome === "fail") writes.set(identityOf(value), write);
      else if (outcome !== "fail")
        throw new InvalidOperationError(
          this.operation(txn),
          `${show(value)} is written to key ${show(key)} twice; expected values that are unique for each key`,
        );
    }
    return { reads, writes, lastWrites };
  }
}

function isStep(step: Datum): step is Step {
  return isList(step) && step.length === 3 && (step[0] === "r" || step[0] === "append" || step[0] === "w");
}
