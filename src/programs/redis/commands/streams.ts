import { NO_SUCH_KEY, ReplyError, SYNTAX } from "../data/reply-error.ts";
import {
  compareIds,
  FIRST_ID,
  idText,
  LAST_ID,
  SEQ_MAX,
  type StreamEntry,
  type StreamId,
  StreamValue,
} from "../data/stream.ts";
import { Wait } from "../engine/waiting.ts";
import { parseInteger } from "../resp/numbers.ts";
import { NO_ARRAY, OK, type Reply, Table } from "../resp/reply.ts";
import { command, type Command, NO_KEYS, ONE_KEY, type Words, type Db } from "./command.ts";
import { Options, parseCount, parseTimeoutMs } from "./options.ts";

const INVALID = "ERR Invalid stream ID specified as stream command argument";

/** @param seq  Default for a missing second number. @throws {ReplyError} */
export function parseId(text: string, seq = 0): StreamId {
  const match = /^(\d{1,16})(?:-(\d{1,16}))?$/.exec(text);
  if (match === null) throw new ReplyError(INVALID);
  return { ms: Number(match[1]), seq: match[2] === undefined ? seq : Number(match[2]) };
}

/** A limit of a range: `-`, `+`, an id, or `(` and an id that is not in it. */
export function parseLimit(text: string, side: "first" | "last"): StreamId {
  if (text === "-") return FIRST_ID;
  if (text === "+") return LAST_ID;
  const isOpen = text.startsWith("(");
  const id = parseId(isOpen ? text.slice(1) : text, side === "first" ? 0 : SEQ_MAX);
  if (!isOpen) return id;
  return side === "first" ? { ms: id.ms, seq: id.seq + 1 } : before(id);
}

function before({ ms, seq }: StreamId): StreamId {
  return seq > 0 ? { ms, seq: seq - 1 } : { ms: ms - 1, seq: SEQ_MAX };
}

/** Creates the id of a new entry from `*`, `MS-*` or a complete id. @throws {ReplyError} */
function nextId(text: string, last: StreamId, now: number): StreamId {
  if (text === "*") return now > last.ms ? { ms: now, seq: 0 } : { ms: last.ms, seq: last.seq + 1 };
  const isOpen = text.endsWith("-*");
  const id = parseId(isOpen ? text.slice(0, -2) : text);
  const chosen = isOpen ? { ms: id.ms, seq: id.ms === last.ms ? last.seq + 1 : id.ms === 0 ? 1 : 0 } : id;
  if (compareIds(chosen, FIRST_ID) === 0) throw new ReplyError("ERR The ID specified in XADD must be greater than 0-0");
  if (compareIds(chosen, last) <= 0)
    throw new ReplyError("ERR The ID specified in XADD is equal or smaller than the target stream top item");
  return chosen;
}

export function shownEntry({ id, fields }: StreamEntry): Reply {
  return [idText(id), fields];
}

export const STREAM_COMMANDS: readonly Command[] = [
  command("xadd -5 write denyoom fast", ONE_KEY, ({ db }, [key, ...words]) => add(db, key, words)),
  command("xlen 2 readonly fast", ONE_KEY, ({ db }, [key]) => db.read(key, StreamValue)?.size ?? 0),
  command("xrange -4 readonly", ONE_KEY, ({ db }, [key, first, last, ...rest]) =>
    range(db, key, { first, last, rest }),
  ),
  command("xrevrange -4 readonly", ONE_KEY, ({ db }, [key, last, first, ...rest]) =>
    range(db, key, { first, last, rest, isReverse: true }),
  ),
  command("xdel -3 write fast", ONE_KEY, ({ db }, [key, ...words]) => {
    const stream = db.read(key, StreamValue);
    if (stream === undefined) return 0;
    const ids = new Set(words.map((word) => idText(parseId(word))));
    const kept = stream.entries.filter(({ id }) => !ids.has(idText(id)));
    const removed = stream.size - kept.length;
    if (removed > 0) stream.replace(kept);
    return removed;
  }),
  command("xtrim -4 write", ONE_KEY, ({ db }, [key, ...words]) => {
    const options = new Options(words);
    const trim = takeTrim(options);
    if (trim === undefined) throw new ReplyError(SYNTAX);
    options.end();
    const stream = db.read(key, StreamValue);
    return stream === undefined ? 0 : trim(stream);
  }),
  command("xsetid -3 write denyoom fast", ONE_KEY, ({ db }, [key, text, ...rest]) => {
    const id = parseId(text);
    const options = new Options(rest);
    // These only set counters of XINFO that the server does not keep.
    while (options.oneOf("ENTRIESADDED", "MAXDELETEDID") !== undefined) options.word();
    options.end();
    const stream = db.read(key, StreamValue);
    if (stream === undefined) throw new ReplyError(NO_SUCH_KEY);
    if (compareIds(id, stream.entries.at(-1)?.id ?? FIRST_ID) < 0)
      throw new ReplyError("ERR The ID specified in XSETID is smaller than the target stream top item");
    stream.setLastId(id);
    return OK;
  }),
  command("xread -4 readonly blocking movablekeys", NO_KEYS, ({ db }, words) => read(db, words)),
];

/** @returns the number of removed entries. */
type Trim = (stream: StreamValue) => number;

