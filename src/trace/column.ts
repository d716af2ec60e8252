import { RECORD_KINDS, type RecordKind } from "./record.ts";

/** The integer columns of a stored record, in their order in `trace.bin`. An unused column is 0. */
export const Column = {
  timeLow: 0,
  timeHigh: 1,
  /** The kind in the low byte, and above it 1 for the origin `world`. */
  head: 2,
  node: 3,
  cause: 4,
  /** Other end of a message, value of a state, key of an operation, or phase of a fault. */
  subject: 5,
  /** Message type, state key, point, operation, outcome, fault or timer. It selects the record's listeners. */
  name: 6,
  /** The `sent` record of a message, or the `invoke` record of a completion. */
  link: 7,
  /** Reason of a drop. */
  reason: 8,
  /** Fault that dropped or duplicated a message. */
  fault: 9,
  /** Index of the body; −1 for none. */
  body: 10,
} as const;

/** Number of columns. */
export const RECORD_WIDTH = 11;

/** Stored number of each record kind. */
export const Kind = Object.fromEntries(RECORD_KINDS.map((kind, index) => [kind, index])) as Readonly<
  Record<RecordKind, number>
>;

/** Bit of {@link Column.head} for the origin `world`. */
export const WORLD_BIT = 1 << 8;

/** Mask of the kind in {@link Column.head}. */
export const KIND_MASK = WORLD_BIT - 1;
