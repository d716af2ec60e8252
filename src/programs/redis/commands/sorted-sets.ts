import { NOT_A_FLOAT, ReplyError, SYNTAX } from "../data/reply-error.ts";
import { SortedSetValue, type Scored } from "../data/sorted-set.ts";
import type { Wait } from "../engine/waiting.ts";
import { formatDouble, parseFloat64, parseInteger } from "../resp/numbers.ts";
import { Double, NO_ARRAY, Pairs, type Reply } from "../resp/reply.ts";
import { command, NO_KEYS, ONE_KEY, type Command, type Db } from "./command.ts";
import { countedKeys, Options, parseCount, timeoutMs } from "./options.ts";
import { randomElements } from "./elements.ts";
import { scanCollection } from "./scanning.ts";
import { popFirst, popOrWait, type Pop } from "./popping.ts";

type Side = "min" | "max";

const setOf = (db: Db, key: string): SortedSetValue | undefined => db.read(key, SortedSetValue);
export const scored = (entries: readonly Scored[]): Pairs =>
  new Pairs(entries.map(({ member, score }) => [member, new Double(score)]));
const scoreOrNone = (score: number | undefined): Reply => (score === undefined ? null : new Double(score));

export const SORTED_SET_COMMANDS: readonly Command[] = [
  command("zadd -4 write denyoom fast", ONE_KEY, ({ db }, [key, ...words]) => add(db, key, words)),
  command("zincrby 4 write denyoom fast", ONE_KEY, ({ db }, [key, by, member]) => add(db, key, ["INCR", by, member])),
  command("zrem -3 write fast", ONE_KEY, ({ db }, [key, ...members]) =>
    db.update(key, SortedSetValue, (set) => members.filter((one) => set.delete(one)).length),
  ),
  command("zcard 2 readonly fast", ONE_KEY, ({ db }, [key]) => setOf(db, key)?.size ?? 0),
  command("zscore 3 readonly fast", ONE_KEY, ({ db }, [key, member]) => scoreOrNone(setOf(db, key)?.score(member))),
  command("zmscore -3 readonly fast", ONE_KEY, ({ db }, [key, ...members]) => {
    const set = setOf(db, key);
    return members.map((member) => scoreOrNone(set?.score(member)));
  }),
  command("zrank 3 readonly fast", ONE_KEY, ({ db }, [key, member]) => setOf(db, key)?.rank(member) ?? null),
  command("zrevrank 3 readonly fast", ONE_KEY, ({ db }, [key, member]) => {
    const set = setOf(db, key);
    const rank = set?.rank(member);
    return set === undefined || rank === undefined ? null : set.size - 1 - rank;
  }),
  command("zscan -3 readonly", ONE_KEY, ({ db }, [key, cursor, ...words]) => {
    const set = setOf(db, key);
    return scanCollection(set, cursor, words, {
      names: () => set?.entries.map(({ member }) => member) ?? [],
      read: (name) => {
        const score = set?.score(name);
        return score === undefined ? undefined : [name, formatDouble(score)];
      },
    });
  }),
  command("zrandmember -2 readonly", ONE_KEY, ({ db, host }, [key, count, ...words]) => {
    const entries = setOf(db, key)?.entries ?? [];
    // Without a count the reply is one member, not an array.
    if ((count as string | undefined) === undefined) return randomElements(entries, 1, host.random)[0]?.member ?? null;
    const options = new Options(words);
    const isWithScores = options.takes("WITHSCORES");
    options.end();
    const found = randomElements(entries, parseInteger(count), host.random);
    return isWithScores ? scored(found) : found.map(({ member }) => member);
  }),
  command("zpopmin -2 write fast", ONE_KEY, ({ db }, [key, ...rest]) => popSome(db, key, "min", rest)),
  command("zpopmax -2 write fast", ONE_KEY, ({ db }, [key, ...rest]) => popSome(db, key, "max", rest)),
  command("bzpopmin -3 write noscript blocking fast", [1, -2, 1], ({ db }, words) => blockingPop(db, "min", words)),
  command("bzpopmax -3 write noscript blocking fast", [1, -2, 1], ({ db }, words) => blockingPop(db, "max", words)),
  command("zmpop -4 write movablekeys", NO_KEYS, ({ db }, words) => popFirst(multiPop(db, words)) ?? NO_ARRAY),
  command("bzmpop -5 write blocking movablekeys", NO_KEYS, ({ db }, [timeout, ...words]) =>
    popOrWait(db, multiPop(db, words), { timeoutMs: timeoutMs(timeout) }),
  ),
];

