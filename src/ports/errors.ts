/** Facts of an error, as data; the text is built from them last. */
export type ErrorFacts = Readonly<Record<string, unknown>>;

/** Marks the errors of every copy of this code in a process. */
const BRAND = Symbol.for("faultline.error");

/**
 * The one base of every error this package throws on purpose.
 *
 * `code` is stable and in capitals; `facts` is what a program may want to read; the message says what, where, expected versus
 * got, and the next step.
 */
export class FaultlineError extends Error {
  /**
   * Identifies a class across copies of this code, such as `faultline` and `faultline-components`, and through a minifier.
   * A subclass without its own is matched as usual.
   */
  static readonly className: string = "FaultlineError";

  /** `instanceof` also accepts an error of the same class from another copy. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    if (typeof value !== "object" || value === null || !(BRAND in value)) return false;
    if (Object.prototype.isPrototypeOf.call(this.prototype, value)) return true;
    const name = findClassName(this);
    if (name === undefined) return false;
    for (let type: unknown = value.constructor; type !== null; type = Object.getPrototypeOf(type))
      if (findClassName(type) === name) return true;
    return false;
  }

  static {
    Object.defineProperty(this.prototype, BRAND, { value: true });
  }

  readonly code: string;
  readonly facts: ErrorFacts;
  constructor(code: string, message: string, facts: ErrorFacts = {}, options?: ErrorOptions) {
    super(`${code}: ${message}`, options);
    this.name = findClassName(new.target) ?? new.target.name;
    this.code = code;
    this.facts = facts;
  }
}

function findClassName(type: unknown): string | undefined {
  return Object.hasOwn(type as object, "className") ? (type as typeof FaultlineError).className : undefined;
}

/** Thrown by a program that stops itself because going on would be unsafe (a failed fsync, a corrupt log). Ends its process. */
export class FailStopError extends FaultlineError {
  static override readonly className: string = "FailStopError";
  constructor(message: string, facts: ErrorFacts = {}, options?: ErrorOptions) {
    super("FAIL_STOP", message, facts, options);
  }
}

/** Thrown by a program to end its process at once, as `process.exit` does. With code 0 it is an orderly end; another code is recorded. */
export class ProcessExit extends FaultlineError {
  readonly exitCode: number;
  constructor(exitCode: number) {
    super("PROCESS_EXIT", `The process ends with code ${String(exitCode)}.`, { exitCode });
    this.exitCode = exitCode;
  }
}

export type DiskErrorCode = "DISK_FULL" | "DISK_IO" | "DISK_NOT_FOUND" | "DISK_PATH" | "DISK_READ_ONLY";

/** A disk operation that failed. `facts` holds `operation` and `path`. */
export class DiskError extends FaultlineError {
  static override readonly className: string = "DiskError";
  constructor(code: DiskErrorCode, operation: string, path: string, options?: ErrorOptions) {
    const advice =
      code === "DISK_READ_ONLY" && options?.cause !== undefined
        ? " Choose a directory that this process may read and write."
        : "";
    super(code, `${operation} of "${path}" failed.${advice}`, { operation, path }, options);
  }
}

/** Thrown for invalid or contradictory settings. It has the name of the same error in litefs-py. */
export class LiteFSConfigError extends FaultlineError {
  static override readonly className: string = "LiteFSConfigError";
}

/** Thrown if a split-brain cannot be resolved, because the strategy failed or is unknown. */
export class SplitBrainDetectedError extends LiteFSConfigError {
  static override readonly className: string = "SplitBrainDetectedError";
  constructor(message: string, facts: ErrorFacts = {}, options?: ErrorOptions) {
    super("SPLIT_BRAIN_DETECTED", message, facts, options);
  }
}

/** Thrown if a fence could not be verified on disk. Assume that the node can still write. */
export class FenceFailedError extends SplitBrainDetectedError {
  static override readonly className: string = "FenceFailedError";
}

/** Throws if `condition` is false, also in production. `message` states what should be true, such as "terms only grow". */
export function assert(condition: boolean, message: string, facts: ErrorFacts = {}): asserts condition {
  if (!condition) throw new FaultlineError("ASSERTION", message, facts);
}

/** What was thrown, as an `Error`. */
export function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown), { cause: thrown });
}
