// Node.js for simulated processes: `patches` intercepts calls, `api` simulates them, and `loader` loads the program.
//
// Models: timers, clocks, randomness, `net`, `http`, `fetch`, `dns`, `dgram`, `fs` and `process`. Each simulated
// process has its own module instances and globals. Node's own JavaScript runs wherever it is deterministic.
// Omits: other programs than Node.js, native add-ons and the cryptography of TLS. A call that has no
// shim fails the run with its source location.

import { syncBuiltinESMExports } from "node:module";
import { findAdvice } from "./advice.ts";
import {
  EscapeError,
  type Call,
  type ErrorHandler,
  type Interceptor,
  type NonDeterministicCall,
  type Shim,
  type Shims,
} from "./calls.ts";
import { PatchTable } from "./patch-table.ts";
import type { Patch } from "./patch.ts";
import type { AssertionError } from "node:assert";
import { FormBoundaries } from "./form-boundaries.ts";
import { patchAssertions, type AuthorListener } from "./assertion-patches.ts";
import { OwnBuiltins } from "./own-builtins.ts";
import { mainProcess } from "./main-realm.ts";

/** Matches a stack whose first frame belongs to Node.js. */
const FROM_NODE = /^ {4}at (?:[^\n]*\()?node:/;
/** Matches a stack whose first frame is Node's handler of uncaught errors, which calls `setImmediate`. */
const FROM_ERROR_HANDLER = /^ {4}at (?:[^\n]*\()?node:internal\/process\/execution:/;
/** Advice for programs without shims. */
const USE_PORTS = "Use the clock, timers, random numbers and I/O of its NodeEnv.";

/**
 * Owns the patches of Node's globals and modules, and all state behind them.
 *
 * Overlapping runs share the patches: they stay until each {@link install} has had its {@link dispose}. A thread
 * handles one event at a time, so one running node is enough.
 */
class Sandbox implements Interceptor {
  node: string | undefined;
  /** Shims of the running node; `undefined` if its program has none. */
  shims: Shims | undefined;
  /** Of the running node. */
  author: AuthorListener | undefined;
  /** Judges a failed `node:assert`. Present once a Node.js file has started. */
  onAssertionError: ((error: AssertionError, callee: (...args: never[]) => unknown) => void) | undefined;
  /** Decides about a call without a shim. @returns true to allow it, false to throw, or a replacement. */
  onNonDeterministicCall: ((call: NonDeterministicCall) => boolean | Shim) | undefined;
  onError: ErrorHandler | undefined;
  limitedWork: { isAbandoned: boolean } | undefined;
  bindTick: Interceptor["bindTick"];
  /** Sees each rejected promise without a handler, before its process does. */
  watchRejection: ((promise: object) => void) | undefined;
  /** An error that ends the run after the current event, and that node code cannot catch. */
  failure: Error | undefined;
  /** CPU time of real processes for which this thread waited, ms. The time limits count it as the thread's own. */
  childCpuMs = 0;
  /** The same time for each node, over all runs. Only the note about a slow run reads it. */
  readonly childCpuMsByNode = new Map<string, number>();
  /** True while a real process takes turns under its own limit on CPU time. A timeout leaves it set. */
  isInChildTurns = false;
  /** Formatters of the full stacks of errors whose `stack` was shortened for a hosted program. */
  readonly fullStacks = new WeakMap<object, (shown: string) => string>();
  /** The built-in globals that each process may replace with a value of its own. */
  readonly shadowableGlobals = new Set<PropertyKey>();
  /** Present from the first start of a Node.js file until the last {@link dispose}. */
  builtins: OwnBuiltins | undefined;
  /** Tells whether a program has changed a setting of Node.js that all processes share. Present while there are such programs. */
  hasChangedSettings: (() => boolean) | undefined;
  /** True if a test has put mocks over the patches. They then stay, because fake timers cannot be removed twice. */
  keepsMocks = false;
  readonly #table = new PatchTable(this);
  #users = 0;
  /** Undo functions of all changes since the installation, oldest first. */
  readonly #undos: (() => void)[] = [];
  readonly #applied = new Set<() => () => void>();
  readonly #formBoundaries = new FormBoundaries();
  readonly #caches = new Map<() => unknown, unknown>();

  /** Installs the patches, including those of modules that were loaded since the last call. */
  install(): void {
    if (this.#users++ > 0) {
      this.patchNewModules();
      return;
    }
    this.#table.createMissing();
    this.#undos.push(
      patchAssertions({
        findAuthor: () => (this.node === undefined ? undefined : this.author),
        onAssertionError: (error, callee) => this.onAssertionError?.(error, callee),
      }),
    );
    this.#apply(this.#table.patches);
    this.#undos.push(this.#captureRejections(), this.#formBoundaries.patch());
  }

  /** Ends one {@link install}. The last one restores the globals. */
  dispose(): void {
    if (this.#users === 0) throw new Error("The sandbox is not installed.");
    if (--this.#users > 0) return;
    this.builtins?.dispose();
    this.builtins = undefined;
    // These would keep the last kernel alive, with the memory of all its programs.
    this.onNonDeterministicCall = this.onError = undefined;
    for (const undo of this.#undos.splice(0).reverse()) undo();
    this.keepsMocks = false;
    this.#applied.clear();
    syncBuiltinESMExports();
  }

  /** Patches the rarely used modules that Node.js has loaded since the installation. */
  patchNewModules(): void {
    const added = this.#table.createMissing();
    if (added.length > 0 && this.#users > 0) this.share(() => this.#apply(added));
  }

  /** From now on, changes that the running process makes to built-in objects are its own. */
  isolateBuiltins(): void {
    if (this.builtins !== undefined) this.builtins.expectChanges();
    else if (this.shims !== undefined) this.builtins = new OwnBuiltins(this.shims, () => this.node !== undefined);
  }

  /** Continues the event as another thread or cluster worker of the running node. */
  switchTo(shims: Shims): void {
    if (shims === this.shims) return;
    this.shims = shims;
    this.builtins?.enter(shims);
  }

  /** Takes the last process's changes to built-in objects away, until its next event. */
  leaveProcess(): void {
    this.builtins?.enter(this);
  }

  /** True if the programs have changed something that those of an overlapping run would see. */
  hasSharedChanges(): boolean {
    return this.hasChangedSettings?.() === true || this.builtins?.listShared()[0] !== undefined;
  }

  /** Runs work whose changes to built-in objects are for all processes. */
  share<T>(work: () => T): T {
    return this.builtins === undefined ? work() : this.builtins.share(work);
  }

  /** All patches, installed or not. */
  listPatches(): readonly Patch[] {
    this.patchNewModules();
    return this.#table.patches;
  }

  /** Registers the undo function of a global change that only simulated programs may see. */
  onUnpatch(undo: () => void): void {
    this.#undos.push(undo);
  }

  /** Makes a global change at most once for each installation. @param change  Returns its undo function. */
  applyOnce(change: () => () => void): void {
    if (this.#applied.has(change)) return;
    this.#applied.add(change);
    this.#undos.push(this.share(change));
  }

  /**
   * Returns the result of `create`, which runs once, outside the nodes, and is also the key. The result survives {@link dispose}, so it
   * must not depend on a run: compiled code, resolved paths, properties of this Node.js version.
   */
  cached<T>(create: () => T): T {
    if (!this.#caches.has(create)) this.#caches.set(create, outsideNodes(create));
    return this.#caches.get(create) as T;
  }

  findShim(api: string): Shim | undefined {
    return this.node === undefined ? undefined : this.shims?.find(api);
  }

  report({ api, kind, patch, advice }: Call): Shim | undefined {
    const { node } = this;
    if (node === undefined) return undefined;
    // Formatting the stack may read a source map, which is not a call of the node.
    this.node = undefined;
    let decision: boolean | Shim | undefined;
    const isRefused = this.shims === undefined;
    const error = new EscapeError(api, node, isRefused ? USE_PORTS : (advice ?? findAdvice(api)));
    try {
      Error.captureStackTrace(error, patch);
      const stack = error.stack ?? "";
      // Node.js makes such calls for itself, too: the console checks for colour, and a warning reads the pid.
      const frames = stack.slice(stack.indexOf("\n    at ") + 1);
      if ((kind === "read" ? FROM_NODE : FROM_ERROR_HANDLER).test(frames)) return undefined;
      decision = this.onNonDeterministicCall?.({ node, api, kind, stack, isRefused, ...(advice && { advice }) });
    } finally {
      this.node = node;
    }
    if (typeof decision === "function") return decision;
    if (decision !== true) throw error;
    return undefined;
  }

  #apply(patches: readonly Patch[]): void {
    for (const patch of patches) {
      const { owner, key } = patch;
      const found = Object.getOwnPropertyDescriptor(owner, key);
      // Fake timers that were installed during a run put its patch back when they are removed.
      const isLeftOver = found?.value !== undefined && found.value === patch.made?.replacement?.value;
      const original = isLeftOver ? patch.original : found;
      if (original === undefined) continue;
      const source: unknown = "value" in original ? original.value : Reflect.get(original, "get");
      if (patch.made === undefined || patch.made.of !== source)
        patch.made = { of: source, replacement: patch.make(original) };
      if (patch.made.replacement === undefined) continue;
      patch.original = original;
      Object.defineProperty(owner, key, patch.made.replacement);
      const { value } = patch.made.replacement as { readonly value?: unknown };
      this.#undos.push(() => {
        if (this.keepsMocks && Object.getOwnPropertyDescriptor(owner, key)?.value !== value) return;
        Object.defineProperty(owner, key, patch.original ?? original);
      });
    }
    syncBuiltinESMExports();
  }

  /** Routes unhandled rejections of node code to the node instead of the test runner. @returns the undo function. */
  #captureRejections(): () => void {
    const process = mainProcess;
    const listeners = process.listeners("unhandledRejection");
    const onRejection = (reason: unknown, promise: Promise<unknown>): void => {
      this.watchRejection?.(promise);
      if (this.node !== undefined) this.onError?.(reason, true);
      else for (const listener of listeners) listener(reason, promise);
    };
    process.removeAllListeners("unhandledRejection").on("unhandledRejection", onRejection);
    return () => {
      process.removeListener("unhandledRejection", onRejection);
      for (const listener of listeners) process.on("unhandledRejection", listener);
    };
  }
}

/** The sandbox of this thread. There is only one, because there is only one set of globals. */
export const sandbox = new Sandbox();

/** Runs simulator code while a node is running, without intercepting its calls. */
export function outsideNodes<T>(work: () => T): T {
  const { node } = sandbox;
  sandbox.node = undefined;
  try {
    return work();
  } finally {
    sandbox.node = node;
  }
}

/**
 * Ends the run with exit 4, because a shim cannot simulate this use of its call. A program cannot prevent that by
 * catching the error.
 *
 * @param advice  One sentence that the user can follow.
 * @returns the error to throw into the program.
 */
export function refuse(api: string, advice: string): EscapeError {
  try {
    sandbox.report({ api, kind: "act", patch: refuse, advice });
  } catch (error) {
    return error as EscapeError;
  }
  return new EscapeError(api, sandbox.node ?? "", advice);
}

/** The stack of an error with all frames and absolute paths, even if a hosted program has seen a shorter one. */
export function readFullStack(error: { readonly stack?: string | undefined }): string {
  return outsideNodes(() => {
    // V8 may format a stack only at its first read.
    const { stack = "" } = error;
    return sandbox.fullStacks.get(error)?.(stack) ?? stack;
  });
}

/** Formats the full stack of an error now, because its frames keep all the memory of their process alive. */
export function releaseFrames(error: Error): void {
  if (!sandbox.fullStacks.has(error)) return;
  const stack = readFullStack(error);
  sandbox.fullStacks.set(error, () => stack);
}
