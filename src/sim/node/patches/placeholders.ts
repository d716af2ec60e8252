import type { Shim, Shims } from "./calls.ts";

/** Calls that end or block the process. */
const ENDS = /^process\.|^Atomics\./;
/** Calls that return a promise. */
const PROMISED = /^fetch$|^node:fs\/promises\.|^crypto\.subtle\.|^WebAssembly\./;

/** Timer calls, whose shims are always safe to use. */
const TIMERS = /^set|^node:timers|^AbortSignal/;

/**
 * Creates the result of a non-deterministic call in a diagnostic run, so that the program reaches further calls. Timers
 * run in virtual time; other calls return an inert object.
 *
 * @returns `undefined` if the program cannot continue after the call.
 */
export function createPlaceholder(api: string, shims: Shims): Shim | undefined {
  if (ENDS.test(api)) return undefined;
  const own = TIMERS.test(api) ? shims.find(api) : undefined;
  return own ?? (PROMISED.test(api) ? () => new Promise(() => undefined) : () => inert);
}

/** Inert server, request or file: every member is a function that returns this object again. */
const inert: unknown = new Proxy(() => undefined, {
  get: (target, key) => {
    if (key === "then") return undefined;
    if (key === Symbol.toPrimitive) return () => "";
    if (key === Symbol.iterator) return () => [][Symbol.iterator]();
    return Object.hasOwn(target, key) ? (Reflect.get(target, key) as unknown) : inert;
  },
  apply: () => inert,
  construct: () => inert as object,
});
