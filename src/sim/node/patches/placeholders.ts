import type { StandIn, StandIns } from "./calls.ts";

/** Calls after which nothing goes on. */
const ENDS = /^process\.|^Atomics\./;
/** Calls whose answer is a promise. */
const PROMISED = /^fetch$|^node:fs\/promises\.|^crypto\.subtle\.|^WebAssembly\./;

/** Calls that cannot fail: a program that has its node's own goes on as in life. */
const TIMERS = /^set|^node:timers|^AbortSignal/;

/**
 * Lets a program go on after a call that leaves the simulation, for who wants to see all such calls: timers run in virtual time, and whatever
 * else was begun takes every call and never answers.
 *
 * @param standIns  Those of programs that have some.
 * @returns nothing for a call after which the program cannot go on.
 */
export function placeholderFor(api: string, standIns: StandIns): StandIn | undefined {
  if (ENDS.test(api)) return undefined;
  const own = TIMERS.test(api) ? standIns.find(api) : undefined;
  return own ?? (PROMISED.test(api) ? () => new Promise(() => undefined) : () => silent);
}

/** A server, a request or a file that never says anything: every member is a function that gives it again. */
const silent: unknown = new Proxy(() => undefined, {
  get: (target, key) => {
    if (key === "then") return undefined;
    if (key === Symbol.toPrimitive) return () => "";
    if (key === Symbol.iterator) return () => [][Symbol.iterator]();
    return Object.hasOwn(target, key) ? (Reflect.get(target, key) as unknown) : silent;
  },
  apply: () => silent,
  construct: () => silent as object,
});