/** Consumes `MAXLEN` or `MINID` with its arguments. `~` trims exactly, like `=`. */
function takeTrim(options: Options): Trim | undefined {
  const how = options.oneOf("MAXLEN", "MINID");
  if (how === undefined) return undefined;
  const sign = options.oneOf("~", "=");
  const text = options.word();
  const threshold = how === "MAXLEN" ? parseCount(text, "ERR The MAXLEN argument must be >= 0.") : parseId(text);
  if (options.takes("LIMIT")) {
    parseCount(options.word(), "ERR The LIMIT argument must be >= 0.");
    if (sign !== "~") throw new ReplyError("ERR syntax error, LIMIT cannot be used without the special ~ option");
  }
  return (stream) => {
    const first =
      typeof threshold === "number"
        ? Math.max(0, stream.size - threshold)
        : stream.entries.filter(({ id }) => compareIds(id, threshold) < 0).length;
    if (first > 0) stream.replace(stream.entries.slice(first));
    return first;
  };
}

function add(db: Db, key: string, words: readonly string[]): Reply {
  const options = new Options(words);
  const mayCreate = !options.takes("NOMKSTREAM");
  const trim = takeTrim(options);
  const text = options.word();
  const fields = options.rest;
  if (fields.length === 0 || fields.length % 2 !== 0)
    throw new ReplyError("ERR wrong number of arguments for 'xadd' command");
  const last = db.read(key, StreamValue)?.lastId ?? FIRST_ID;
  const id = nextId(text, last, db.now);
  if (!mayCreate && db.find(key) === undefined) return null;
  db.update(key, StreamValue, (stream) => {
    stream.add({ id, fields });
    trim?.(stream);
  });
  db.markReady(key);
  return idText(id);
}

function range(
  db: Db,
  key: string,
  {
    first,
    last,
    rest,
    isReverse = false,
  }: { first: string; last: string; rest: readonly string[]; isReverse?: boolean },
): Reply {
  const limits = [parseLimit(first, "first"), parseLimit(last, "last")] as const;
  const options = new Options(rest);
  const count = options.takes("COUNT") ? parseInteger(options.word()) : -1;
  options.end();
  const entries = [...(db.read(key, StreamValue)?.between(...limits) ?? [])];
  if (isReverse) entries.reverse();
  if (count === 0) return NO_ARRAY;
  return entries.slice(0, count < 0 ? undefined : count).map(shownEntry);
}

/** Limit on the entries for a reader that has waited, and gave no `COUNT`. */
export const BLOCKED_COUNT_DEFAULT = 1_000;

/** Common arguments of `XREAD` and `XREADGROUP`. */
export interface ReadForm {
  readonly keys: readonly string[];
  readonly ids: readonly string[];
  /** Limit on the entries of each stream. */
  readonly count: number | undefined;
  /** `undefined` for a non-blocking read. */
  readonly blockMs: number | undefined;
  readonly isUnacknowledged: boolean;
}

export function takeReadForm(options: Options, command: string): ReadForm {
  let count: number | undefined;
  let blockMs: number | undefined;
  let isUnacknowledged = false;
  while (!options.takes("STREAMS")) {
    if (options.takes("COUNT")) count = Math.max(0, parseInteger(options.word())) || undefined;
    else if (options.takes("BLOCK")) blockMs = parseTimeoutMs(options.word());
    else if (command === "xreadgroup" && options.takes("NOACK")) isUnacknowledged = true;
    else throw new ReplyError(SYNTAX);
  }
  const { rest } = options;
  if (rest.length === 0 || rest.length % 2 !== 0)
    throw new ReplyError(
      `ERR Unbalanced '${command}' list of streams: for each stream key an ID or '${command === "xread" ? "$" : ">"}' must be specified.`,
    );
  const half = rest.length / 2;
  return { keys: rest.slice(0, half), ids: rest.slice(half), count, blockMs, isUnacknowledged };
}

function read(db: Db, words: Words): Reply | Wait {
  const { keys, ids, count, blockMs } = takeReadForm(new Options(words), "xread");
  if (ids.includes(">"))
    throw new ReplyError(
      "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.",
    );
  const after = ids.map((text, i): StreamId => {
    const stream = db.read(keys[i] as string, StreamValue);
    return text === "$" ? (stream?.lastId ?? FIRST_ID) : parseId(text);
  });
  const readAfter = (key: string, i: number, limit: number | undefined): readonly StreamEntry[] => {
    const entries = db.read(key, StreamValue)?.after(after[i] as StreamId) ?? [];
    return entries.slice(0, limit);
  };
  const found = shownStreams(keys.map((key, i) => [key, readAfter(key, i, count)]));
  if (found !== undefined || blockMs === undefined) return found ?? NO_ARRAY;
  const serve = (key: string): Reply | undefined => {
    const i = keys.indexOf(key);
    const stream = db.find(key)?.value;
    if (!(stream instanceof StreamValue) || compareIds(stream.lastId, after[i] as StreamId) <= 0) return undefined;
    // The new entries may have been deleted again, and the list is then empty.
    return new Table([[key, readAfter(key, i, count ?? BLOCKED_COUNT_DEFAULT).map(shownEntry)]]);
  };
  return new Wait({ awaited: { keys, type: StreamValue, serve }, timeoutMs: blockMs, late: NO_ARRAY });
}

/** Reply with the non-empty streams; nil if there are none. */
export function shownStreams(
  streams: readonly (readonly [key: string, entries: readonly StreamEntry[]])[],
): Reply | undefined {
  const found = streams.filter(([, entries]) => entries.length > 0);
  return found.length === 0 ? undefined : new Table(found.map(([key, entries]) => [key, entries.map(shownEntry)]));
}
