// Values of BSON as plain data and as text.
import { types } from "node:util";
import type { RowValues } from "../../../../trace/calls/access.ts";
import { maskIds } from "../../../../trace/calls/call.ts";
import { truncate } from "../../../../trace/decoder.ts";
import { parseExactNumber, readDigits } from "../../../../data/exact-json.ts";
import type { Plain } from "../../../../data/plain.ts";
import { isDocument, loadBson, type Document } from "./bson.ts";

const VALUE_MAX = 200;
const ITEMS_SHOWN = 20;
/** The server accepts 200 levels at most. */
const DEPTH_MAX = 200;

/** An ObjectId becomes its digits, a date its ISO text, and a number of any type a number. */
export function toPlain(value: unknown, depth = 0): Plain {
  if (value === undefined || value === null || depth > DEPTH_MAX) return null;
  if (typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "number") return Number.isFinite(value) ? value : `${value}`;
  if (Array.isArray(value)) return Array.from(value, (item) => toPlain(item, depth + 1));
  if (types.isDate(value)) return Number.isNaN(value.getTime()) ? "invalid date" : value.toISOString();
  if (isDocument(value))
    return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, toPlain(part, depth + 1)]));
  const { Binary, BSONRegExp, BSONValue, Decimal128, Double, Int32, Long, ObjectId, Timestamp, UUID } = loadBson();
  if (value instanceof ObjectId || value instanceof UUID) return value.toHexString();
  if (value instanceof Timestamp) return `${value.t}.${value.i}`;
  if (value instanceof Long || value instanceof Decimal128 || value instanceof Int32 || value instanceof Double)
    return Number.isFinite(Number(value.toString())) ? parseExactNumber(value.toString()) : value.toString();
  if (value instanceof Binary) return value.toString("base64");
  if (value instanceof BSONRegExp) return `/${value.pattern}/${value.options}`;
  return value instanceof BSONValue ? toPlain({ ...(value as object), type: value._bsontype }, depth + 1) : null;
}

/** Writes a value as a program would: `{ _id: 7, name: "Ada" }`. Long texts and lists are cut. */
export function formatValue(value: unknown, depth = 0): string {
  if (depth > DEPTH_MAX) return "…";
  const join = <Item>(items: readonly Item[], format: (item: Item) => string): string =>
    items.slice(0, ITEMS_SHOWN).map(format).join(", ") + (items.length > ITEMS_SHOWN ? ", …" : "");
  if (Array.isArray(value)) return `[${join(value, (item) => formatValue(item, depth + 1))}]`;
  if (isDocument(value))
    return wrap(join(Object.entries(value), ([key, part]) => `${formatKey(key)}: ${formatValue(part, depth + 1)}`));
  const plain = toPlain(value);
  return readDigits(plain) ?? JSON.stringify(typeof plain === "string" ? truncate(plain, VALUE_MAX) : plain);
}

/** Writes the fields and operators of a value, with `?` for each constant and for each list of constants. */
export function formatShape(value: unknown, depth = 0): string {
  if (depth > DEPTH_MAX) return "?";
  if (Array.isArray(value)) {
    const shapes = [...new Set(value.slice(0, ITEMS_SHOWN).map((item) => formatShape(item, depth + 1)))];
    return shapes.every((shape) => shape === "?") ? "?" : `[${shapes.join(", ")}]`;
  }
  if (!isDocument(value)) return "?";
  const maskKey = (key: string): string =>
    key.replace(/[^.]+/g, (part) => (/^\d|\d{3}/.test(part) ? maskIds(part) : part));
  const fields = Object.entries(value).slice(0, ITEMS_SHOWN);
  return wrap(fields.map(([key, part]) => `${formatKey(maskKey(key))}: ${formatShape(part, depth + 1)}`).join(", "));
}

/** The text by which explanations compare a value. */
export function toText(value: unknown): string | null {
  if (Array.isArray(value) || isDocument(value)) return truncate(formatValue(value), VALUE_MAX);
  const plain = toPlain(value);
  return plain === null ? null : typeof plain === "string" ? truncate(plain, VALUE_MAX) : formatValue(value);
}

/** The fields of a document and of those in it, by their paths: `address.city`. */
export function listFields(document: Document, prefix = "", depth = 0): [path: string, value: unknown][] {
  return Object.entries(document).flatMap(([key, value]) =>
    isDocument(value) && depth < DEPTH_MAX && Object.keys(value).length > 0
      ? listFields(value, `${prefix}${key}.`, depth + 1)
      : [[prefix + key, value]],
  );
}

export function toRow(document: Document): RowValues {
  return Object.fromEntries(listFields(document).map(([path, value]) => [path, toText(value)]));
}

function formatKey(key: string): string {
  return /^[\w$.*]+$/.test(key) ? key : JSON.stringify(truncate(key, VALUE_MAX));
}

function wrap(fields: string): string {
  return fields === "" ? "{}" : `{ ${fields} }`;
}
