import { Collection, HashValue, ListValue, SetValue } from "../data/collections.ts";
import type { Value } from "../data/database.ts";
import { NO_SUCH_KEY, ReplyError, SYNTAX } from "../data/reply-error.ts";
import { SortedSetValue } from "../data/sorted-set.ts";
import { StreamValue } from "../data/stream.ts";
import { parseInteger } from "../resp/numbers.ts";
import { OK, type Reply, Status } from "../resp/reply.ts";
import { ALL_KEYS, command, type Command, type Db, NO_KEYS, ONE_KEY, TWO_KEYS, type Words } from "./command.ts";
import { Options, TIME_MAX } from "./options.ts";
import { matcher } from "./pattern.ts";
import { scan } from "./scanning.ts";

const count = (keys: readonly string[], isCounted: (key: string) => boolean): number => keys.filter(isCounted).length;

export const KEY_COMMANDS: readonly Command[] = [
  command("del -2 write", ALL_KEYS, ({ db }, keys) => count(keys, (key) => db.delete(key))),
  command("unlink -2 write fast", ALL_KEYS, ({ db }, keys) => count(keys, (key) => db.delete(key))),
  command("exists -2 readonly fast", ALL_KEYS, ({ db }, keys) => count(keys, (key) => db.find(key) !== undefined)),
  command("touch -2 readonly fast", ALL_KEYS, ({ db }, keys) => count(keys, (key) => db.find(key) !== undefined)),
  command("type 2 readonly fast", ONE_KEY, ({ db }, [key]) => new Status(typeOf(db.find(key)?.value))),
  command("rename 3 write", TWO_KEYS, ({ db }, [from, to]) => {
    if (db.find(from) === undefined) throw new ReplyError(NO_SUCH_KEY);
    if (from !== to) move(db, { from, to, target: db });
    return OK;
  }),
  command("renamenx 3 write fast", TWO_KEYS, ({ db }, [from, to]) => {
    if (db.find(from) === undefined) throw new ReplyError(NO_SUCH_KEY);
    if (db.find(to) !== undefined) return 0;
    move(db, { from, to, target: db });
    return 1;
  }),
  command("move 3 write fast", ONE_KEY, ({ db, host }, [key, index]) => {
    const target = host.database(parseInteger(index, "ERR value is not an integer or out of range"));
    if (target === db) throw new ReplyError("ERR source and destination objects are the same");
    if (db.find(key) === undefined || target.find(key) !== undefined) return 0;
    move(db, { from: key, to: key, target });
    return 1;
  }),
  command("copy -3 write denyoom", TWO_KEYS, ({ db, host }, [from, to, ...rest]) => {
    const options = new Options(rest);
    let target = db;
    let isReplacing = false;
    while (!options.isEmpty) {
      if (options.takes("REPLACE")) isReplacing = true;
      else if (options.takes("DB")) target = host.database(parseInteger(options.word()));
      else throw new ReplyError(SYNTAX);
    }
    if (target === db && from === to) throw new ReplyError("ERR source and destination objects are the same");
    const entry = db.find(from);
    if (entry === undefined || (!isReplacing && target.find(to) !== undefined)) return 0;
    target.delete(to);
    target.put(to, copyOf(entry.value, target, to), entry.until);
    return 1;
  }),

  command("keys 2 readonly", NO_KEYS, ({ db }, [pattern]) => {
    const matches = matcher(pattern);
    return [...db.keys()].flatMap(([key]) => (matches(key) ? [key] : []));
  }),
  command("scan -2 readonly", NO_KEYS, ({ db }, [cursor, ...rest]) =>
    scan(db, cursor, rest, {
      names: () => db.entries.keys(),
      read: (key) => (db.find(key) === undefined ? undefined : [key]),
      findType: (key) => typeOf(db.find(key)?.value),
    }),
  ),
  command("randomkey 1 readonly", NO_KEYS, ({ db, host }) => {
    const keys = [...db.keys()];
    return keys.length === 0 ? null : (keys[host.random.integer(0, keys.length - 1)]?.[0] ?? null);
  }),
  command("dbsize 1 readonly fast", NO_KEYS, ({ db }) => db.size),
  command("flushdb -1 write", NO_KEYS, ({ db }, words) => {
    checkFlush(words);
    db.clear();
    return OK;
  }),
  command("flushall -1 write", NO_KEYS, ({ host }, words) => {
    checkFlush(words);
    for (const db of host.databases.values()) db.clear();
    if (host.settings.save.length > 0) host.snapshots.save();
    return OK;
  }),
];

