// The requests and printed lines of a page, as columns. The page's script reads this file, too.
import type { Column } from "../packed/columns.ts";

export const SPAN_TYPES = ["call", "task", "printed", "file"] as const;

/** The groups that the list can show alone. Bit `1 << index` of a request's `groups` stands for each. */
export const GROUPS = ["in the failure", "failed", "during a fault", "waited for a lock"] as const;

/** All spans, each tree depth first. A text is an index in the texts, where 0 is the empty one. Times are µs. */
export interface SpanColumns<Values = Column> {
  readonly depth: Values;
  /** Index in {@link SPAN_TYPES}. */
  readonly type: Values;
  readonly start: Values;
  readonly took: Values;
  /** The wait for a connection, at its start. */
  readonly queued: Values;
  /** The wait for a lock: its start after that of the span, and its length. */
  readonly lockedAfter: Values;
  readonly locked: Values;
  readonly failed: Values;
  readonly record: Values;
  /** Texts. `mark` is the letter of a request or the number of a step on the first screen; `!` follows that of the bad step. */
  readonly node: Values;
  readonly text: Values;
  readonly answer: Values;
  readonly place: Values;
  readonly mark: Values;
}

export interface LineColumns<Values = Column> {
  readonly time: Values;
  /** Index of the request that printed it; −1 if unknown. */
  readonly request: Values;
  readonly isError: Values;
  readonly record: Values;
  /** Texts. */
  readonly node: Values;
  readonly text: Values;
}

export interface RequestColumns<Values = Column> {
  /** Index of its first span. Its last one precedes the first of the next request. */
  readonly first: Values;
  readonly groups: Values;
  /** Text: the letters of the first screen's requests in its tree. */
  readonly letters: Values;
}

export interface RequestTable {
  readonly requests: RequestColumns;
  readonly spans: SpanColumns;
  readonly lines: LineColumns;
  /** The texts, one a line. */
  readonly texts: string;
  /** The request that is selected at first. */
  readonly selected: number;
  /** Set if the requests and lines from this time on are left out. */
  readonly cutAt?: number | undefined;
}

/** Headers, bodies and rows, which the page unpacks on demand. */
export interface SpanDetails {
  /** For each span an index in `texts`; −1 if the page had no room for it. */
  readonly index: Column;
  readonly texts: readonly string[];
}

/** `850 µs`, `3.2 ms`, `141 ms`, `2.50 s`. */
export function formatTook(micros: number): string {
  if (micros < 1_000) return `${micros} µs`;
  if (micros < 999_500) return `${(micros / 1_000).toFixed(micros < 9_950 ? 1 : 0)} ms`;
  return `${(micros / 1_000_000).toFixed(2)} s`;
}
