// What the inspector shows of an event: its body, the timer behind it and its line of code. The page unpacks this block on demand, and
// its script reads this file, too.
import type { Column } from "../packed/columns.ts";

/** The packed bodies of a run take at most this many bytes of its page. */
export const BODIES_BYTES_MAX = 1_000_000;

export interface Bodies {
  /** Rising. */
  readonly record: Column;
  /** The JSON of each, one a line. */
  readonly lines: string;
  /** Number of bodies beyond the limit. */
  readonly omitted: number;
}

/** The events that a timer started, by rising record. */
export interface TimerCauses {
  readonly record: Column;
  /** Index in `names`. */
  readonly name: Column;
  readonly names: readonly string[];
}

/** A line of the user's code, with the lines around it. */
export interface SourceExcerpt {
  readonly file: string;
  readonly line: number;
  /** Number of the first of `lines`. */
  readonly first: number;
  readonly lines: readonly string[];
}

export interface Sources {
  /** Rising. */
  readonly record: Column;
  /** Index in `excerpts`. */
  readonly excerpt: Column;
  /** Also those of the changes of variables, and of the account's sentences. */
  readonly excerpts: readonly SourceExcerpt[];
}

export interface EventDetails {
  readonly bodies: Bodies;
  readonly timers: TimerCauses;
  readonly sources: Sources;
}
