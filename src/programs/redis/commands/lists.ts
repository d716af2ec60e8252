import { ListValue } from "../data/collections.ts";
import { NO_SUCH_KEY, OUT_OF_RANGE, ReplyError, SYNTAX } from "../data/reply-error.ts";
import type { Wait } from "../engine/waiting.ts";
import { parseInteger } from "../resp/numbers.ts";
import { NO_ARRAY, OK, type Reply } from "../resp/reply.ts";
import { command, type Command, type Db, NO_KEYS, ONE_KEY, TWO_KEYS } from "./command.ts";
import { countedKeys, Options, parseCount, timeoutMs } from "./options.ts";
import { span } from "./strings.ts";
import { popFirst, popOrWait, type Pop } from "./popping.ts";

export type End = "left" | "right";

export const elementsOf = (db: Db, key: string): readonly string[] => db.read(key, ListValue)?.elements ?? [];

export const LIST_COMMANDS: readonly Command[] = [
  command("lpush -3 write denyoom fast", ONE_KEY, ({ db }, [key, ...words]) => push(db, key, "left", words)),
  command("rpush -3 write denyoom fast", ONE_KEY, ({ db }, [key, ...words]) => push(db, key, "right", words)),
  command("lpushx -3 write denyoom fast", ONE_KEY, ({ db }, [key, ...words]) =>
    elementsOf(db, key).length === 0 ? 0 : push(db, key, "left", words),
  ),
  command("rpushx -3 write denyoom fast", ONE_KEY, ({ db }, [key, ...words]) =>
    elementsOf(db, key).length === 0 ? 0 : push(db, key, "right", words),
  ),
  command("lpop -2 write fast", ONE_KEY, ({ db }, [key, ...rest]) => popSome(db, key, "left", rest)),
  command("rpop -2 write fast", ONE_KEY, ({ db }, [key, ...rest]) => popSome(db, key, "right", rest)),
  command("llen 2 readonly fast", ONE_KEY, ({ db }, [key]) => elementsOf(db, key).length),
  command("lrange 4 readonly", ONE_KEY, ({ db }, [key, start, end]) => {
    const first = parseInteger(start);
    const last = parseInteger(end);
    const elements = elementsOf(db, key);
    return elements.slice(...span(elements.length, first, last));
  }),
  command("lindex 3 readonly", ONE_KEY, ({ db }, [key, index]) => {
    const elements = elementsOf(db, key);
    return elements.length === 0 ? null : (elements.at(parseInteger(index)) ?? null);
  }),
  command("lset 4 write denyoom", ONE_KEY, ({ db }, [key, text, value]) => {
    const list = db.read(key, ListValue);
    if (list === undefined) throw new ReplyError(NO_SUCH_KEY);
    const index = parseInteger(text);
    const place = index < 0 ? list.size + index : index;
    if (place < 0 || place >= list.size) throw new ReplyError(OUT_OF_RANGE);
    list.set(place, value);
    return OK;
  }),
  command("linsert 5 write denyoom", ONE_KEY, ({ db }, [key, where, pivot, value]) => {
    const side = where.toUpperCase();
    if (side !== "BEFORE" && side !== "AFTER") throw new ReplyError(SYNTAX);
    const list = db.read(key, ListValue);
    if (list === undefined) return 0;
    const at = list.elements.indexOf(pivot);
    if (at < 0) return -1;
    list.replace(list.elements.toSpliced(side === "BEFORE" ? at : at + 1, 0, value));
    return list.size;
  }),
  command("lrem 4 write", ONE_KEY, ({ db }, [key, text, value]) => {
    const count = parseInteger(text);
    return db.update(key, ListValue, (list) => remove(list, value, count));
  }),
  command("ltrim 4 write", ONE_KEY, ({ db }, [key, start, end]) => {
    const first = parseInteger(start);
    const last = parseInteger(end);
    db.update(key, ListValue, (list) => {
      const kept = list.elements.slice(...span(list.size, first, last));
      // Redis counts it as a write even if it removes nothing.
      if (list.size > 0) list.replace(kept);
    });
    return OK;
  }),
  command("lpos -3 readonly", ONE_KEY, ({ db }, [key, value, ...rest]) =>
    positions(() => elementsOf(db, key), value, rest),
  ),
];

export function push(db: Db, key: string, end: End, elements: readonly string[]): number {
  return db.update(key, ListValue, (list) => {
    for (const element of elements) list.push(end, element);
    return list.size;
  });
}

export function pop(db: Db, key: string, end: End, count: number): string[] {
  if (db.read(key, ListValue) === undefined) return [];
  return db.update(key, ListValue, (list) =>
    Array.from({ length: Math.min(count, list.size) }, () => list.pop(end) as string),
  );
}

function popSome(db: Db, key: string, end: End, rest: readonly string[]): Reply {
  const [text] = rest;
  if (rest.length > 1)
    throw new ReplyError(`ERR wrong number of arguments for '${end === "left" ? "lpop" : "rpop"}' command`);
  if (text === undefined) return pop(db, key, end, 1)[0] ?? null;
  const count = parseCount(text);
  return db.read(key, ListValue) === undefined ? NO_ARRAY : pop(db, key, end, count);
}

