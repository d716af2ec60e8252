import type { Mark } from "../../sim/drivers.ts";
import type { SourceLine, Task } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import type { TaskStep } from "../../trace/tasks/steps.ts";

/** A frame of the project's code. `path`, `row` and `column` locate it in the code that runs, before source maps. */
export interface CodeFrame {
  readonly path: string;
  /** From 1. */
  readonly row: number;
  /** From 0. */
  readonly column: number;
  /** True for a caller that awaits. */
  readonly isAsync: boolean;
  /** True in a package that the project imports, and that may be the application. */
  readonly isImported: boolean;
  readonly source: SourceLine;
}

export interface CodeStack {
  /** Innermost first. */
  readonly frames: readonly CodeFrame[];
  /** The frame that made the call, with nothing but Node.js in between. */
  readonly direct: CodeFrame | undefined;
}

export const NO_STACK: CodeStack = { frames: [], direct: undefined };

/** The origin of the running code. It passes to all work that this code starts. */
export interface TaskScope {
  readonly task: Task | undefined;
  /** The frames at which the project entered the library that now runs, for when the stack no longer has them. */
  readonly entry?: readonly CodeFrame[] | undefined;
  /** The frames at a library's latest `await`. They count only at that moment, since it may go on as a loop of its own. */
  readonly recent?: { readonly frames: readonly CodeFrame[]; readonly time: Micros } | undefined;
  /** Start of a call that had to wait. */
  readonly since?: Micros | undefined;
  /** In a job of the thread pool: the frames that started it, or the first job of its series. */
  readonly job?: { readonly frames: readonly CodeFrame[]; readonly isFirst: boolean } | undefined;
  /** The frames that opened a connection or sent a datagram. Its message leaves only after a look-up of the name. */
  readonly sender?: readonly CodeFrame[] | undefined;
  /** True after a timeout. */
  readonly isDetached?: boolean;
  /** True within `fetch`, whose many promises need no stack. */
  readonly isInFetch?: boolean;
  /** In a tick: the code that set its timer. */
  readonly timer?: { readonly site: string; readonly isRepeated: boolean } | undefined;
  readonly round?: Round | undefined;
}

/** One pass through a worker loop. */
export interface Round {
  /** Identifies the loop's code. */
  readonly loop: string;
  /** Identifies the code of its first call. */
  readonly head: string;
  /** The callback in which it began; see `Flow.turn`. */
  readonly turn: number;
  /** The scope of the code before the loop. */
  readonly outer: TaskScope;
  readonly previous: Round | undefined;
  /** Number of the rounds before it. */
  readonly depth: number;
  /** Offset of the latest statement of the loop that made a call. */
  position: number;
}

/** The content of a {@link Mark}. */
export interface StepNote extends Mark {
  readonly task: Task | undefined;
  readonly frames: readonly CodeFrame[];
  /** Only of a call, in a run that follows tasks for the rules. */
  readonly step?: TaskStep | undefined;
}

export function isOwn({ isImported }: CodeFrame): boolean {
  return !isImported;
}

export const UNKNOWN: TaskScope = { task: undefined };

/** Replaces all that a scope knows about the entry of a library. */
export function enterLibrary(scope: TaskScope, entry: TaskScope["entry"], since?: Micros): TaskScope {
  return { ...scope, entry, since, recent: undefined };
}

/** True if `later` is in a round of a loop that code in `earlier` has led to. */
export function isLaterRound(later: TaskScope, earlier: TaskScope): boolean {
  let { round } = later;
  if (round === undefined || round === earlier.round) return false;
  if (earlier.round === undefined) return round.outer.task === earlier.task && earlier.task !== undefined;
  while (round !== undefined && round.depth > earlier.round.depth) round = round.previous;
  return round === earlier.round;
}
