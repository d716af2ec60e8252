// Option values with a clear meaning outside the documented types, such as `timeoutMs: "1000"` from the environment. A component
// first converts them, and `OptionChecks` then refuses whatever is still invalid:
//
//   const options = convertOptions("watch()", given, { pollMs: toDelay({ zeroMs: 1 }) });
//   check.delayMs("pollMs", options.pollMs);
import { describe } from "../option-checks.ts";
import { DELAY_MS_MAX } from "../timers.ts";
import { warnOnce } from "./warn.ts";

/** Returns the value to use, which is `undefined` for the default. A value that it does not know is returned as it is. */
export type Conversion = (got: unknown) => unknown;

/**
 * Returns the options with their values converted, or `given` itself if none has changed. Each change gives a warning of the
 * process, except that of `null`.
 */
export function convertOptions<Options extends object>(
  component: string,
  given: Options,
  conversions: { readonly [Name in keyof Options]?: Conversion },
): Options {
  const changes: Record<string, unknown> = {};
  for (const [option, convert] of Object.entries(conversions) as [string, Conversion][]) {
    const got = (Object(given) as Record<string, unknown>)[option];
    const used = got === undefined ? got : convert(got);
    if (Object.is(used, got)) continue;
    changes[option] = used;
    if (got === null) continue;
    warnOnce(new Error(`The option ${option} of ${component} is ${describe(got)}; ${describe(used)} is used instead.`));
  }
  if (Object.keys(changes).length === 0) return given;
  // The options may be an instance of a class, whose methods a plain copy would lose.
  return Object.assign(Object.create(Object.getPrototypeOf(given) as object | null) as Options, given, changes);
}

/** `null` asks for the default. */
export const toDefault: Conversion = (got) => got ?? undefined;

/** A text or a `bigint` is taken as the number that it spells. */
export const toNumber: Conversion = (got) => {
  const isSpelled = typeof got === "bigint" || (typeof got === "string" && got.trim() !== "");
  return isSpelled && !Number.isNaN(Number(got)) ? Number(got) : toDefault(got);
};

/**
 * Milliseconds for a timer: a fraction is rounded up, and a longer time than `max`, such as `Infinity`, becomes `max`.
 *
 * @param limits.zeroMs  The value for 0, where that means "as soon as possible".
 */
export function toDelay({ zeroMs = 0, max = DELAY_MS_MAX } = {}): Conversion {
  return (got) => {
    const delayMs = toNumber(got);
    if (typeof delayMs !== "number" || !(delayMs >= 0)) return delayMs;
    return delayMs === 0 ? zeroMs : Math.min(max, Math.ceil(delayMs));
  };
}
