import type { Plain } from "../data/plain.ts";
import type { Micros, RecordId } from "./record.ts";
import type { NameId } from "./trace.ts";

/** Id, time and node of a record, as a violation names them. */
export interface RecordPlace {
  readonly id: RecordId;
  readonly time: Micros;
  readonly node: string;
}

/** Columns that every row has. The object is used again for the next record, so a reader copies what it keeps. */
export interface RowHead extends RecordPlace {
  /** Number of `node` among the members. */
  readonly member: number;
  /** Other end of a message; `""` for a point. */
  readonly peer: string;
  /** Number of `peer` among the members; −1 if it is none. */
  readonly peerMember: number;
}

/**
 * Declares the fields that are read of a frequent record. They are read once for all listeners, in a function that
 * sees only objects of few shapes, and no record object is created.
 */
export interface RowLayout<Row> {
  /** Points and messages with these fields, each as `kind:name`. */
  readonly triggers: readonly string[];
  /** True if a message that a node sends to several peers at one moment is only one row. */
  readonly joinsCopies?: boolean;
  readonly rowOf: (fields: { readonly [key: string]: Plain }) => Row;
}

/** Receives rows of one layout. */
export interface RowReader {
  readonly layout: RowLayout<unknown>;
  readonly read: (head: RowHead, row: unknown) => void;
}

/** Numbers the nodes whose records are rows. */
export interface Members {
  /** @returns −1 for any other node. */
  number(node: string): number;
}

/** The interned strings of a run, with the member number of each. A name is looked up once a run. */
export class RunNames {
  readonly texts: readonly string[];
  members: Members | undefined;
  readonly #numbers: number[] = [];

  /** @param texts  May grow. */
  constructor(texts: readonly string[]) {
    this.texts = texts;
  }

  /** @returns −1 for a text that names no member. */
  memberOf(name: NameId): number {
    return name < this.#numbers.length ? (this.#numbers[name] as number) : this.#learn(name);
  }

  #learn(name: NameId): number {
    for (const text of this.texts.slice(this.#numbers.length, name + 1))
      this.#numbers.push(this.members?.number(text) ?? -1);
    return this.#numbers[name] as number;
  }
}

/** Creates a listener's fast path for one kind of record: `read` receives the fields as a row, without a record object. */
export function rowReader<Row>(layout: RowLayout<Row>, read: (head: RowHead, row: Row) => void): RowReader {
  return { layout, read: read as RowReader["read"] };
}
