// Checks of the options of components, whose callers may have no type checker. They come after `defaults/convert-options.ts`,
// which converts numbers that arrive as text, and rounds delays.
import { FaultlineError } from "./errors.ts";
import { nearName } from "./near-name.ts";
import type { NodeEnv } from "./node.ts";
import { DELAY_MS_MAX } from "./timers.ts";

const PORT_METHODS = {
  clock: ["monotonic"],
  timers: ["create"],
  random: ["integer"],
  observer: ["state", "point"],
  disk: ["read", "write"],
} as const;

type PortName = keyof typeof PORT_METHODS;

/** Callers pass one set of these to several components, each of which ignores those that it does not use. */
const SHARED = ["clock", "timers", "random", "observer", "caches"] as const;

/** What else `{ ...env }` adds in a program on ports. */
const OF_NODE = {
  id: true,
  incarnation: true,
  peers: true,
  transport: true,
  disk: true,
  watchdog: true,
  machine: true,
  scheduler: true,
  streams: true,
  services: true,
  log: true,
  dataFolder: true,
} satisfies Record<Exclude<keyof NodeEnv, (typeof SHARED)[number]>, true>;

/** Makes it a type error to leave an option out of a list. */
type Complete<Options, Listed> = [Exclude<keyof Options, Listed | (typeof SHARED)[number]>] extends [never]
  ? unknown
  : { readonly missing: Exclude<keyof Options, Listed | (typeof SHARED)[number]> };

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

  /**
   * Refuses any other option than these, and names the nearest one. An instance of a class may have fields of its own.
   *
   * @param prefix  The path of nested options, such as `"window."`.
   */
  known<Options extends object, const Name extends keyof Options & string>(
    options: Options,
    names: readonly Name[] & Complete<Options, NoInfer<Name>>,
    prefix = "",
  ): void {
    if (!isPlainObject(options)) return;
    const isKnown = (name: string): boolean =>
      (names as readonly string[]).includes(name) ||
      (SHARED as readonly string[]).includes(name) ||
      ("transport" in options && Object.hasOwn(OF_NODE, name));
    const unknown = Object.keys(options).find((name) => !isKnown(name) && Reflect.get(options, name) !== undefined);
    if (unknown === undefined) return;
    const option = prefix + unknown;
    const containing = names.filter((name) => name.toLowerCase().includes(unknown.toLowerCase()));
    const shortest = containing.sort((a, b) => a.length - b.length)[0];
    const nearest = nearName(unknown, names) ?? shortest ?? nearName(unknown, SHARED);
    const guess = nearest === undefined ? "" : ` Did you mean ${prefix}${nearest}?`;
    const message = `Unknown option ${option} of ${this.#component}.${guess} Its options are ${names.join(", ")}.`;
    throw new FaultlineError("OPTION_INVALID", message, { option });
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

/** Also true for a literal of another realm, as under Jest. */
function isPlainObject(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

export function describe(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "function") return "a function";
  if (value instanceof Promise) return "a promise, which you must await first";
  return typeof value === "object" && value !== null ? "another kind of object" : String(value);
}
