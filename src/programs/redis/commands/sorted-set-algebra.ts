import { SetValue } from "../data/collections.ts";
import { ReplyError, SYNTAX, WRONG_TYPE } from "../data/reply-error.ts";
import { SortedSetValue, type Scored } from "../data/sorted-set.ts";
import { parseFloat64 } from "../resp/numbers.ts";
import type { Reply } from "../resp/reply.ts";
import { command, NO_KEYS, ONE_KEY, type Command, type Db } from "./command.ts";
import { countedKeys, type Options, parseCount } from "./options.ts";
import { storeEntries } from "./sorted-set-range-commands.ts";
import { scored } from "./sorted-sets.ts";

type Scores = ReadonlyMap<string, number>;
type How = "union" | "inter" | "diff";

const AGGREGATES = {
  SUM: (a: number, b: number) => a + b,
  MIN: Math.min,
  MAX: Math.max,
} as const;

const names = ["union", "inter", "diff"] as const;

export const SORTED_SET_ALGEBRA: readonly Command[] = [
  ...names.map((how): Command => ({
    name: `z${how}`,
    arity: -3,
    flags: "readonly movablekeys",
    run: ({ db }, words) => {
      const { entries, isWithScores } = combine(db, words, { how, command: `z${how}`, mayShowScores: true });
      return isWithScores ? scored(entries) : entries.map(({ member }): Reply => member);
    },
  })),
  ...names.map((how): Command => ({
    name: `z${how}store`,
    arity: -4,
    flags: "write denyoom movablekeys",
    keys: ONE_KEY,
    run: ({ db }, [to, ...words]) =>
      storeEntries(db, to, combine(db, words, { how, command: `z${how}store`, mayShowScores: false }).entries),
  })),
  command("zintercard -3 readonly movablekeys", NO_KEYS, ({ db }, words) => {
    const { keys, options } = countedKeys(words);
    const limit = options.takes("LIMIT") ? parseCount(options.word(), "ERR LIMIT can't be negative") : 0;
    options.end();
    const { size } = join(
      keys.map((key) => readScores(db, key)),
      "inter",
      AGGREGATES.SUM,
    );
    return limit === 0 ? size : Math.min(limit, size);
  }),
];

/** Members with their scores; those of a set have 1. */
function readScores(db: Db, key: string): Scores {
  const value = db.find(key)?.value;
  if (value === undefined) return new Map();
  if (value instanceof SortedSetValue) return new Map(value.entries.map(({ member, score }) => [member, score]));
  if (value instanceof SetValue) return new Map(value.members.map((member) => [member, 1]));
  throw new ReplyError(WRONG_TYPE);
}

function combine(
  db: Db,
  words: readonly string[],
  { how, command, mayShowScores }: { how: How; command: string; mayShowScores: boolean },
): { readonly entries: readonly Scored[]; readonly isWithScores: boolean } {
  const { keys, options } = countedKeys(words, `ERR at least 1 input key is needed for '${command}' command`);
  const sets = keys.map((key) => readScores(db, key));
  let weights: readonly number[] = [];
  let aggregate: (a: number, b: number) => number = AGGREGATES.SUM;
  let isWithScores = false;
  while (!options.isEmpty) {
    if (how !== "diff" && options.takes("WEIGHTS")) weights = takeWeights(options, keys.length);
    else if (how !== "diff" && options.takes("AGGREGATE")) {
      const name = options.oneOf("SUM", "MIN", "MAX");
      if (name === undefined) throw new ReplyError(SYNTAX);
      aggregate = AGGREGATES[name];
    } else if (mayShowScores && options.takes("WITHSCORES")) isWithScores = true;
    else throw new ReplyError(SYNTAX);
  }
  const weighted = sets.map((set, i) => weigh(set, weights[i] ?? 1));
  const result = new SortedSetValue(() => undefined);
  for (const [member, score] of join(weighted, how, aggregate)) result.set(member, score);
  return { entries: result.entries, isWithScores };
}

function takeWeights(options: Options, count: number): readonly number[] {
  return Array.from({ length: count }, () => parseFloat64(options.word(), "ERR weight value is not a float"));
}

function weigh(set: Scores, weight: number): Scores {
  if (weight === 1) return set;
  return new Map([...set].map(([member, score]) => [member, score * weight]));
}

/** NaN counts as 0, at the end or, for collected members, at once. */
function join(sets: readonly Scores[], how: How, aggregate: (a: number, b: number) => number): Scores {
  const [first = new Map<string, number>(), ...others] = sets;
  const result = new Map([...first].map(([member, score]) => [member, orZero(score)]));
  for (const other of others) {
    if (how !== "union")
      for (const member of result.keys()) if (other.has(member) === (how === "diff")) result.delete(member);
    if (how === "diff") continue;
    for (const [member, score] of other) {
      const old = result.get(member);
      if (old !== undefined) result.set(member, orZero(aggregate(old, how === "union" ? orZero(score) : score)));
      else if (how === "union") result.set(member, orZero(score));
    }
  }
  return result;
}

function orZero(score: number): number {
  return Number.isNaN(score) ? 0 : score;
}