function remove(list: ListValue, value: string, count: number): number {
  let left = count === 0 ? Infinity : Math.abs(count);
  const all = list.elements.filter((element) => element === value).length;
  const removed = Math.min(left, all);
  if (removed === 0) return 0;
  // From the end: those before are kept until only `removed` are left.
  let kept = count < 0 ? all - removed : 0;
  list.replace(list.elements.filter((element) => element !== value || kept-- > 0 || left-- <= 0));
  return removed;
}

function positions(read: () => readonly string[], value: string, words: readonly string[]): Reply {
  const options = new Options(words);
  let rank = 1;
  let length = 0;
  let count: number | undefined;
  while (!options.isEmpty) {
    if (options.takes("RANK")) {
      rank = parseInteger(options.word());
      if (rank === 0)
        throw new ReplyError(
          "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
        );
    } else if (options.takes("COUNT")) count = parseCount(options.word(), "ERR COUNT can't be negative");
    else if (options.takes("MAXLEN")) length = parseCount(options.word(), "ERR MAXLEN can't be negative");
    else throw new ReplyError(SYNTAX);
  }
  const elements = read();
  const found: number[] = [];
  const wanted = count === 0 ? Infinity : (count ?? 1);
  let skipped = Math.abs(rank) - 1;
  const steps = length === 0 ? elements.length : Math.min(length, elements.length);
  for (let step = 0; step < steps && found.length < wanted; step++) {
    const at = rank > 0 ? step : elements.length - 1 - step;
    if (elements[at] === value && skipped-- <= 0) found.push(at);
  }
  return count === undefined ? (found[0] ?? null) : found;
}

/** Commands that pop from one of several lists or move between lists, with their blocking variants. */
export const LIST_MOVE_COMMANDS: readonly Command[] = [
  command(
    "lmove 5 write denyoom",
    TWO_KEYS,
    ({ db }, [from, to, take, put]) => moved(db, { from, to, take: endOf(take), put: endOf(put) }) ?? null,
  ),
  command(
    "rpoplpush 3 write denyoom",
    TWO_KEYS,
    ({ db }, [from, to]) => moved(db, { from, to, take: "right", put: "left" }) ?? null,
  ),
  command("blmove 6 write denyoom noscript blocking", TWO_KEYS, ({ db }, [from, to, take, put, timeout]) =>
    blockingMove(db, { from, to, take: endOf(take), put: endOf(put) }, timeout),
  ),
  command("brpoplpush 4 write denyoom noscript blocking", TWO_KEYS, ({ db }, [from, to, timeout]) =>
    blockingMove(db, { from, to, take: "right", put: "left" }, timeout),
  ),
  command("blpop -3 write noscript blocking", [1, -2, 1], ({ db }, words) => blockingPop(db, "left", words)),
  command("brpop -3 write noscript blocking", [1, -2, 1], ({ db }, words) => blockingPop(db, "right", words)),
  command("lmpop -4 write movablekeys", NO_KEYS, ({ db }, words) => popFirst(multiPop(db, words)) ?? NO_ARRAY),
  command("blmpop -5 write blocking movablekeys", NO_KEYS, ({ db }, [timeout, ...words]) =>
    popOrWait(db, multiPop(db, words), { timeoutMs: timeoutMs(timeout) }),
  ),
];

function endOf(word: string): End {
  const end = word.toLowerCase();
  if (end === "left" || end === "right") return end;
  throw new ReplyError(SYNTAX);
}

interface Move {
  readonly from: string;
  readonly to: string;
  readonly take: End;
  readonly put: End;
}

function moved(db: Db, { from, to, take, put }: Move): string | undefined {
  if (db.read(from, ListValue) === undefined) return undefined;
  db.read(to, ListValue);
  const [element] = pop(db, from, take, 1);
  if (element !== undefined) push(db, to, put, [element]);
  return element;
}

function blockingMove(db: Db, move: Move, timeout: string): Reply | Wait {
  const source = { keys: [move.from], type: ListValue, take: () => moved(db, move) };
  return popOrWait(db, source, { timeoutMs: timeoutMs(timeout), atOnce: null });
}

function blockingPop(db: Db, end: End, words: readonly string[]): Reply | Wait {
  const take = (key: string): Reply | undefined => {
    const [element] = pop(db, key, end, 1);
    return element === undefined ? undefined : [key, element];
  };
  const source: Pop = { keys: words.slice(0, -1), type: ListValue, take, narrow: (key) => [key, "0"] };
  return popOrWait(db, source, { timeoutMs: timeoutMs(words.at(-1) ?? "") });
}

function multiPop(db: Db, words: readonly string[]): Pop {
  const { keys, options } = countedKeys(words);
  const end = endOf(options.word());
  const count = options.takes("COUNT") ? parseInteger(options.word(), "ERR count should be greater than 0") : 1;
  if (count < 1) throw new ReplyError("ERR count should be greater than 0");
  options.end();
  return {
    keys,
    type: ListValue,
    take: (key) => (db.read(key, ListValue) === undefined ? undefined : [key, pop(db, key, end, count)]),
    narrow: (key) => ["0", "1", key, end, "COUNT", String(count)],
  };
}