function checkFlush(words: readonly string[]): void {
  const options = new Options(words);
  options.oneOf("ASYNC", "SYNC");
  options.end();
}

/** The type's name, as `TYPE` has it. */
export function typeOf(value: Value | undefined): string {
  if (value === undefined) return "none";
  if (typeof value === "string") return "string";
  if (value instanceof HashValue) return "hash";
  if (value instanceof ListValue) return "list";
  if (value instanceof SetValue) return "set";
  if (value instanceof SortedSetValue) return "zset";
  return value instanceof StreamValue ? "stream" : "none";
}

function copyOf(value: Value, db: Db, key: string): Value {
  return value instanceof Collection ? value.copy(db.track(key)) : value;
}

function move(db: Db, { from, to, target }: { from: string; to: string; target: Db }): void {
  const entry = db.find(from);
  if (entry === undefined) return;
  target.delete(to);
  target.put(to, copyOf(entry.value, target, to), entry.until);
  db.delete(from);
}

export const EXPIRY_COMMANDS: readonly Command[] = [
  command("expire -3 write fast", ONE_KEY, ({ db }, words) => expire(db, words, { name: "expire", unit: 1_000 })),
  command("pexpire -3 write fast", ONE_KEY, ({ db }, words) => expire(db, words, { name: "pexpire", unit: 1 })),
  command("expireat -3 write fast", ONE_KEY, ({ db }, words) =>
    expire(db, words, { name: "expireat", unit: 1_000, isMoment: true }),
  ),
  command("pexpireat -3 write fast", ONE_KEY, ({ db }, words) =>
    expire(db, words, { name: "pexpireat", unit: 1, isMoment: true }),
  ),
  command("ttl 2 readonly fast", ONE_KEY, ({ db }, [key]) =>
    until(db, key, (end) => Math.round((end - db.now) / 1_000)),
  ),
  command("pttl 2 readonly fast", ONE_KEY, ({ db }, [key]) => until(db, key, (end) => end - db.now)),
  command("expiretime 2 readonly fast", ONE_KEY, ({ db }, [key]) => until(db, key, (end) => Math.round(end / 1_000))),
  command("pexpiretime 2 readonly fast", ONE_KEY, ({ db }, [key]) => until(db, key, (end) => end)),
  command("persist 2 write fast", ONE_KEY, ({ db }, [key]) => {
    const entry = db.find(key);
    return entry !== undefined && entry.until !== Infinity && db.expire(key, Infinity) ? 1 : 0;
  }),
];

function until(db: Db, key: string, show: (end: number) => number): number {
  const entry = db.find(key);
  if (entry === undefined) return -2;
  return entry.until === Infinity ? -1 : show(entry.until);
}

interface ExpireForm {
  readonly name: string;
  readonly unit: number;
  readonly isMoment?: boolean;
}

function expire(db: Db, [key, text, ...rest]: Words, { name, unit, isMoment = false }: ExpireForm): Reply {
  const time = parseInteger(text) * unit;
  const end = isMoment ? time : db.now + time;
  if (Math.abs(end) >= TIME_MAX) throw new ReplyError(`ERR invalid expire time in '${name}' command`);
  const conditions = new Set<string>();
  const options = new Options(rest);
  while (!options.isEmpty) {
    const condition = options.oneOf("NX", "XX", "GT", "LT");
    if (condition === undefined) throw new ReplyError(`ERR Unsupported option ${options.word()}`);
    conditions.add(condition);
  }
  if (conditions.has("NX") && conditions.size > 1)
    throw new ReplyError("ERR NX and XX, GT or LT options at the same time are not compatible");
  if (conditions.has("GT") && conditions.has("LT"))
    throw new ReplyError("ERR GT and LT options at the same time are not compatible");
  const entry = db.find(key);
  if (entry === undefined) return 0;
  const old = entry.until;
  const isRefused =
    (conditions.has("NX") && old !== Infinity) ||
    (conditions.has("XX") && old === Infinity) ||
    (conditions.has("GT") && end <= old) ||
    (conditions.has("LT") && end >= old);
  return !isRefused && db.expire(key, end) ? 1 : 0;
}
