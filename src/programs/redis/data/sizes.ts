// Encodings and sizes of values in redis-server 7.0 on 64 bits. The sizes are estimates.

import { isInt64 } from "../resp/numbers.ts";
import { HashValue, ListValue, SetValue } from "./collections.ts";
import type { Value } from "./database.ts";
import { SortedSetValue } from "./sorted-set.ts";
import { StreamValue } from "./stream.ts";

/** Limits of a listpack: entries of a hash and of a sorted set, and bytes of a text. */
const PACKED_MAX = { hash: 512, sorted: 128, text: 64 } as const;

/** Bytes that each text of a collection takes beside its own, by encoding. */
const OVERHEAD: Readonly<Record<string, number>> = { hashtable: 28, skiplist: 100, stream: 4 };

/** Encoding that Redis would choose for the current size. */
export function findEncoding(value: Value): string {
  if (typeof value === "string") {
    const isInteger = /^(?:0|-?[1-9]\d{0,18})$/.test(value) && isInt64(BigInt(value));
    return isInteger ? "int" : value.length <= 44 ? "embstr" : "raw";
  }
  if (value instanceof ListValue) return "quicklist";
  if (value instanceof SetValue) return value.isIntegers ? "intset" : "hashtable";
  const isPacked = (max: number): boolean =>
    value.size <= max && listTexts(value).every((text) => text.length <= PACKED_MAX.text);
  if (value instanceof HashValue) return isPacked(PACKED_MAX.hash) ? "listpack" : "hashtable";
  if (value instanceof SortedSetValue) return isPacked(PACKED_MAX.sorted) ? "listpack" : "skiplist";
  return "stream";
}

/** Bytes of a key's name and of its entries in the tables of keys and of expiry times. */
export function measureKey(key: string, until: number): number {
  return 48 + key.length + (until === Infinity ? 0 : 40);
}

export function measureValue(value: Value): number {
  if (typeof value === "string") return 16 + allocate(value.length + 4);
  const overhead = value instanceof SetValue && !value.isIntegers ? 48 : (OVERHEAD[findEncoding(value)] ?? 2);
  return listTexts(value).reduce((sum, text) => sum + text.length + overhead, 32);
}

/** Rounds up to a size class of jemalloc, which has four between two powers of two. */
function allocate(bytes: number): number {
  const step = 1 << Math.max(3, 29 - Math.clz32(bytes));
  return Math.ceil(bytes / step) * step;
}

function listTexts(value: Exclude<Value, string>): readonly string[] {
  if (value instanceof ListValue) return value.elements;
  if (value instanceof SetValue) return value.members;
  if (value instanceof HashValue) return [...value.fields].flat();
  if (value instanceof SortedSetValue) return value.entries.map(({ member }) => member);
  return value instanceof StreamValue ? value.entries.flatMap(({ fields }) => fields) : [];
}
