import type { EscapeKind } from "./patch-row.ts";
import { wayOutOf } from "./advice.ts";

/** A call by which node code left the simulation. */
export interface Escape {
  readonly node: string;
  /** As people write it: `Math.random`, `new Date()`, `process.env.HOME`, `node:fs.readFileSync`. */
  readonly api: string;
  readonly kind: EscapeKind;
  /** From the caller on. */
  readonly stack: string;
  /** Its program refuses all ambient calls; others get something in place of most. */
  readonly isRefused: boolean;
}

/** Thrown into the node code that tried. */
export class EscapeError extends Error {
  override name = "EscapeError";
  readonly api: string;
  readonly node: string;
  constructor(api: string, node: string, wayOut: string) {
    super(`Node "${node}" called ${api}. ${wayOut}`);
    this.api = api;
    this.node = node;
  }
}

/** Return value of a stand-in that does not support the arguments. The call is then an escape. */
export const LEAVES = Symbol.for("faultline.leaves");

/**
 * Replacement for a call of a node's program that would leave the simulation. `original` is the runtime's function.
 * For a constructor it creates an object, and `self` is the class that `new` was used on.
 */
export type StandIn = (args: readonly unknown[], original: AnyFunction, self: unknown) => unknown;

/** The stand-ins of one process. */
export interface StandIns {
  /** @param api  The call's name as an {@link Escape} has it. @returns nothing for a call that stays an escape. */
  find(api: string): StandIn | undefined;
  /** Clean-up after an event; rarely needed. */
  readonly afterEvent?: (() => void) | undefined;
  /** The process has ended, or the simulation: nothing of it goes on. */
  end?(): void;
}

/**
 * The running node: set while node code runs, read by the traps. A process handles one event at a time, so one
 * variable is enough.
 */
export const running: {
  node: string | undefined;
  standIns: StandIns | undefined;
  /** Hears of an escape. @returns whether the call may go on nevertheless, or what it gives in place of that. */
  onEscape: ((escape: Escape) => boolean | StandIn) | undefined;
  /** Takes what node code threw in a callback, or rejected without a handler. */
  onError: ((error: unknown, isRejection?: boolean) => void) | undefined;
} = {
  node: undefined,
  standIns: undefined,
  onEscape: undefined,
  onError: undefined,
};

/** Runs work of the simulator's own while a node runs: what it calls is not trapped. */
export function outsideNodes<T>(work: () => T): T {
  const { node } = running;
  running.node = undefined;
  try {
    return work();
  } finally {
    running.node = node;
  }
}

export type AnyFunction = (...args: unknown[]) => unknown;

export interface Call {
  readonly api: string;
  readonly kind: EscapeKind;
  /** The trap's own function: the stack begins above it. */
  readonly trap: (...args: never[]) => unknown;
}

/** A stack whose first frame is the runtime's own. */
const FROM_NODE = /^ {4}at (?:[^\n]*\()?node:/;

function callers(stack: string): string {
  return stack.slice(stack.indexOf("\n    at ") + 1);
}

/** A stack whose first frame is the runtime's handler of uncaught errors, which asks for an immediate. */
const FROM_ERROR_HANDLER = /^ {4}at (?:[^\n]*\()?node:internal\/process\/execution:/;

/** For programs that get nothing in place of ambient calls. */
const ASK_A_PORT = "Use the clock, timers, random numbers and I/O of its NodeEnv.";

/** @returns what the program gets in place of the call; `undefined` when it is to be made. */
export function escaped({ api, kind, trap }: Call): StandIn | undefined {
  const node = running.node;
  if (node === undefined) return undefined;
  // Writing the stack may read a source map, which is no call of the node.
  running.node = undefined;
  let answer: boolean | StandIn | undefined;
  const isRefused = running.standIns === undefined;
  const error = new EscapeError(api, node, isRefused ? ASK_A_PORT : wayOutOf(api));
  try {
    Error.captureStackTrace(error, trap);
    const stack = error.stack ?? "";
    // The runtime asks its own questions while a node runs: the console whether it may colour, a warning for the process's number.
    if ((kind === "read" ? FROM_NODE : FROM_ERROR_HANDLER).test(callers(stack))) return undefined;
    answer = running.onEscape?.({ node, api, kind, stack, isRefused });
  } finally {
    running.node = node;
  }
  if (typeof answer === "function") return answer;
  if (answer !== true) throw error;
  return undefined;
}

/** The stand-in of the node that runs now, if it has one for this call. */
export function standIn(api: string): StandIn | undefined {
  return running.node === undefined ? undefined : running.standIns?.find(api);
}

/** Actions that undo the traps, last first. */
const undoings: (() => void)[] = [];

/** Has something undone when the traps go: for changes of the runtime that only a node's program may see. */
export function untilTrapsGo(undo: () => void): void {
  undoings.push(undo);
}

/** The traps go. */
export function undoChanges(): void {
  for (const undo of undoings.splice(0).reverse()) undo();
}
