// Keyspace notifications, derived from a command and from the keys that it wrote.
// @see redis.io, Redis keyspace notifications.

import type { Db } from "../commands/command.ts";
import { StreamValue } from "../data/stream.ts";

/** A key that a command wrote, with its state before. */
export interface WrittenKey {
  readonly database: number;
  readonly db: Db;
  readonly key: string;
  readonly isNew: boolean;
  /** Entries and consumers of a stream. */
  readonly entries: number;
  readonly consumers: number;
}

export interface KeyEvent {
  /** The letter of `notify-keyspace-events` that enables it. */
  readonly type: string;
  readonly name: string;
  readonly database: number;
  readonly key: string;
}

/** Commands by the letter of their event. It has the command's name, or the one after the colon. */
const COMMANDS: Readonly<Record<string, string>> = {
  $: `set setnx:set setex:set psetex:set getset:set append setrange setbit incrby incr:incrby
    decr:incrby decrby:incrby incrbyfloat`,
  g: "copy:copy_to persist getex:expire expire pexpire:expire expireat:expire pexpireat:expire",
  h: "hset hmset:hset hsetnx:hset hdel hincrby hincrbyfloat",
  l: "lpush lpushx:lpush rpush rpushx:rpush lpop blpop:lpop rpop brpop:rpop lset linsert lrem ltrim",
  s: "sadd srem spop sunionstore sinterstore sdiffstore",
  z: `zadd zincrby:zincr zrem zpopmin bzpopmin:zpopmin zpopmax bzpopmax:zpopmax zremrangebyrank zremrangebyscore
    zremrangebylex zrangestore zunionstore zinterstore zdiffstore`,
  t: `xadd xdel xtrim xsetid xgroup|create xgroup|setid xgroup|destroy xgroup|delconsumer`,
};

/** An event is written as its letter and its name: `lrpush`. */
const EVENTS: ReadonlyMap<string, string> = new Map(
  Object.entries(COMMANDS).flatMap(([type, text]) =>
    text.split(/\s+/).map((entry) => {
      const [command = "", name = command.replace("|", "-")] = entry.split(":");
      return [command, type + name] as const;
    }),
  ),
);

/** Records the state of a key before its first write in a command. */
export function describeWrite(database: number, db: Db, key: string): WrittenKey {
  const value = db.peek(key)?.value;
  const entries = value instanceof StreamValue ? value.size : 0;
  return { database, db, key, isNew: value === undefined, entries, consumers: countConsumers(db, key) };
}

/** @param written  In the order of their first writes. */
export function listEvents(command: string, words: readonly string[], written: readonly WrittenKey[]): KeyEvent[] {
  if (command.startsWith("flush")) return [];
  const events: KeyEvent[] = [];
  const add = ({ database, key }: WrittenKey, ...names: readonly string[]): void => {
    for (const name of names) events.push({ type: name.slice(0, 1), name: name.slice(1), database, key });
  };
  const isGone = ({ db, key }: WrittenKey): boolean => db.peek(key) === undefined;
  const addNew = (one: WrittenKey): void => add(one, ...(one.isNew && !isGone(one) ? ["nnew"] : []));
  const addDel = (one: WrittenKey): void => add(one, ...(isGone(one) ? ["gdel"] : []));
  const [first, second = first] = written;
  if (first === undefined || second === undefined) return [];
  const options = words.map((word) => word.toLowerCase());
  if (/^(?:rename|renamenx|move)$/.test(command)) {
    const verb = command.replace("nx", "");
    add(first, "nnew");
    add(second, `g${verb}_from`);
    add(first, `g${verb}_to`);
  } else if (/^b?(?:lmove|rpoplpush)$/.test(command)) {
    const [from, to] = command.endsWith("lmove") ? [options[3]?.[0], options[4]?.[0]] : ["r", "l"];
    addNew(second);
    add(second, `l${to ?? ""}push`);
    add(first, `l${from ?? ""}pop`);
    addDel(first);
  } else if (command === "smove") {
    add(first, "ssrem");
    addDel(first);
    if (second !== first) addNew(second);
    if (second !== first) add(second, "ssadd");
  } else if (command.startsWith("mset")) {
    // A key that is given twice has two events.
    const left = new Map(written.map((one) => [one.key, one]));
    for (const key of words.filter((_word, at) => at % 2 === 1)) {
      const one = left.get(key);
      if (one !== undefined) addNew(one);
      left.delete(key);
      add({ ...first, key }, "$set");
    }
  } else
    for (const one of written) {
      addNew(command === "copy" ? { ...one, isNew: true } : one);
      add(one, ...nameEvents(command, options, one));
      addDel(one);
    }
  return events;
}

/** The events of a command for one key, without `new` and `del`. */
function nameEvents(command: string, options: readonly string[], written: WrittenKey): readonly string[] {
  const entry = written.db.peek(written.key);
  const event = EVENTS.get(command);
  if (/^b?[lz]mpop$/.test(command)) {
    const at = command.startsWith("b") ? 2 : 1;
    const side = options[at + 1 + Number(options[at])] ?? "";
    return [command.endsWith("lmpop") ? `l${side.slice(0, 1)}pop` : `zzpop${side}`];
  }
  if (countConsumers(written.db, written.key) > written.consumers && command !== "copy")
    return ["txgroup-createconsumer"];
  if (event === undefined || (entry === undefined && (event === "gexpire" || command.endsWith("store")))) return [];
  if (event === "gexpire" && entry?.until === Infinity) return ["gpersist"];
  if (event === "$set" && entry?.until !== Infinity && !options.slice(3).includes("keepttl")) return [event, "gexpire"];
  if (command === "zadd" && options.slice(2, -2).includes("incr") && Number.isNaN(Number(options[2])))
    return ["zzincr"];
  if (entry?.value instanceof StreamValue && command === "xadd" && entry.value.size <= written.entries)
    return [event, "txtrim"];
  return [event];
}

function countConsumers(db: Db, key: string): number {
  const value = db.peek(key)?.value;
  return value instanceof StreamValue ? [...value.groups.values()].reduce((n, one) => n + one.consumers.size, 0) : 0;
}
