// The steps of the project's own code in a repeated run: calls, conditions, reads and writes. They exist only while a failure is explained.
import type { SourceLine } from "./origins.ts";
import type { Micros, RecordId } from "./record.ts";

/** What a value holds, as bits. `unknown`: it was too large to search. */
export const Holds = { lost: 1, shown: 2, key: 4, unknown: 8 } as const;

/** What a failure is about, and so which steps are worth keeping. */
export interface Inquiry {
  readonly key: string | undefined;
  /** The value that an answer lacks, and the one that it has in its place or once too often. */
  readonly lost: string | undefined;
  readonly shown: string | undefined;
  /** The field in which the client has sent its value. */
  readonly field: string;
  /** The events that may hold one of these begin here. */
  readonly since: RecordId;
  /** All steps between these records are kept. */
  readonly windows: readonly (readonly [from: RecordId, to: RecordId])[];
  /** The start of the first fault. What the code did before it is usual. */
  readonly faultAt: Micros;
  readonly until: Micros;
}

export interface StepPlace extends SourceLine {
  readonly lastLine: number;
  /** Name of the function around it; empty at the top level. */
  readonly owner: string;
  readonly code: string;
  readonly text: string;
  /** What it changes or calls, as the code has it: `this.#items`. */
  readonly name: string;
}

/** One process. */
export interface Life {
  readonly node: string;
  readonly startedAt: Micros;
}

export interface StepCall {
  /** The call in which its function was created. */
  readonly outer: StepCall | undefined;
  /** `undefined` for the top level of a file. */
  entry: Step | undefined;
  /** Its last condition so far. */
  test: Step | undefined;
}

/** How often a variable was written before the first fault. */
export interface Rhythm {
  count: number;
  longestGap: Micros;
  last: Step;
}

/** The rest before the fault is a gap too, so that a burst at the start is no rhythm. */
export function addBeat(rhythm: Rhythm, event: Step, faultAt: Micros): void {
  const gap = Math.min(event.time, faultAt) - rhythm.last.time;
  if (gap > 0 && event.time < faultAt) rhythm.count++;
  rhythm.longestGap = Math.max(rhythm.longestGap, gap);
  rhythm.last = event;
}

export interface Step {
  readonly kind: "enter" | "pass" | "return" | "catch" | "test" | "read" | "write";
  readonly place: StepPlace;
  readonly life: Life;
  readonly call: StepCall;
  readonly index: number;
  readonly time: Micros;
  /** The last record before it, and the one that began its event. */
  readonly record: RecordId;
  readonly cause: RecordId;
  /** Bits of {@link Holds}. */
  readonly holds: number;
  /** `undefined` for an object. Of an error: its code or its name. Only {@link StepLog.show} makes it fit to print. */
  readonly value: string | number | boolean | null | undefined;
  /** Of the beginning of a call: the last argument that its caller has passed. */
  caller?: Step | undefined;
  /** Of an argument: set if it went to a function of the project. */
  isOwn?: boolean;
  /** Of a condition: the index of its first inner step. */
  from?: number;
  /** Of a write: what the replaced value held, the condition before it in its call, and the variable if one leads there. */
  held?: number;
  guard?: Step | undefined;
  path?: object | undefined;
  /** Of a read: the write that it saw, and the rhythm of such writes. */
  set?: Step;
  rhythm?: Pick<Rhythm, "count" | "longestGap">;
}

export interface StepLog {
  /** In the order of the run. */
  readonly steps: readonly Step[];
  /** Set if the log became full. */
  readonly fullAt: Micros | undefined;
  show(step: Step): string | undefined;
  showPath(step: Step): string | undefined;
}