function add(db: Db, key: string, words: readonly string[]): Reply {
  const options = new Options(words);
  const chosen = new Set<string>();
  for (let name; (name = options.oneOf("NX", "XX", "GT", "LT", "CH", "INCR")) !== undefined;) chosen.add(name);
  const { rest } = options;
  if (rest.length === 0 || rest.length % 2 !== 0) throw new ReplyError(SYNTAX);
  checkOptions(chosen, rest.length / 2);
  const entries: Scored[] = [];
  for (let i = 0; i < rest.length; i += 2)
    entries.push({ score: parseFloat64(rest[i] as string, NOT_A_FLOAT), member: rest[i + 1] as string });

  let added = 0;
  let changed = 0;
  let result: number | undefined;
  db.update(key, SortedSetValue, (set) => {
    for (const { member, score: given } of entries) {
      const old = set.score(member);
      const score = chosen.has("INCR") ? (old ?? 0) + given : given;
      if (Number.isNaN(score)) throw new ReplyError("ERR resulting score is not a number (NaN)");
      if (old === undefined ? chosen.has("XX") : !mayReplace(chosen, old, score)) continue;
      if (old === undefined) added++;
      else if (old !== score) changed++;
      set.set(member, score);
      result = score;
    }
  });
  if (chosen.has("INCR")) return scoreOrNone(result);
  return chosen.has("CH") ? added + changed : added;
}

function checkOptions(chosen: ReadonlySet<string>, entries: number): void {
  if (chosen.has("NX") && chosen.has("XX"))
    throw new ReplyError("ERR XX and NX options at the same time are not compatible");
  const limits = ["GT", "LT", "NX"].filter((name) => chosen.has(name));
  if (limits.length > 1) throw new ReplyError("ERR GT, LT, and/or NX options at the same time are not compatible");
  if (chosen.has("INCR") && entries > 1)
    throw new ReplyError("ERR INCR option supports a single increment-element pair");
}

function mayReplace(chosen: ReadonlySet<string>, old: number, score: number): boolean {
  return !chosen.has("NX") && !(chosen.has("GT") && score <= old) && !(chosen.has("LT") && score >= old);
}

function pop(db: Db, key: string, side: Side, count: number): Scored[] {
  const set = setOf(db, key);
  if (set === undefined || count === 0) return [];
  const taken = side === "min" ? set.entries.slice(0, count) : set.entries.slice(-count).reverse();
  db.update(key, SortedSetValue, () => taken.forEach(({ member }) => set.delete(member)));
  return taken;
}

function popSome(db: Db, key: string, side: Side, rest: readonly string[]): Reply {
  const [text, ...more] = rest;
  if (more.length > 0) throw new ReplyError(SYNTAX);
  if (text !== undefined) return scored(pop(db, key, side, parseCount(text)));
  // A single entry is a flat array, even in RESP3.
  return pop(db, key, side, 1).flatMap(({ member, score }) => [member, new Double(score)]);
}

function blockingPop(db: Db, side: Side, words: readonly string[]): Reply | Wait {
  const take = (key: string): Reply | undefined => {
    const [entry] = pop(db, key, side, 1);
    return entry && [key, entry.member, new Double(entry.score)];
  };
  const source: Pop = { keys: words.slice(0, -1), type: SortedSetValue, take, narrow: (key) => [key, "0"] };
  return popOrWait(db, source, { timeoutMs: timeoutMs(words.at(-1) ?? "") });
}

function multiPop(db: Db, words: readonly string[]): Pop {
  const { keys, options } = countedKeys(words);
  const name = options.oneOf("MIN", "MAX");
  if (name === undefined) throw new ReplyError(SYNTAX);
  const side = name === "MIN" ? "min" : "max";
  const errorText = "ERR count should be greater than 0";
  const count = options.takes("COUNT") ? parseInteger(options.word(), errorText) : 1;
  if (count < 1) throw new ReplyError(errorText);
  options.end();
  return {
    keys,
    type: SortedSetValue,
    take: (key) =>
      setOf(db, key) && [key, pop(db, key, side, count).map(({ member, score }) => [member, new Double(score)])],
    narrow: (key) => ["0", "1", key, side, "COUNT", String(count)],
  };
}
