// An object, a list, a Map or a Set as the value of a state. Every state is a text, so the data becomes JSON with sorted keys, and
// equal data is an equal text whatever the order of its insertions. A *shape* beside it restores the Maps and Sets.
//
//   new Map([[2, ["n1"]]])   has the text {"2":["n1"]} and the shape "na".
import { hash } from "node:crypto";
import { types } from "node:util";
import { findKind, forEachEntry, isObject, type EntryListener, type ObjectKind } from "./read-safely.ts";

/** The field of a state that holds its shape. */
export const SHAPE_FIELD = "$shape";
/** The state of a variable that is `undefined` or `null`, and of an entry that is gone. */
export const NO_VALUE = "none";
/** Larger data is recorded by its hash. */
export const DATA_ENTRIES_MAX = 10_000;
/** Still larger data would take seconds to read after each event. */
export const HASHED_ENTRIES_MAX = 1_000_000;
/** The states of a variable that has some value, such as a socket, and of one with more entries than that. */
export const UNREAD = { closed: "set", large: "too large" } as const;
const DEPTH_MAX = 16;

export interface EncodedData {
  readonly text: string;
  /** A letter for each container, in the order of the text: `a`rray, `o`bject, `s`et, `m`ap, or a map with `n`umbers as keys. */
  readonly shape: string;
}

/** Lists the fields of an instance of a class. @returns false if it stays closed, as a socket does. */
export type InstanceReader = (object: object, listener: EntryListener) => boolean;

const readOwnFields: InstanceReader = (object, listener) => {
  forEachEntry(object, "instance", listener);
  return true;
};

const CLOSED: EncodedData = { text: '"{…}"', shape: "" };
const readElements = Reflect.get(Uint8Array.prototype, "values");
const readTime = Reflect.get(Date.prototype, "getTime");

/** True if a state has a part that could not be read, such as a Proxy. */
export function hasUnreadPart(text: string, shape: unknown): boolean {
  return shape === undefined ? text === UNREAD.closed || text === UNREAD.large : text.includes(CLOSED.text);
}

/** @returns `undefined` if the data has more than {@link HASHED_ENTRIES_MAX} entries. */
export function encodeData(data: object, readInstance = readOwnFields): EncodedData | undefined {
  const open: object[] = [];
  let count = 0;

  const encode = (value: unknown): EncodedData => {
    if (!isObject(value)) return { text: formatPrimitive(value), shape: "" };
    if (types.isDate(value)) return encode(Reflect.apply(readTime, value, []));
    if (types.isUint8Array(value)) return encode(Buffer.copyBytesFrom(value).toString("hex"));
    if (types.isTypedArray(value))
      return encode(Array.from(Reflect.apply(readElements, value, []) as Iterable<unknown>));
    const kind = findKind(value);
    if (kind === "closed" || open.length >= DEPTH_MAX || open.includes(value)) return CLOSED;
    const entries: [key: unknown, value: EncodedData][] = [];
    const add: EntryListener = (key, part) => {
      if (++count <= HASHED_ENTRIES_MAX) entries.push([key, encode(kind === "set" ? key : part)]);
    };
    open.push(value);
    if (kind !== "instance") forEachEntry(value, kind, add);
    const isRead = kind !== "instance" || readInstance(value, add);
    open.pop();
    if (!isRead) return CLOSED;
    const nameKey = (key: unknown): string => (typeof key === "string" ? key : encode(key).text);
    return join(kind, entries, nameKey);
  };

  const encoded = encode(data);
  if (count <= DATA_ENTRIES_MAX) return encoded;
  if (count > HASHED_ENTRIES_MAX) return undefined;
  const text = JSON.stringify(`${count} entries, hash ${hash("sha256", encoded.text).slice(0, 16)}`);
  return encoded.text.includes(CLOSED.text) ? { text: `[${text},${CLOSED.text}]`, shape: "a" } : { text, shape: "" };
}

function formatPrimitive(value: unknown): string {
  if (typeof value === "bigint") return `"${value}"`;
  return ["string", "number", "boolean"].includes(typeof value) ? JSON.stringify(value) : "null";
}

function join(
  kind: ObjectKind,
  entries: readonly (readonly [unknown, EncodedData])[],
  nameKey: (key: unknown) => string,
): EncodedData {
  const isList = kind === "array" || kind === "set";
  const parts = entries.map(([key, { text, shape }]) => {
    const name = isList ? text : nameKey(key);
    return { name, shape, text: isList ? text : `${JSON.stringify(name)}:${text}` };
  });
  if (kind !== "array") parts.sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
  const ofMap = entries.length > 0 && entries.every(([key]) => typeof key === "number") ? "n" : "m";
  const letter = { array: "a", set: "s", map: ofMap, plain: "o", instance: "o", closed: "" }[kind];
  const text = parts.map((part) => part.text).join();
  return { text: isList ? `[${text}]` : `{${text}}`, shape: letter + parts.map(({ shape }) => shape).join("") };
}

export function decodeData({ text, shape }: EncodedData): unknown {
  let next = 0;
  const revive = (value: unknown): unknown => {
    if (!isObject(value)) return value;
    const letter = shape[next++];
    if (Array.isArray(value)) return letter === "s" ? new Set(value.map(revive)) : value.map(revive);
    const entries = Object.keys(value)
      .sort()
      .map((key) => [key, revive((value as Record<string, unknown>)[key])] as const);
    if (letter === "n") return new Map(entries.map(([key, part]) => [Number(key), part]));
    return letter === "m" ? new Map(entries) : Object.fromEntries(entries);
  };
  return revive(JSON.parse(text));
}
