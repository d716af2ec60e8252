import { isAtCall, type AtCall } from "../../sim/faults/trigger.ts";
import type { Plain } from "../../data/plain.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";

type PlainObject = Readonly<Record<string, Plain>>;

/** Fields of a fault that say which fault it is, or whether it counts: nothing to weaken. */
const FIXED = ["id", "kind", "shape", "optional", "both", "target", "run", "grace", "since"];
/** Times of rest between: shorter ones would make a fault come more often. */
const RESTS = ["up", "every", "gap"];
/** Minimum duration after shrinking: shorter faults have no effect, and repetitions would never end. */
const TIME_MIN = 1_000;

function isFixed(key: string, value: Plain): boolean {
  if (key === "env") return true;
  return (FIXED.includes(key) || RESTS.includes(key)) && typeof value !== "object";
}

/**
 * Generates weaker forms of a written fault, the weakest first: lists without one item, halved durations and shares,
 * single moments instead of ranges, and starts at whole seconds. Some are invalid; the caller checks them.
 */
export function* listWeakerFaults(fault: PlainObject): Generator<PlainObject> {
  for (const [key, value] of Object.entries(fault)) {
    if (key === "at") yield* listWeakerMoments(value).map((at) => ({ ...fault, at }));
    else if (key === "until") yield* listEarlierEnds(fault).map((until) => ({ ...fault, until }));
    else if (key === "for" && fault["until"] === "overtaken") continue;
    else if (key === "for" && Array.isArray(value)) yield* (value as Plain[]).map((end) => ({ ...fault, for: end }));
    else if (key === "when" && fault["at"] === undefined) continue;
    else if (!isFixed(key, value)) for (const weaker of listWeakerValues(value)) yield { ...fault, [key]: weaker };
  }
}

function listWeakerMoments(at: Plain): Plain[] {
  // The two ends of a range replace a moment that is drawn from it.
  if (Array.isArray(at)) return at as Plain[];
  if (isAtCall(at)) {
    const nth = at.nth ?? 1;
    const { since, within, ...bare }: AtCall = at;
    const earlier = [...new Set([1, 2, Math.floor(nth / 2)])].filter((one) => one > 0 && one < nth);
    const plainer = [
      ...(since === undefined ? [] : [bare]),
      ...(within === undefined ? [] : [{ ...bare, ...(since && { since }) }]),
    ];
    return [...plainer, ...earlier.map((one) => withNth(at, one))] as Plain[];
  }
  const time = typeof at === "string" ? parseDuration(at) : undefined;
  if (time === undefined) return [];
  return [1_000_000, 100_000, 1_000]
    .map((unit) => Math.floor(time / unit) * unit)
    .filter((rounded) => rounded !== time)
    .map((rounded) => (rounded === 0 ? "0s" : formatDuration(rounded)));
}

/** The fault at an earlier or later one of the calls that it matches. */
export function withCallShifted<Fault extends { readonly at?: unknown }>(fault: Fault, by: number): Fault {
  const { at } = fault;
  return isAtCall(at) ? { ...fault, at: withNth(at, Math.max(1, (at.nth ?? 1) + by)) } : fault;
}

function withNth({ nth: _, ...call }: AtCall, nth: number): AtCall {
  return nth === 1 ? call : { ...call, nth };
}

/** Ends of a fault that lasts until a moment, such that it lasts less. */
function listEarlierEnds({ at, until }: PlainObject): string[] {
  const start = typeof at === "string" ? parseDuration(at) : undefined;
  const end = typeof until === "string" ? parseDuration(until) : undefined;
  if (start === undefined || end === undefined) return [];
  return listShorterDurations(end - start)
    .filter((length) => length >= TIME_MIN)
    .map((length) => formatDuration(start + length));
}

function* listWeakerValues(value: Plain): Generator<Plain> {
  if (Array.isArray(value)) {
    const list = value as readonly Plain[];
    if (list.length > 1) for (let i = 0; i < list.length; i++) yield list.toSpliced(i, 1);
    for (const [i, item] of list.entries())
      if (typeof item === "object") for (const weaker of listWeakerValues(item)) yield list.with(i, weaker);
  } else if (typeof value === "string") yield* listWeakerTexts(value);
  else if (typeof value === "number" && Number.isInteger(value) && Math.abs(value) > 1) {
    yield value > 0 ? 1 : -1;
    yield Math.trunc(value / 2);
  } else if (typeof value === "object" && value !== null) {
    for (const [key, inner] of Object.entries(value as PlainObject)) {
      if (isFixed(key, inner)) continue;
      for (const weaker of listWeakerValues(inner)) yield { ...(value as PlainObject), [key]: weaker };
    }
  }
}

function* listWeakerTexts(text: string): Generator<string> {
  const time = parseDuration(text);
  if (time !== undefined) {
    yield* listShorterDurations(time)
      .filter((shorter) => Math.abs(shorter) >= TIME_MIN)
      .map(formatDuration);
    return;
  }
  const share = /^(\d+)(?:\.\d+)?(%|ppm)$/.exec(text);
  if (share !== null && Number(share[1]) > 1) yield `${String(Math.floor(Number(share[1]) / 2))}${share[2] as string}`;
}

/** Shorter times, each a number a person would write: `37s` → 10s, 18s. */
export function listShorterDurations(time: number): number[] {
  const size = Math.abs(time);
  const sign = time < 0 ? -1 : 1;
  let power = 1;
  while (power * 10 < size) power *= 10;
  const half = size / 2;
  const unit = [1_000_000, 1_000].find((one) => half >= one) ?? 1;
  const shorter = [power, Math.floor(half / unit) * unit].filter((one) => one > 0 && one < size);
  return [...new Set(shorter)].map((one) => sign * one);
}
