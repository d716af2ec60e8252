// Values that scenarios write for requests and responses: `{name}` in text, `oneOf`, `between`, `signedJwt` and `basicAuth`.
// eslint-disable-next-line no-restricted-imports -- A signature depends only on its input.
import { createHmac } from "node:crypto";
import { z } from "zod";
import { plainSchema } from "../../lab/scenario/config-schema.ts";
import type { Random } from "../../ports/random.ts";
import { formatExactJson, readDigits } from "../../data/exact-json.ts";
import { nearest } from "../../text/nearest.ts";
import { byCodeUnit, isRecord, type Plain } from "../../data/plain.ts";

export type PlainObject = Readonly<Record<string, Plain>>;
export type Path = readonly (string | number)[];

export interface Scope {
  readonly random: Random;
  readonly lookUp: (name: string) => Plain | undefined;
}

/** Reports a value that is not as expected. */
export type Report = (path: Path, expected: string) => void;

/** Names that text may use: a list for messages, and a test for further ones. */
export interface Names {
  readonly list: readonly string[];
  readonly accepts?: (name: string) => boolean;
}

/** `{name}`, or `{{name}}` for the text itself. */
export const PLACEHOLDER = /\{\{([A-Za-z_][\w.[\]-]*)\}\}|\{([A-Za-z_][\w.[\]-]*)\}/g;
export const ONLY_PLACEHOLDER = /^\{([A-Za-z_][\w.[\]-]*)\}$/;
const TOKEN = "signedJwt";
const BASIC = "basicAuth";
const GENERATORS = ["oneOf", "between"];

export const valueSchema: z.ZodType<Plain, Plain> = plainSchema as z.ZodType<Plain, Plain>;

