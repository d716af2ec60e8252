// A violation in the user's requests and lines of code. Plain data: the console, reporters and the page show the same one.
import type { PatternName } from "../trace/calls/call.ts";
import type { SourceLine } from "../trace/origins.ts";
import type { Micros, RecordId } from "../trace/record.ts";

/** One of the few requests that matter. */
export interface Column {
  /** `A`, `B` or `C`. */
  readonly letter: string;
  readonly name: string;
  readonly node: string;
  readonly body: string;
  /** Such as `retry of A`; may be empty. */
  readonly note: string;
  /** Index in the tasks of the run's origins. */
  readonly task: number;
}

export interface Row {
  /**
   * `unsent`: a call that a fault prevented. `resumed`: the end of a wait for a lock. `end`: the answer of the request.
   * `note`: a wait or an error in the code.
   */
  readonly type: "call" | "unsent" | "resumed" | "printed" | "file" | "fault" | "end" | "note";
  readonly time: Micros;
  readonly record: RecordId;
  /** Index of its column; −1 for a fault that hit none. */
  readonly column: number;
  readonly text: string;
  /** The answer or the remark after the text; may be empty. */
  readonly answer: string;
  /** The innermost line of the code, and the line of the handler that led there. */
  readonly place?: SourceLine;
  readonly caller?: SourceLine;
  /** Set for a step that the explanation needs, from 1. The others are routine. */
  readonly number?: number;
  /** Set for the step that broke the rule. */
  readonly isBad?: true;
  /** Set for a fault that precedes the call at its place. */
  readonly isBeforeCall?: true;
  /** Such as `waits 73 ms for A's row lock`. */
  readonly wait?: string;
  /** Its use of the contested value. */
  readonly access?: "read" | "write";
  /** The contested value from this row on. */
  readonly value?: string;
  /** The letter of the request that locks the value from this row on; empty when the lock ends. */
  readonly lockedBy?: string;
}

export interface Excerpt {
  readonly file: string;
  /** Numbers may skip lines. */
  readonly lines: readonly { readonly number: number; readonly text: string }[];
}

/** A run that passes, and what happened differently in it. */
export interface Contrast {
  /** `same seed, no fault`, or `seed 4`. */
  readonly run: string;
  readonly differences: readonly { readonly what: string; readonly here: string; readonly there: string }[];
}

export interface Explanation {
  /** A pattern explains a violation that a rule found; it is no verdict. */
  readonly pattern?: PatternName;
  readonly title: string;
  /** The mechanism in a few sentences. `{A}` stands for a request's letter. */
  readonly lede: readonly string[];
  /** Heading of the contested value, and the row or key that has it. */
  readonly contested?: { readonly name: string; readonly of: string };
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
  /** Routine steps that the rows leave out. */
  readonly omitted: number;
  /** Name of the rule, and its message unless the title has it. */
  readonly rule: { readonly name: string; readonly message: string; readonly time: Micros };
  readonly excerpts: readonly Excerpt[];
  /** Only in results that 0.14 and earlier have stored. */
  readonly contrast?: Contrast;
  /** Up to version 0.14, for each fault that was left out of a further run, by its id: whether the failure then disappeared. */
  readonly trials?: Readonly<Record<string, "needed" | "unneeded">> | undefined;
  /** The usual remedy for the pattern. */
  readonly remedy?: string;
}
