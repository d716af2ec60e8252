import type { Random } from "../../../ports/random.ts";
import { ReplyError, SYNTAX } from "../data/reply-error.ts";
import { parseInteger } from "../resp/numbers.ts";
import type { Reply } from "../resp/reply.ts";
import { Options } from "./options.ts";
import { matcher } from "./pattern.ts";

export interface Scannable {
  /** Stable position of the key in scan order; ≥ 1. */
  readonly at: number;
  readonly name: string;
  readonly type: string;
}

/**
 * Implements `SCAN`. The cursor is the position of the last visited key, so a key that exists throughout is returned
 * once.
 */
export function scanKeys(
  cursor: string,
  words: readonly string[],
  keysAfter: (at: number) => Iterable<Scannable>,
): Reply {
  const { matches, type, count } = scanOptions(cursor, words);
  const found: string[] = [];
  let [last, seen] = [0, 0];
  for (const key of keysAfter(Number(cursor))) {
    if (seen++ === count) return [String(last), found];
    last = key.at;
    if (matches(key.name) && (type === undefined || type === key.type)) found.push(key.name);
  }
  return ["0", found];
}

/**
 * Implements `HSCAN`, `SSCAN` and `ZSCAN` in one reply, as Redis does for small collections. @param elements  Each
 * starts with its name.
 */
export function scanElements(
  cursor: string,
  words: readonly string[],
  elements: readonly (readonly string[])[],
): Reply {
  const { matches } = scanOptions(cursor, words);
  return ["0", elements.filter(([name = ""]) => matches(name)).flat()];
}

function scanOptions(
  cursor: string,
  words: readonly string[],
): { readonly matches: (name: string) => boolean; readonly type: string | undefined; readonly count: number } {
  if (!/^\d{1,20}$/.test(cursor)) throw new ReplyError("ERR invalid cursor");
  const options = new Options(words);
  let [count, matches] = [10, matcher("*")];
  let type: string | undefined;
  while (!options.isEmpty) {
    if (options.takes("COUNT")) {
      count = parseInteger(options.word());
      if (count < 1) throw new ReplyError(SYNTAX);
    } else if (options.takes("MATCH")) matches = matcher(options.word());
    else if (options.takes("TYPE")) type = options.word().toLowerCase();
    else throw new ReplyError(SYNTAX);
  }
  return { matches, type, count };
}

/**
 * Selects elements as `SRANDMEMBER` does.
 *
 * @param count  Limit on distinct elements; if negative, the exact number, with repetition.
 */
export function randomElements<Element>(elements: readonly Element[], count: number, random: Random): Element[] {
  if (elements.length === 0) return [];
  const pick = (from: number): number => random.integer(from, elements.length - 1);
  if (count < 0) {
    if (count < -1_000_000) throw new ReplyError("ERR value is out of range");
    return Array.from({ length: -count }, () => elements[pick(0)] as Element);
  }
  if (count >= elements.length) return [...elements];
  const left = [...elements];
  for (let at = 0; at < count; at++) {
    const other = pick(at);
    [left[at], left[other]] = [left[other] as Element, left[at] as Element];
  }
  return left.slice(0, count);
}
