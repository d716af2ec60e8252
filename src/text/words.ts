// Small pieces of English that rules, stories, the console and pages share.
import { formatSeconds } from "./units.ts";

/** Writes an integer with commas between thousands, in every locale. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+(?!\d))/g, ",");
}

/** Writes a count with its noun in the right form: `1 rule`, `3 rules`. */
export function plural(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

/** Joins names for a sentence: `n1`, `n1 and n2`, `n1, n2 and n3`. */
export function listWords(names: readonly string[]): string {
  if (names.length < 2) return names.join("");
  return `${names.slice(0, -1).join(", ")} and ${names[names.length - 1] ?? ""}`;
}

/** Truncates a text from a user's program to a length that fits into a report. */
export function shorten(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`;
}

/** Eight digits tell UUIDs apart. The rule's line and the list of requests have them whole. */
export function shortenUuids(text: string): string {
  return text.replace(/([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}\b/gi, "$1…");
}

/** Writes microseconds as seconds without trailing zeros: `10 s`, `10.25 s`. */
export function shortSeconds(micros: number): string {
  return formatSeconds(micros).replace(/\.?0+ s$/, " s");
}

/** Writes microseconds as exactly as a cost matters: `0.004 s`, `0.36 s`, `37.4 s`. */
export function formatRounded(micros: number): string {
  let step = micros < 1_000_000 ? 10_000 : 100_000;
  if (micros < 10_000) step = 1_000;
  // toFixed would round 0.945 s down, because its nearest double is below it.
  return `${(Math.round(micros / step) * step) / 1_000_000} s`;
}

/** Makes the first letter a capital. */
export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Ends a text with a full stop, unless it already ends with a punctuation mark. */
export function sentence(text: string): string {
  return /[.!?…]$/.test(text) ? text : `${text}.`;
}

/** A text of a program or server, such as an error message, that can stand inside one of our sentences or at its end. */
export function withoutPeriod(text: string): string {
  return text.replace(/(?<!\.)\.$/, "");
}

/** The heading of the faults and losses that are not presented as causes. */
export const CONTEXT_HEADING = "Context, not shown to be a cause";
