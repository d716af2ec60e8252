// The gaps of a request in which another one can change its result.
import type { NodeNames } from "../trace/calls/pattern.ts";
import { createCallMatcher } from "./call-watch.ts";
import type { Breakpoint, SeenCall } from "./experiment.ts";
import type { Footprint } from "../trace/calls/call.ts";

/** Words of a call that a pattern spells out. */
const PATTERN_WORDS = 5;

/** True if both lists may name one location. `*` stands for all locations of its server. */
export function shareLocation(first: readonly string[], second: readonly string[]): boolean {
  const covers = (any: string, location: string): boolean =>
    any.endsWith(" *") && location.startsWith(any.slice(0, -1));
  return first.some((a) => second.some((b) => a === b || covers(a, b) || covers(b, a)));
}

/** True if one writes what the other reads. Two requests that only add to one location do not conflict. */
export function conflict(a: Footprint, b: Footprint): boolean {
  return shareLocation(a.writes, b.reads) || shareLocation(a.reads, b.writes);
}

export function joinFootprints(calls: readonly Footprint[]): Footprint {
  const join = (key: keyof Footprint): string[] => [...new Set(calls.flatMap((call) => call[key]))];
  return { reads: join("reads"), writes: join("writes") };
}

/** The calls that conflict the other request, and follow an earlier call that does. @returns their indexes. */
export function findGaps(calls: readonly (Footprint & Pick<SeenCall, "time">)[], other: Footprint): number[] {
  const conflicting = calls.flatMap((call, i) =>
    conflict(call, other) || shareLocation(call.writes, other.writes) ? i : [],
  );
  return conflicting.filter((index, i) => i > 0 && calls[index]?.time !== calls[conflicting[i - 1] as number]?.time);
}

/** Names a call of a request by a short pattern, which most fixes of the code still match. */
export function nameBreakpoint(calls: readonly SeenCall[], index: number, names: NodeNames): Breakpoint | undefined {
  const { step, site } = calls[index] as SeenCall;
  const ends = site.slice(0, -step.kind.length);
  const words = step.kind.split(" ");
  const subject = step.request?.subject?.name;
  const subjectIndex = subject === undefined ? -1 : words.findIndex((word) => word.includes(subject));
  const at = Math.max(0, subjectIndex);
  const own = at < PATTERN_WORDS ? words.slice(0, at + 1) : [words[0], "*", words[at]];
  const call = [own.join(" "), words[0] ?? ""]
    .map((text) => ends + text)
    .find((text) => createCallMatcher(text, names)(step));
  if (call === undefined) return undefined;
  const matches = createCallMatcher(call, names);
  return { call, nth: calls.slice(0, index + 1).filter((one) => matches(one.step)).length };
}

/** The longest hold before a call that lets no lifetime run out which the request has set, ms. A longer one would be a fault. */
export function findHoldLimit(calls: readonly SeenCall[], index: number): number {
  const lifetimes = calls.slice(0, index + 1).flatMap(({ step }) => step.request?.lifetimesMs ?? []);
  return Math.floor(Math.min(...lifetimes) / 2);
}