export const headersSchema = z.record(
  z.string().regex(/^[!#$%&'*+.^_`|~\w-]+$/, { error: "the name of a header, such as Authorization" }),
  valueSchema,
);

export function reportTo(context: z.RefinementCtx): Report {
  return (path, expected) => context.addIssue({ code: "custom", path: [...path], message: expected });
}

export function isList(value: Plain | undefined): value is readonly Plain[] {
  return Array.isArray(value);
}

/** Entries by name. A stored scenario has sorted keys, and its replay must send the same bytes. */
export function sortedEntries<Value>(object: Readonly<Record<string, Value>>): [string, Value][] {
  return Object.entries(object).sort(([a], [b]) => byCodeUnit(a, b));
}

export function toText(value: Plain | undefined): string {
  return typeof value === "string" ? value : value === undefined ? "" : formatExactJson(value);
}

/** Returns a value with its placeholders replaced and its random parts drawn. A lone placeholder keeps its type. */
export function fillValue(value: Plain, scope: Scope): Plain {
  if (typeof value === "string") {
    const [, name] = ONLY_PLACEHOLDER.exec(value) ?? [];
    return name === undefined ? fillText(value, scope) : (scope.lookUp(name) ?? null);
  }
  if (isList(value)) return value.map((item) => fillValue(item, scope));
  if (!isRecord(value)) return value;
  const entries = sortedEntries(value);
  const [key, list] = entries.length === 1 ? (entries[0] ?? []) : [];
  if (key === "oneOf" && isList(list)) return fillValue(list[scope.random.integer(0, list.length - 1)] ?? null, scope);
  if (key === "between" && isList(list)) return scope.random.integer(Number(list[0]), Number(list[1]));
  if (key === BASIC && typeof list === "string")
    return `Basic ${Buffer.from(fillText(list, scope)).toString("base64")}`;
  if (key === TOKEN && isRecord(list))
    return toText(list["prefix"]) + signToken(fillValue(list["claims"] ?? {}, scope), toText(list["key"]));
  return Object.fromEntries(entries.map(([name, part]) => [name, fillValue(part, scope)]));
}

/** A JSON Web Token with the algorithm HS256 of RFC 7518. */
function signToken(claims: Plain, key: string): string {
  const parts = [{ alg: "HS256", typ: "JWT" }, claims].map((part) =>
    Buffer.from(formatExactJson(part)).toString("base64url"),
  );
  return [...parts, createHmac("sha256", key).update(parts.join(".")).digest("base64url")].join(".");
}

/** Fills only the texts whose placeholders all have a value, so that other braces need no escape. */
export function fillKnownNames(value: Plain, scope: Scope): Plain {
  if (typeof value === "string") {
    const names = listPlaceholders(value);
    return names.length > 0 && names.every((name) => scope.lookUp(name) !== undefined)
      ? fillValue(value, scope)
      : value;
  }
  if (isList(value)) return value.map((item) => fillKnownNames(item, scope));
  if (!isRecord(value)) return value;
  return Object.fromEntries(sortedEntries(value).map(([key, part]) => [key, fillKnownNames(part, scope)]));
}

/** @param escape  Receives the text of each value and its offset in the template. */
export function fillText(text: string, scope: Scope, escape?: (text: string, offset: number) => string): string {
  return text.replace(PLACEHOLDER, (_all, literal: string | undefined, name: string, offset: number) => {
    if (literal !== undefined) return `{${literal}}`;
    const value = toText(scope.lookUp(name));
    return escape?.(value, offset) ?? value;
  });
}

/** Headers with names in lower case, and each value on one line. */
export function fillHeaders(headers: PlainObject | undefined, scope: Scope): [string, string][] {
  return sortedEntries(headers ?? {}).map(([name, value]) => [
    name.toLowerCase(),
    toText(fillValue(value, scope)).replace(/[\r\n]+/g, " "),
  ]);
}

export function createUuid(random: Random): string {
  const hex = [0, 1, 2, 3].map(() => random.uint32().toString(16).padStart(8, "0")).join("");
  const variant = (8 + (Number.parseInt(hex.charAt(16), 16) & 3)).toString(16);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20)}`;
}

/** Names of the placeholders anywhere in a value. */
export function listPlaceholders(value: Plain | undefined): string[] {
  if (typeof value === "string") return [...value.matchAll(PLACEHOLDER)].flatMap(([, , name]) => name ?? []);
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(listPlaceholders) : [];
}

/** True if a value has a random part. */
export function hasGenerator(value: Plain): boolean {
  if (isList(value)) return value.some(hasGenerator);
  if (!isRecord(value)) return false;
  const keys = Object.keys(value);
  return (keys.length === 1 && GENERATORS.includes(keys[0] ?? "")) || Object.values(value).some(hasGenerator);
}

/** Reports unknown names and malformed generators in a value. */
export function validateValue(value: Plain | undefined, path: Path, names: Names, report: Report): void {
  if (typeof value === "string") {
    for (const [, , name] of value.matchAll(PLACEHOLDER)) {
      if (name === undefined || names.list.includes(name) || names.accepts?.(name) === true) continue;
      const near = nearest(name, names.list);
      const known = names.list.map((one) => `{${one}}`).join(", ");
      const hint = near === undefined ? `write {{${name}}} for the text itself` : `did you mean {${near}}?`;
      report(path, `one of ${known} in place of {${name}}; ${hint}`);
    }
  } else if (isList(value)) value.forEach((item, i) => validateValue(item, [...path, i], names, report));
  else if (isRecord(value)) {
    const entries = Object.entries(value);
    for (const [key, part] of entries) {
      const expected = entries.length === 1 ? findMistake(key, part, names) : undefined;
      if (expected === undefined) validateValue(part, [...path, key], names, report);
      else report(path, expected);
    }
  }
}

/** Checks an object with one key, which may be a generator or a placeholder without quotes. */
function findMistake(key: string, part: Plain, names: Names): string | undefined {
  if (key === "oneOf") return isList(part) && part.length > 0 ? undefined : "a list, such as { oneOf: [tea, rice] }";
  if (key === TOKEN)
    return isRecord(part) && isRecord(part["claims"]) && typeof part["key"] === "string"
      ? undefined
      : 'a key and claims, such as { signedJwt: { key: test, claims: { sub: "{user}" } } }';
  if (key === "between") {
    const [min, max] = isList(part) && part.length === 2 && part.every(Number.isSafeInteger) ? part.map(Number) : [];
    const isRange = min !== undefined && max !== undefined && min <= max && max - min < 0x1_0000_0000;
    return isRange ? undefined : "two whole numbers in order, less than 2^32 apart, such as { between: [1, 3] }";
  }
  if (part === null && names.list.includes(key)) return `"{${key}}" in quotes; without them, YAML reads a map`;
  const meant = GENERATORS.find((one) => one.toLowerCase() === key.toLowerCase().replace(/[_ -]/g, ""));
  const near = meant ?? (key.length > 5 && key.startsWith("b") ? nearest(key, ["between"]) : undefined);
  return near !== undefined && isList(part) ? `"${near}" in place of "${key}"` : undefined;
}

/** Reports a header that is no single value, or one that the sender computes. */
export function validateHeaders(headers: PlainObject | undefined, path: Path, names: Names, report: Report): void {
  for (const [name, value] of Object.entries(headers ?? {})) {
    const place = [...path, name];
    if (/^(content-length|transfer-encoding)$/i.test(name)) report(place, "no such header; it follows from the body");
    else if (
      typeof value === "object" &&
      !hasGenerator(value) &&
      !(isRecord(value) && (TOKEN in value || BASIC in value)) &&
      readDigits(value) === undefined
    )
      report(place, 'text, with quotes around a "{name}"');
    else validateValue(value, place, names, report);
  }
}
