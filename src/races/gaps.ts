// The gaps of a request in which another one can change its result.
import type { NodeNames } from "../trace/calls/pattern.ts";
import { createGateMatcher } from "./call-watch.ts";
import type { Gate, SeenCall } from "./experiment.ts";

/** The places that some calls read and write. */
export type Use = Pick<SeenCall, "reads" | "writes">;

/** Words of a call that a pattern spells out. */
const PATTERN_WORDS = 5;

/** True if both lists may name one place. `*` stands for all places of its server. */
export function sharePlace(first: readonly string[], second: readonly string[]): boolean {
  const covers = (any: string, place: string): boolean => any.endsWith(" *") && place.startsWith(any.slice(0, -1));
  return first.some((a) => second.some((b) => a === b || covers(a, b) || covers(b, a)));
}

/** True if one writes what the other reads. Two requests that only add to one place do not meet. */
export function meet(a: Use, b: Use): boolean {
  return sharePlace(a.writes, b.reads) || sharePlace(a.reads, b.writes);
}

export function joinUses(calls: readonly Use[]): Use {
  const join = (key: keyof Use): string[] => [...new Set(calls.flatMap((call) => call[key]))];
  return { reads: join("reads"), writes: join("writes") };
}

/** The calls that meet the other request, and follow an earlier call that does. @returns their indexes. */
export function findGaps(calls: readonly (Use & Pick<SeenCall, "time">)[], other: Use): number[] {
  const meeting = calls.flatMap((call, i) => (meet(call, other) || sharePlace(call.writes, other.writes) ? i : []));
  return meeting.filter((index, i) => i > 0 && calls[index]?.time !== calls[meeting[i - 1] as number]?.time);
}

/** Names a call of a request by a short pattern, which most fixes of the code still match. */
export function nameGate(calls: readonly SeenCall[], index: number, names: NodeNames): Gate | undefined {
  const { step, site } = calls[index] as SeenCall;
  const ends = site.slice(0, -step.kind.length);
  const words = step.kind.split(" ");
  const subject = step.request?.subject?.name;
  const at =
    subject === undefined
      ? 0
      : Math.max(
          0,
          words.findIndex((word) => word.includes(subject)),
        );
  const own = at < PATTERN_WORDS ? words.slice(0, at + 1) : [words[0], "*", words[at]];
  const call = [own.join(" "), words[0] ?? ""]
    .map((text) => ends + text)
    .find((text) => createGateMatcher(text, names)(step));
  if (call === undefined) return undefined;
  const matches = createGateMatcher(call, names);
  return { call, nth: calls.slice(0, index + 1).filter((one) => matches(one.step)).length };
}

/** The longest hold before a call that lets no lifetime run out which the request has set, ms. A longer one would be a fault. */
export function findHoldLimit(calls: readonly SeenCall[], index: number): number {
  const lifetimes = calls.slice(0, index + 1).flatMap(({ step }) => step.request?.lifetimesMs ?? []);
  return Math.floor(Math.min(...lifetimes) / 2);
}
