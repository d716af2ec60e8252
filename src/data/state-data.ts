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
export function encodeData(data: object): EncodedData | undefined {
  return new DataEncoder().encode(data);
}

/** One entry of a container, as it was last seen. */
interface Part extends EncodedData {
  readonly key: unknown;
  /** A primitive value, or the encoding of an object. */
  readonly source: unknown;
  /** By which it is sorted. */
  readonly name: string;
}

/** Encodes the same data again and again. It only compares what has not changed, and then returns the same object as before. */
export class DataEncoder {
  readonly #readInstance: InstanceReader;
  readonly #known = new WeakMap<object, { readonly parts: readonly Part[]; readonly encoded: EncodedData }>();
  readonly #hashes = new WeakMap<EncodedData, EncodedData>();
  readonly #open: object[] = [];
  #count = 0;

  constructor(readInstance = readOwnFields) {
    this.#readInstance = readInstance;
  }

  /** @returns `undefined` if the data has more than {@link HASHED_ENTRIES_MAX} entries. */
  encode(data: object): EncodedData | undefined {
    this.#count = 0;
    const encoded = this.#encode(data);
    const count = this.#count;
    if (count <= DATA_ENTRIES_MAX) return encoded;
    if (count > HASHED_ENTRIES_MAX) return undefined;
    return this.#hashes.getOrInsertComputed(encoded, () => {
      const text = JSON.stringify(`${count} entries, hash ${hash("sha256", encoded.text).slice(0, 16)}`);
      return encoded.text.includes(CLOSED.text)
        ? { text: `[${text},${CLOSED.text}]`, shape: "a" }
        : { text, shape: "" };
    });
  }

  #encode(value: unknown): EncodedData {
    if (!isObject(value)) return { text: formatPrimitive(value), shape: "" };
    const kind = findKind(value);
    if (kind === "instance" || kind === "closed") {
      if (types.isDate(value)) return this.#encode(Reflect.apply(readTime, value, []));
      if (types.isUint8Array(value)) return this.#encode(Buffer.copyBytesFrom(value).toString("hex"));
      if (types.isTypedArray(value))
        return this.#encode(Array.from(Reflect.apply(readElements, value, []) as Iterable<unknown>));
    }
    const isClosed = kind === "closed" || this.#open.length >= DEPTH_MAX || this.#open.includes(value);
    return isClosed ? CLOSED : this.#encodeContainer(value, kind);
  }

  #encodeContainer(container: object, kind: ObjectKind): EncodedData {
    const known = this.#known.get(container);
    const before = known?.parts ?? [];
    /** Set from the first difference on. */
    let parts: Part[] | undefined;
    let index = 0;
    /** The entries before the first difference. */
    let sameCount = 0;
    const add: EntryListener = (key, entry) => {
      if (++this.#count > HASHED_ENTRIES_MAX) return;
      const value = kind === "set" ? key : entry;
      const source = isObject(value) ? this.#encode(value) : value;
      const old = before[index];
      // An object as a key may have changed inside.
      const isSameKey = old !== undefined && old.key === key && (kind === "set" || !isObject(key));
      const isSame = isSameKey && old.source === source;
      if (!isSame) parts ??= before.slice(0, index);
      if (parts === undefined) sameCount++;
      parts?.push(isSame ? old : this.#createPart(kind, key, source));
      index++;
    };
    this.#open.push(container);
    if (kind !== "instance") forEachEntry(container, kind, add);
    const isRead = kind !== "instance" || this.#readInstance(container, add);
    this.#open.pop();
    if (!isRead) return CLOSED;
    if (known !== undefined && parts === undefined && index === before.length) return known.encoded;
    parts ??= before.slice(0, index);
    const hasOnlyGrown = kind === "array" && known !== undefined && before.length > 0 && sameCount === before.length;
    const encoded = hasOnlyGrown ? append(known.encoded, parts.slice(sameCount)) : join(kind, parts);
    this.#known.set(container, { parts, encoded });
    return encoded;
  }

  #createPart(kind: ObjectKind, key: unknown, source: unknown): Part {
    const { text, shape } = isObject(source) ? (source as EncodedData) : this.#encode(source);
    if (kind === "array" || kind === "set") return { key, source, name: text, text, shape };
    const name = typeof key === "string" ? key : this.#encode(key).text;
    return { key, source, name, text: `${JSON.stringify(name)}:${text}`, shape };
  }
}

function formatPrimitive(value: unknown): string {
  if (typeof value === "bigint") return `"${value}"`;
  return ["string", "number", "boolean"].includes(typeof value) ? JSON.stringify(value) : "null";
}

function join(kind: ObjectKind, given: readonly Part[]): EncodedData {
  const parts = kind === "array" ? given : given.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
  const ofMap = parts.length > 0 && parts.every(({ key }) => typeof key === "number") ? "n" : "m";
  const letter = { array: "a", set: "s", map: ofMap, plain: "o", instance: "o", closed: "" }[kind];
  const text = parts.map((part) => part.text).join();
  const isList = kind === "array" || kind === "set";
  return { text: isList ? `[${text}]` : `{${text}}`, shape: letter + parts.map(({ shape }) => shape).join("") };
}

function append(list: EncodedData, added: readonly Part[]): EncodedData {
  const { text, shape } = join("array", added);
  return { text: `${list.text.slice(0, -1)},${text.slice(1)}`, shape: list.shape + shape.slice(1) };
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
