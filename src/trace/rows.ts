import type { Plain } from "./plain.ts";
import type { Micros, RecordId } from "./record.ts";

/** Place and time of a record, which a violation names. */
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

/** Pairs a layout with a function that takes its rows. */
export function rowReader<Row>(layout: RowLayout<Row>, read: (head: RowHead, row: Row) => void): RowReader {
  return { layout, read: read as RowReader["read"] };
}
