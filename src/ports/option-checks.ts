// Checks of the options of components, whose callers may have no type checker. They come after `defaults/convert-options.ts`,
// which converts numbers that arrive as text, and rounds delays.
import { FaultlineError } from "./errors.ts";
import { DELAY_MS_MAX } from "./timers.ts";

const PORT_METHODS = {
  clock: ["monotonic"],
  timers: ["create"],
  random: ["integer"],
  observer: ["state", "point"],
  disk: ["read", "write"],
} as const;

type PortName = keyof typeof PORT_METHODS;

/**
 * The checks of one component. Each throws `OPTION_INVALID`, and accepts `undefined`, which asks for the default.
 *
 * @example
 * const check = new OptionChecks("CircuitBreaker");
 * check.delayMs("callTimeoutMs", options.callTimeoutMs);
 */
export class OptionChecks {
  readonly #component: string;

  constructor(component: string) {
    this.#component = component;
  }

  integer(option: string, got: unknown, { min = 1, max = Number.MAX_SAFE_INTEGER } = {}): void {
    if (got === undefined || (Number.isInteger(got) && (got as number) >= min && (got as number) <= max)) return;
    const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
    throw this.invalid(option, `an integer ${range}`, got);
  }

  /** Milliseconds that a timer can wait. */
  delayMs(option: string, got: unknown, { min = 1, max = DELAY_MS_MAX } = {}): void {
    this.integer(option, got, { min, max });
  }

  /** Any number above 0, also a fraction. */
  positive(option: string, got: unknown, { mayBeInfinite = false } = {}): void {
    if (got === undefined || (typeof got === "number" && got > 0 && (mayBeInfinite || got < Infinity))) return;
    throw this.invalid(option, "a number above 0", got);
  }

  /** Options that have no default. */
  required<Options extends object>(options: Options, names: readonly (keyof Options & string)[], prefix = ""): void {
    const missing = names.find((name) => (Object(options) as Options)[name] === undefined);
    if (missing !== undefined) throw this.invalid(prefix + missing, "a value", undefined);
  }

  type(option: string, got: unknown, type: "string" | "boolean" | "function" | "object"): void {
    if (got === undefined || (typeof got === type && got !== null)) return;
    throw this.invalid(option, type === "object" ? "an object" : `a ${type}`, got);
  }

  functions<Options extends object>(options: Options, names: readonly (keyof Options & string)[]): void {
    for (const name of names) this.type(name, options[name], "function");
  }

  oneOf(option: string, got: unknown, values: readonly string[]): void {
    if (got === undefined || values.includes(got as string)) return;
    throw this.invalid(option, values.map(describe).join(" or "), got);
  }

  /** An object with these methods, such as a port. */
  methods(option: string, got: unknown, names: readonly string[]): void {
    const has = (name: string): boolean => typeof (Object(got) as Record<string, unknown>)[name] === "function";
    if (got === undefined || names.every(has)) return;
    throw this.invalid(option, `an object with ${names.map((name) => `${name}()`).join(", ")}`, got);
  }

  /** @param used  The ports that the component uses. Callers pass one set of options to several, so it ignores the others. */
  ports(options: Partial<Record<PortName, unknown>>, used = Object.keys(PORT_METHODS) as readonly PortName[]): void {
    for (const name of used) this.methods(name, options[name], PORT_METHODS[name]);
  }

  invalid(option: string, expected: string, got: unknown, code = "OPTION_INVALID"): FaultlineError {
    const message = `Invalid option ${option} of ${this.#component}; expected ${expected}, but got ${describe(got)}.`;
    return new FaultlineError(code, message, { option, got });
  }
}

export function describe(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "function") return "a function";
  if (value instanceof Promise) return "a promise, which you must await first";
  return typeof value === "object" && value !== null ? "another kind of object" : String(value);
}
