import { SetValue } from "../data/collections.ts";
import { ReplyError } from "../data/reply-error.ts";
import { parseInteger } from "../resp/numbers.ts";
import { SetReply } from "../resp/reply.ts";
import { command, NO_KEYS, ALL_KEYS, ONE_KEY, TWO_KEYS, type Command, type Db } from "./command.ts";
import { countedKeys, parseCount } from "./options.ts";
import { randomElements } from "./elements.ts";
import { scanCollection } from "./scanning.ts";

const membersOf = (db: Db, key: string): readonly string[] => db.read(key, SetValue)?.members ?? [];
const has = (db: Db, key: string, member: string): boolean => db.read(key, SetValue)?.has(member) ?? false;

type Combine = (db: Db, keys: readonly string[]) => readonly string[];

const union: Combine = (db, keys) => [...new Set(keys.flatMap((key) => membersOf(db, key)))];
const difference: Combine = (db, [first = "", ...others]) => {
  const sets = others.map((key) => db.read(key, SetValue));
  return membersOf(db, first).filter((member) => !sets.some((set) => set?.has(member)));
};
const intersection: Combine = (db, keys) => {
  const sets = keys.map((key) => db.read(key, SetValue));
  const smallest = sets.reduce((a, b) => ((b?.size ?? 0) < (a?.size ?? 0) ? b : a), sets[0]);
  return smallest?.members.filter((member) => sets.every((set) => set?.has(member))) ?? [];
};

export const SET_COMMANDS: readonly Command[] = [
  command("sadd -3 write denyoom fast", ONE_KEY, ({ db }, [key, ...members]) =>
    db.update(key, SetValue, (set) => members.filter((one) => set.add(one)).length),
  ),
  command("srem -3 write fast", ONE_KEY, ({ db }, [key, ...members]) =>
    db.update(key, SetValue, (set) => members.filter((one) => set.delete(one)).length),
  ),
  command("smembers 2 readonly", ONE_KEY, ({ db }, [key]) => new SetReply(membersOf(db, key))),
  command("sismember 3 readonly fast", ONE_KEY, ({ db }, [key, member]) => (has(db, key, member) ? 1 : 0)),
  command("smismember -3 readonly fast", ONE_KEY, ({ db }, [key, ...members]) => {
    const set = db.read(key, SetValue);
    return members.map((member) => (set?.has(member) === true ? 1 : 0));
  }),
  command("scard 2 readonly fast", ONE_KEY, ({ db }, [key]) => db.read(key, SetValue)?.size ?? 0),
  command("smove 4 write fast", TWO_KEYS, ({ db }, [from, to, member]) => {
    if (db.read(from, SetValue) === undefined) return 0;
    db.read(to, SetValue);
    if (!has(db, from, member)) return 0;
    if (from === to) return 1;
    db.update(from, SetValue, (set) => set.delete(member));
    db.update(to, SetValue, (set) => set.add(member));
    return 1;
  }),
  command("spop -2 write fast", ONE_KEY, ({ db, host }, [key, text, ...rest]) => {
    if (rest.length > 0) throw new ReplyError("ERR syntax error");
    // Without a count the reply is one member, not a set.
    const isOne = (text as string | undefined) === undefined;
    const found = randomElements(membersOf(db, key), isOne ? 1 : parseCount(text), host.random);
    if (found.length > 0) db.update(key, SetValue, (set) => found.forEach((member) => set.delete(member)));
    return isOne ? (found[0] ?? null) : new SetReply(found);
  }),
  command("srandmember -2 readonly", ONE_KEY, ({ db, host }, [key, text, ...rest]) => {
    if (rest.length > 0) throw new ReplyError("ERR syntax error");
    if ((text as string | undefined) === undefined)
      return randomElements(membersOf(db, key), 1, host.random)[0] ?? null;
    return randomElements(membersOf(db, key), parseInteger(text), host.random);
  }),
  command("sscan -3 readonly", ONE_KEY, ({ db }, [key, cursor, ...words]) => {
    const set = db.read(key, SetValue);
    return scanCollection(set, cursor, words, {
      names: () => set?.members ?? [],
      read: (name) => (set?.has(name) === true ? [name] : undefined),
    });
  }),
  command("sunion -2 readonly", ALL_KEYS, ({ db }, keys) => new SetReply(union(db, keys))),
  command("sdiff -2 readonly", ALL_KEYS, ({ db }, keys) => new SetReply(difference(db, keys))),
  command("sinter -2 readonly", ALL_KEYS, ({ db }, keys) => new SetReply(intersection(db, keys))),
  command("sunionstore -3 write denyoom", ALL_KEYS, ({ db }, [to, ...keys]) => store(db, to, union(db, keys))),
  command("sdiffstore -3 write denyoom", ALL_KEYS, ({ db }, [to, ...keys]) => store(db, to, difference(db, keys))),
  command("sinterstore -3 write denyoom", ALL_KEYS, ({ db }, [to, ...keys]) => store(db, to, intersection(db, keys))),
  command("sintercard -3 readonly movablekeys", NO_KEYS, ({ db }, words) => {
    const { keys, options } = countedKeys(words, undefined, "ERR Number of keys can't be greater than number of args");
    const limit = options.takes("LIMIT") ? parseCount(options.word(), "ERR LIMIT can't be negative") : 0;
    options.end();
    const { length } = intersection(db, keys);
    return limit === 0 ? length : Math.min(limit, length);
  }),
];

function store(db: Db, key: string, members: readonly string[]): number {
  db.delete(key);
  if (members.length > 0) db.put(key, new SetValue(db.track(key), members));
  return members.length;
}
