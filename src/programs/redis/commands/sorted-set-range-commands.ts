import { ReplyError, SYNTAX } from "../data/reply-error.ts";
import { type Scored, SortedSetValue } from "../data/sorted-set.ts";
import { parseFloat64, parseInteger } from "../resp/numbers.ts";
import type { Reply } from "../resp/reply.ts";
import { command, type Command, ONE_KEY, TWO_KEYS, type Db } from "./command.ts";
import { Options } from "./options.ts";
import { scored } from "./sorted-sets.ts";
import { span } from "./strings.ts";

/** A half-open range of ranks. */
type RankRange = readonly [from: number, to: number];

type Bound = (entry: Scored) => boolean;

const SCORE = "ERR min or max is not a float";
const LEX = "ERR min or max not valid string range item";

/** @param isUpper  True for the end of a range. @returns a test for entries at or after the bound. */
function scoreBound(text: string, isUpper: boolean): Bound {
  const isOpen = text.startsWith("(");
  const limit = parseFloat64(isOpen ? text.slice(1) : text, SCORE);
  return isOpen === isUpper ? ({ score }) => score >= limit : ({ score }) => score > limit;
}

function lexBound(text: string, isUpper: boolean): Bound {
  if (text === "-") return () => true;
  if (text === "+") return () => false;
  const limit = text.slice(1);
  const isOpen = text.startsWith("(");
  if (!isOpen && !text.startsWith("[")) throw new ReplyError(LEX);
  return isOpen === isUpper ? ({ member }) => member >= limit : ({ member }) => member > limit;
}

/** Parses a range into a function that finds its ranks in a set. @throws {ReplyError} */
function parseRange(kind: "rank" | "score" | "lex", min: string, max: string): (set: SortedSetValue) => RankRange {
  if (kind === "rank") {
    const start = parseInteger(min);
    const end = parseInteger(max);
    return (set) => span(set.size, start, end);
  }
  const bound = kind === "score" ? scoreBound : lexBound;
  const first = bound(min, false);
  const afterLast = bound(max, true);
  return (set) => {
    const from = set.countBefore(first);
    return [from, Math.max(from, set.countBefore(afterLast))];
  };
}

type Kind = "rank" | "score" | "lex";

const BACKWARDS = "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX";

interface Query {
  readonly kind: Kind;
  /** The highest first. */
  readonly isReverse: boolean;
  /** True for `ZRANGE` and `ZRANGESTORE`, whose options select kind and direction. */
  readonly isOpen?: boolean;
}

export const SORTED_SET_RANGE_COMMANDS: readonly Command[] = [
  command("zrange -4 readonly", ONE_KEY, ({ db }, words) =>
    range(db, words, { kind: "rank", isReverse: false, isOpen: true }),
  ),
  command("zrevrange -4 readonly", ONE_KEY, ({ db }, words) => range(db, words, { kind: "rank", isReverse: true })),
  command("zrangebyscore -4 readonly", ONE_KEY, ({ db }, words) =>
    range(db, words, { kind: "score", isReverse: false }),
  ),
  command("zrevrangebyscore -4 readonly", ONE_KEY, ({ db }, words) =>
    range(db, words, { kind: "score", isReverse: true }),
  ),
  command("zrangebylex -4 readonly", ONE_KEY, ({ db }, words) => range(db, words, { kind: "lex", isReverse: false })),
  command("zrevrangebylex -4 readonly", ONE_KEY, ({ db }, words) => range(db, words, { kind: "lex", isReverse: true })),
  command("zrangestore -5 write denyoom", TWO_KEYS, ({ db }, [to, ...words]) => {
    const { entries } = select(db, words, { kind: "rank", isReverse: false, isOpen: true });
    return storeEntries(db, to, entries);
  }),
  command("zcount 4 readonly fast", ONE_KEY, ({ db }, words) => count(db, words, "score")),
  command("zlexcount 4 readonly fast", ONE_KEY, ({ db }, words) => count(db, words, "lex")),
  command("zremrangebyrank 4 write", ONE_KEY, ({ db }, words) => remove(db, words, "rank")),
  command("zremrangebyscore 4 write", ONE_KEY, ({ db }, words) => remove(db, words, "score")),
  command("zremrangebylex 4 write", ONE_KEY, ({ db }, words) => remove(db, words, "lex")),
];

/** Replaces a key's value with these entries. @returns their number. */
export function storeEntries(db: Db, key: string, entries: readonly Scored[]): number {
  if (entries.length === 0) db.delete(key);
  else {
    // Redis overwrites the key, which wakes no client that is blocked on it.
    const set = new SortedSetValue(db.track(key));
    db.put(key, set);
    for (const { member, score } of entries) set.set(member, score);
  }
  return entries.length;
}

function range(db: Db, words: readonly string[], query: Query): Reply {
  const { entries, isWithScores } = select(db, words, query);
  return isWithScores ? scored(entries) : entries.map(({ member }) => member);
}

function select(
  db: Db,
  [key = "", first = "", second = "", ...rest]: readonly string[],
  { kind: given, isReverse: isGivenReverse, isOpen = false }: Query,
): { readonly entries: readonly Scored[]; readonly isWithScores: boolean } {
  const options = new Options(rest);
  let kind = given;
  let isReverse = isGivenReverse;
  let isWithScores = false;
  let limit: readonly [offset: number, count: number] | undefined;
  while (!options.isEmpty) {
    if (given !== "lex" && options.takes("WITHSCORES")) isWithScores = true;
    else if ((isOpen || kind !== "rank") && options.takes("LIMIT"))
      limit = [parseInteger(options.word()), parseInteger(options.word())];
    else if (isOpen && options.takes("REV")) isReverse = true;
    else if (isOpen && options.takes("BYSCORE")) kind = "score";
    else if (isOpen && options.takes("BYLEX")) kind = "lex";
    else throw new ReplyError(SYNTAX);
  }
  if (limit !== undefined && kind === "rank") throw new ReplyError(BACKWARDS);
  if (isWithScores && kind === "lex")
    throw new ReplyError("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
  // Backwards the larger limit comes first; ranks are counted from the other end instead.
  const isSwapped = isReverse && kind !== "rank";
  const find = isSwapped ? parseRange(kind, second, first) : parseRange(kind, first, second);
  const set = db.read(key, SortedSetValue);
  if (set === undefined) return { entries: [], isWithScores };
  let [from, to]: RankRange = find(set);
  if (isReverse && kind === "rank") [from, to] = [set.size - to, set.size - from];
  const entries = set.entries.slice(from, to);
  if (isReverse) entries.reverse();
  return { entries: limited(entries, limit), isWithScores };
}

function limited(entries: readonly Scored[], limit: readonly [number, number] | undefined): readonly Scored[] {
  if (limit === undefined) return entries;
  const [offset, length] = limit;
  if (offset < 0) return [];
  return entries.slice(offset, length < 0 ? undefined : offset + length);
}

function count(db: Db, [key = "", min = "", max = ""]: readonly string[], kind: Kind): number {
  const find = parseRange(kind, min, max);
  const set = db.read(key, SortedSetValue);
  if (set === undefined) return 0;
  const [from, to] = find(set);
  return to - from;
}

function remove(db: Db, [key = "", min = "", max = ""]: readonly string[], kind: Kind): number {
  const find = parseRange(kind, min, max);
  return db.update(key, SortedSetValue, (set) => {
    const entries = set.entries.slice(...find(set));
    for (const { member } of entries) set.delete(member);
    return entries.length;
  });
}
