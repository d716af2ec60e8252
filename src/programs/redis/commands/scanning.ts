import type { Collection } from "../data/collections.ts";
import { ReplyError, SYNTAX } from "../data/reply-error.ts";
import { findEncoding } from "../data/sizes.ts";
import { parseInteger } from "../resp/numbers.ts";
import type { Reply } from "../resp/reply.ts";
import { Options } from "./options.ts";
import { matcher } from "./pattern.ts";

/** A database or a collection. */
export interface Scannable {
  names(): Iterable<string>;
  /** The words of the reply for a name; `undefined` if it no longer exists. */
  read(name: string): readonly string[] | undefined;
  /** Only for keys. */
  findType?(name: string): string;
}

interface Slot {
  readonly name: string;
  /** Hash of the name, ≥ 1. A cursor is the hash of the next name. */
  readonly at: number;
}

/** The names at the start of the latest scan, by hash. They include all that existed throughout any scan. */
const indexes = new WeakMap<object, readonly Slot[]>();

/** Returns a page. As in Redis, `MATCH` filters after `COUNT`, so a page may be empty before the end. */
export function scan(owner: object, cursor: string, words: readonly string[], source: Scannable): Reply {
  const { matches, type, count } = parseOptions(cursor, words, source);
  const from = Number(cursor);
  const slots = (from === 0 ? undefined : indexes.get(owner)) ?? createIndex(source);
  indexes.set(owner, slots);
  const found: string[] = [];
  for (let i = findSlot(slots, from), seen = 0; i < slots.length; i++) {
    const { name, at } = slots[i] as Slot;
    if (seen >= count && at !== slots[i - 1]?.at) return [String(at), found];
    const element = source.read(name);
    if (element === undefined) continue;
    seen++;
    if (matches(name) && (type === undefined || type === source.findType?.(name))) found.push(...element);
  }
  return ["0", found];
}

/** Implements `HSCAN`, `SSCAN` and `ZSCAN`. A collection with a compact encoding comes in one reply. */
export function scanCollection(
  value: Collection | undefined,
  cursor: string,
  words: readonly string[],
  source: Scannable,
): Reply {
  if (value !== undefined && !["listpack", "intset"].includes(findEncoding(value)))
    return scan(value, cursor, words, source);
  const { matches } = parseOptions(cursor, words, source);
  return ["0", [...source.names()].filter(matches).flatMap((name) => source.read(name) ?? [])];
}

function createIndex(source: Scannable): Slot[] {
  return Array.from(source.names(), (name) => ({ name, at: hash(name) })).sort((a, b) => a.at - b.at);
}

/** FNV-1a. */
function hash(name: string): number {
  let h = 0x811c9dc5;
  for (let i = 0; i < name.length; i++) h = Math.imul(h ^ name.charCodeAt(i), 0x01000193);
  return (h >>> 2) + 1;
}

/** Index of the first slot at or after a cursor. */
function findSlot(slots: readonly Slot[], cursor: number): number {
  let low = 0;
  let high = slots.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((slots[middle] as Slot).at < cursor) low = middle + 1;
    else high = middle;
  }
  return low;
}

function parseOptions(
  cursor: string,
  words: readonly string[],
  source: Scannable,
): { readonly matches: (name: string) => boolean; readonly type: string | undefined; readonly count: number } {
  if (!/^\d{1,20}$/.test(cursor)) throw new ReplyError("ERR invalid cursor");
  const options = new Options(words);
  let count = 10;
  let matches = matcher("*");
  let type: string | undefined;
  while (!options.isEmpty) {
    if (options.takes("COUNT")) {
      count = parseInteger(options.word());
      if (count < 1) throw new ReplyError(SYNTAX);
    } else if (options.takes("MATCH")) matches = matcher(options.word());
    else if (source.findType !== undefined && options.takes("TYPE")) type = options.word().toLowerCase();
    else throw new ReplyError(SYNTAX);
  }
  return { matches, type, count };
}
