// The message of `node:assert` has a diff of many lines, which says nothing once it is flattened into a headline.
import { truncateWords } from "../trace/decoder.ts";
import type { ErrorOutcome } from "./result.ts";

const DIFF = /\s*\+ actual - expected\b.*/s;
const DEFAULT_MESSAGE = /^(?:Expected values to be|Expected$|Values have same structure)/;
const VALUES_MAX = 28;

/**
 * The author's own words if the assertion had any, and otherwise its place with the values that differ.
 *
 * @param flattened  The message in one line.
 * @param error  The error itself, if it ended its process.
 */
export function describeAssertion(flattened: string, error: ErrorOutcome | undefined): string {
  const words = flattened.replace(DIFF, "").trim();
  if (!DEFAULT_MESSAGE.test(words)) return words;
  const place = error?.place === undefined ? "" : ` at ${error.place.replace(/^.*\/|:\d+$/g, "")}`;
  return `The assertion${place} failed${describeDifference(error?.message ?? flattened)}`;
}

function describeDifference(message: string): string {
  const [, actual, expected] = /(\S+) !==? (\S+)\s*$/.exec(message) ?? [];
  if (actual !== undefined && expected !== undefined) return `: got ${actual}, expected ${expected}`;
  const lines = message.split("\n").filter((line) => !line.startsWith("+ actual"));
  const [surplus, missing] = ["+", "-"].map((sign) => {
    const values = lines
      .filter((line) => line.startsWith(`${sign} `))
      .map((line) => line.slice(1).trim().replace(/,$/, ""));
    return truncateWords(values.join(", "), VALUES_MAX);
  });
  if (surplus && missing) return `: got ${surplus}, expected ${missing}`;
  if (missing) return `: the result lacks ${missing}`;
  return surplus ? `: the result also has ${surplus}` : "";
}
