import type { CallKind } from "./patch-row.ts";

/** A call of node code whose result or effect the seed does not decide. */
export interface NonDeterministicCall {
  readonly node: string;
  /** As people write it: `Math.random`, `new Date()`, `process.env.HOME`, `node:fs.readFileSync`. */
  readonly api: string;
  readonly kind: CallKind;
  /** Starts at the caller. */
  readonly stack: string;
  /** True if the program has no shims at all. */
  readonly isRefused: boolean;
  /** The next step, if the call's name does not determine it. */
  readonly advice?: string;
}

/** Thrown into the node code that made a non-deterministic call. */
export class EscapeError extends Error {
  override name = "EscapeError";
  readonly api: string;
  readonly node: string;
  constructor(api: string, node: string, advice: string) {
    super(`Node "${node}" called ${api}. ${advice}`);
    this.api = api;
    this.node = node;
  }
}

/** Return value of a shim that does not support its arguments. The call is then reported as non-deterministic. */
export const UNSUPPORTED = Symbol("unsupported");

/**
 * Simulated version of a Node.js function. `original` is the real function. For a constructor it creates an object, and
 * `self` is `new.target`.
 */
export type Shim = (args: readonly unknown[], original: AnyFunction, self: unknown) => unknown;

/** The shims of one process. */
export interface Shims {
  /** The same object for all processes of one run. */
  readonly run?: object | undefined;
  /** @param api  As in {@link NonDeterministicCall}. @returns `undefined` if the call is not simulated. */
  find(api: string): Shim | undefined;
  /** Called after each event of the process has drained. */
  afterEvent?(): void;
  /** Releases all resources, because the process or the run has ended. */
  end?(): void;
  /** Makes the node's paths in a text relative to its working directory, so that they lead to the user's files. */
  shortenPaths?(text: string): string;
}

export type AnyFunction = (...args: unknown[]) => unknown;

export interface Call {
  readonly api: string;
  readonly kind: CallKind;
  /** The patch function; the stack is captured above it. */
  readonly patch: (...args: never[]) => unknown;
  /** As in {@link NonDeterministicCall}. */
  readonly advice?: string;
}

/** Receives an uncaught error or unhandled rejection of node code. */
export type ErrorHandler = (error: unknown, isRejection?: boolean) => void;

/** The sandbox, as its patches see it. */
export interface Interceptor {
  /** Name of the node whose code is running; `undefined` outside node code. */
  readonly node: string | undefined;
  readonly onError: ErrorHandler | undefined;
  /** The work that runs under a time limit. Its queued ticks are skipped once it is abandoned. */
  readonly limitedWork: { readonly isAbandoned: boolean } | undefined;
  /** Binds the callback of a tick or a microtask to the work that queues it. Present in an explaining run. */
  readonly bindTick: ((callback: AnyFunction) => AnyFunction) | undefined;
  /** Returns the result of `create`, which runs once, and outside the nodes. */
  cached<T>(create: () => T): T;
  /** The running node's shim for a call, if any. */
  findShim(api: string): Shim | undefined;
  /**
   * Reports a non-deterministic call of the running node.
   *
   * @returns a replacement; `undefined` if the real call may proceed.
   * @throws {EscapeError} if the call is forbidden.
   */
  report(call: Call): Shim | undefined;
}
