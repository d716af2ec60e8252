// JSON whose numbers keep their digits. One that a double would round is the plain value `{ $number: "digits" }`.
import type { Plain } from "./plain.ts";

const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?$/;
/** A double holds any 15 digits. */
const MANY_DIGITS = /[\d.]{16}/;
/** TypeScript does not declare it yet. */
const { rawJSON } = JSON as JSON & { readonly rawJSON: (text: string) => unknown };

/** Returns the value of a JSON number: a number if that keeps its digits. Integers beyond 2^53 never count as such. */
export function parseExactNumber(literal: string): Plain {
  const value = Number(literal);
  if (!MANY_DIGITS.test(literal) || !NUMBER.test(literal) || Number.isSafeInteger(Number(literal.replace(".", ""))))
    return value;
  const shortest = literal.replace(/\.0+$|(\.\d*[1-9])0+$/, "$1");
  return `${value}` === shortest && Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value : { $number: literal };
}

/** Returns the digits of a `{ $number }`, and `undefined` for any other value. */
export function readDigits(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null || !("$number" in value)) return undefined;
  const { $number: digits } = value;
  return typeof digits === "string" && NUMBER.test(digits) && Object.keys(value).length === 1 ? digits : undefined;
}

/**
 * Like `JSON.parse`, but a number that would lose digits becomes `{ $number }`, with those digits as text.
 *
 * @throws {SyntaxError} for a text that is no JSON.
 */
export function parseExactJson(text: string): Plain {
  if (!MANY_DIGITS.test(text)) return JSON.parse(text) as Plain;
  return JSON.parse(text, (_key, value: unknown, { source }: { source?: string } = {}) =>
    typeof value === "number" && source !== undefined ? parseExactNumber(source) : value,
  ) as Plain;
}

/** Like `JSON.stringify`, but it writes the large numbers that {@link parseExactJson} has kept with all their digits. */
export function formatExactJson(value: Plain, replacer?: (key: string, part: Plain) => Plain): string {
  const text = JSON.stringify(value, replacer);
  if (!text.includes('"$number"')) return text;
  return JSON.stringify(JSON.parse(text), (_key, part: unknown) => {
    const digits = readDigits(part);
    return digits === undefined ? part : rawJSON(digits);
  });
}

/**
 * JSON text that is equal for equal values, in any order of their keys. Integers count with all their digits. Fractions
 * count as doubles, since programs print one double with different numbers of digits.
 */
export function toCanonicalText(value: Plain): string {
  return formatExactJson(value, (_key, part) => {
    if (typeof part !== "object" || part === null || Array.isArray(part)) return part;
    const digits = readDigits(part)?.replace(/\.0+$/, "");
    if (digits !== undefined) return digits.includes(".") ? Number(digits) : { $number: digits };
    return Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}

/** Replaces each `{ $number }` by the nearest double. */
export function roundNumbers<Value extends Plain>(value: Value): Value {
  const text = JSON.stringify(value);
  return text.includes('"$number"') ? (JSON.parse(formatExactJson(value)) as Value) : value;
}
