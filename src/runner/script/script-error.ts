import { inspect, stripVTControlCharacters } from "node:util";

export type ScriptErrorCode =
  /** The condition of `until` did not become true in time, or an awaited line or message did not come. */
  | "SCRIPT_UNTIL"
  /** A node, state, duration, option or fault is unknown or invalid. */
  | "SCRIPT_ARGUMENT"
  /** The script ended although a step was never awaited, or was still under way. In vitest, also: the test ended without awaiting `simulate`. */
  | "SCRIPT_NOT_AWAITED"
  /** One branch of the script waited for real I/O while another awaited a step. The run would depend on the speed of the machine. */
  | "SCRIPT_OUT_OF_TURN"
  /** `sim` was used after the script's end, or the run reached its `duration` first. */
  | "SCRIPT_ENDED"
  /** A script called `simulate`. */
  | "SCRIPT_NESTED"
  /** Fake timers are installed, or the script replaced a timer, the clock, `Math.random` or `fetch`. */
  | "SCRIPT_FAKE_TIMERS"
  /** A command of `sim.exec` did not start, timed out, or ended with its node. */
  | "SCRIPT_EXEC"
  /** The script threw a value that is not an error. */
  | "SCRIPT_THROWN"
  /** The script of a property returned `false`. */
  | "SCRIPT_FALSE";

/** Thrown if a step of a test script fails, or if `simulate` is used wrongly. `code` says which. */
export class ScriptError extends Error {
  override name = "ScriptError";
  readonly code: ScriptErrorCode;

  constructor(code: ScriptErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** The message of an error, without colours, or any other thrown value as text. */
export function describeThrown(thrown: unknown): string {
  const { message } = Object(thrown) as { readonly message?: unknown };
  return stripVTControlCharacters(typeof message === "string" ? message : inspect(thrown));
}

/** The place in the script that called a member of `Sim`. A step fails long after that call has returned. */
export class CallSite {
  readonly #holder: { stack?: string } = {};

  /** @param member  The function that the script called. Its frame and those within it are left out. */
  constructor(member: (...args: never[]) => unknown) {
    Error.captureStackTrace(this.#holder, member);
  }

  get stack(): string {
    return this.#holder.stack ?? "";
  }

  /** Makes the error point to this place. */
  blame<Thrown extends Error>(error: Thrown): Thrown {
    const frames = this.stack.split("\n").slice(1);
    const value = [`${error.name}: ${error.message}`, ...frames].join("\n");
    return Object.defineProperty(error, "stack", { value, writable: true, configurable: true });
  }
}
