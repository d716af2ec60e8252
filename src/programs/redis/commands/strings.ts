import { NOT_A_FLOAT, ReplyError, SYNTAX } from "../data/reply-error.ts";
import { addDecimals, isInt64, parseFloat64, parseInt64, parseInteger } from "../resp/numbers.ts";
import { OK, type Reply } from "../resp/reply.ts";
import { ALL_KEYS, type Call, command, type Command, ONE_KEY, type Words, type Db } from "./command.ts";
import { Options, takeExpiry, toEnd } from "./options.ts";

const TEXT_MAX = 512 * 1_024 * 1_024;
const OVERFLOW = "ERR increment or decrement would overflow";

export const STRING_COMMANDS: readonly Command[] = [
  command("get 2 readonly fast", ONE_KEY, ({ db }, [key]) => db.text(key) ?? null),
  command("set -3 write denyoom", ONE_KEY, ({ db }, [key, value, ...rest]) => set(db, key, value, rest)),
  command("setnx 3 write denyoom fast", ONE_KEY, ({ db }, [key, value]) => {
    if (db.find(key) !== undefined) return 0;
    db.put(key, value);
    return 1;
  }),
  command("setex 4 write denyoom", ONE_KEY, ({ db }, [key, seconds, value]) => {
    db.put(key, value, toEnd(seconds, { unit: "EX", now: db.now, command: "setex" }));
    return OK;
  }),
  command("psetex 4 write denyoom", ONE_KEY, ({ db }, [key, ms, value]) => {
    db.put(key, value, toEnd(ms, { unit: "PX", now: db.now, command: "psetex" }));
    return OK;
  }),
  command("getset 3 write denyoom fast", ONE_KEY, ({ db }, [key, value]) => {
    const old = db.text(key) ?? null;
    db.put(key, value);
    return old;
  }),
  command("getdel 2 write fast", ONE_KEY, ({ db }, [key]) => {
    const old = db.text(key) ?? null;
    db.delete(key);
    return old;
  }),
  command("getex -2 write fast", ONE_KEY, ({ db }, [key, ...rest]) => {
    const options = new Options(rest);
    const until = options.takes("PERSIST") ? Infinity : takeExpiry(options, db.now, "getex");
    options.end();
    const value = db.text(key) ?? null;
    if (until !== undefined) db.expire(key, until);
    return value;
  }),
  command("strlen 2 readonly fast", ONE_KEY, ({ db }, [key]) => db.text(key)?.length ?? 0),
  command("append 3 write denyoom fast", ONE_KEY, ({ db }, [key, more]) => amend(db, key, (db.text(key) ?? "") + more)),
  command("incr 2 write denyoom fast", ONE_KEY, (call, [key]) => add(call, key, 1n)),
  command("decr 2 write denyoom fast", ONE_KEY, (call, [key]) => add(call, key, -1n)),
  command("incrby 3 write denyoom fast", ONE_KEY, (call, [key, by]) => add(call, key, parseInt64(by))),
  command("decrby 3 write denyoom fast", ONE_KEY, (call, [key, text]) => {
    const by = parseInt64(text);
    if (!isInt64(-by)) throw new ReplyError("ERR decrement would overflow");
    return add(call, key, -by);
  }),
  command("incrbyfloat 3 write denyoom fast", ONE_KEY, ({ db }, [key, by]) => {
    const sum = addFloats(db.text(key) ?? "0", by, NOT_A_FLOAT);
    db.amend(key, sum);
    return sum;
  }),
  command("mget -2 readonly fast", ALL_KEYS, ({ db }, keys) => keys.map((key) => textOrNone(db.find(key)?.value))),
  command("mset -3 write denyoom", [1, -1, 2], ({ db }, words) => {
    for (const [key, value] of pairs(words, "mset")) db.put(key, value);
    return OK;
  }),
  command("msetnx -3 write denyoom", [1, -1, 2], ({ db }, words) => {
    const all = pairs(words, "msetnx");
    if (all.some(([key]) => db.find(key) !== undefined)) return 0;
    for (const [key, value] of all) db.put(key, value);
    return 1;
  }),
  command("getrange 4 readonly", ONE_KEY, ({ db }, [key, start, end]) => range(db, key, [start, end])),
  command("substr 4 readonly", ONE_KEY, ({ db }, [key, start, end]) => range(db, key, [start, end])),
  command("setrange 4 write denyoom", ONE_KEY, ({ db }, [key, text, value]) => {
    const start = parseInteger(text);
    if (start < 0) throw new ReplyError("ERR offset is out of range");
    const old = db.text(key) ?? "";
    if (value === "") return old.length;
    checkLength(start + value.length);
    return amend(db, key, old.slice(0, start).padEnd(start, "\0") + value + old.slice(start + value.length));
  }),
];

function textOrNone(value: unknown): string | null {
  return typeof value === "string" ? value : null;
}

function set(db: Db, key: string, value: string, words: readonly string[]): Reply {
  let condition: "NX" | "XX" | undefined;
  let isKept = false;
  let isAsked = false;
  let until: number | undefined;
  const options = new Options(words);
  const once = (isFree: boolean): void => {
    if (!isFree) throw new ReplyError(SYNTAX);
  };
  while (!options.isEmpty) {
    const name = options.oneOf("NX", "XX", "GET", "KEEPTTL");
    if (name === "GET") isAsked = true;
    else if (name === "KEEPTTL") {
      once(until === undefined);
      isKept = true;
    } else if (name !== undefined) {
      once(condition === undefined || condition === name);
      condition = name;
    } else {
      const end = takeExpiry(options, db.now, "set");
      once(end !== undefined && until === undefined && !isKept);
      until = end;
    }
  }
  const old = isAsked ? (db.text(key) ?? null) : undefined;
  const entry = db.find(key);
  if (condition !== undefined && (entry === undefined) !== (condition === "NX")) return old ?? null;
  db.put(key, value, until ?? (isKept ? entry?.until : undefined));
  return old === undefined ? OK : old;
}

function amend(db: Db, key: string, value: string): number {
  checkLength(value.length);
  db.amend(key, value);
  return value.length;
}

function checkLength(length: number): void {
  if (length > TEXT_MAX) throw new ReplyError("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
}

function add({ db }: Call, key: string, by: bigint): bigint {
  const sum = addIntegers(db.text(key) ?? "0", by);
  db.amend(key, sum.toString());
  return sum;
}

/** @throws {ReplyError} */
export function addIntegers(text: string, by: bigint, errorText?: string): bigint {
  const sum = parseInt64(text, errorText) + by;
  if (!isInt64(sum)) throw new ReplyError(OVERFLOW);
  return sum;
}

/** @throws {ReplyError} */
export function addFloats(text: string, by: string, errorText: string): string {
  parseFloat64(text, errorText);
  parseFloat64(by);
  const sum = addDecimals(text, by);
  if (sum === undefined) throw new ReplyError("ERR increment would produce NaN or Infinity");
  return sum;
}

function pairs(words: readonly string[], command: string): readonly (readonly [string, string])[] {
  if (words.length % 2 !== 0) throw new ReplyError(`ERR wrong number of arguments for '${command}' command`);
  const found: [string, string][] = [];
  for (let i = 0; i < words.length; i += 2) found.push([words[i] as string, words[i + 1] as string]);
  return found;
}

/** Converts an inclusive range, whose negative indexes count from the end, to a half-open one. */
export function span(length: number, start: number, end: number): readonly [from: number, to: number] {
  const from = Math.max(0, start < 0 ? length + start : start);
  const to = Math.min(length, (end < 0 ? length + end : end) + 1);
  return [Math.min(from, length), Math.max(from, to, 0)];
}

function range(db: Db, key: string, [first, last]: readonly [string, string]): string {
  const start = parseInteger(first);
  const end = parseInteger(last);
  const text = db.text(key) ?? "";
  if (start < 0 && end < 0 && start > end) return "";
  return text.slice(...span(text.length, start, Math.max(end, -text.length)));
}

const PLACE = "ERR bit offset is not an integer or out of range";
/** Largest bit offset in a string. */
const BIT_OFFSET_MAX = 4_294_967_295;

export const BIT_COMMANDS: readonly Command[] = [
  command("getbit 3 readonly fast", ONE_KEY, ({ db }, [key, text]) => {
    const place = placeOf(text);
    return bitAt(db.text(key) ?? "", place);
  }),
  command("setbit 4 write denyoom", ONE_KEY, ({ db }, [key, text, bit]) => {
    const place = placeOf(text);
    if (bit !== "0" && bit !== "1") throw new ReplyError("ERR bit is not an integer or out of range");
    const byte = Math.floor(place / 8);
    const old = (db.text(key) ?? "").padEnd(byte + 1, "\0");
    const mask = 128 >> (place % 8);
    const code = bit === "1" ? old.charCodeAt(byte) | mask : old.charCodeAt(byte) & ~mask;
    db.amend(key, old.slice(0, byte) + String.fromCharCode(code) + old.slice(byte + 1));
    return bitAt(old, place);
  }),
  command("bitcount -2 readonly", ONE_KEY, ({ db }, words) => countBits(db, words)),
];

function placeOf(text: string): number {
  const place = parseInteger(text, PLACE);
  if (place < 0 || place > BIT_OFFSET_MAX) throw new ReplyError(PLACE);
  return place;
}

function bitAt(text: string, place: number): number {
  const byte = Math.floor(place / 8);
  return byte < text.length && (text.charCodeAt(byte) & (128 >> (place % 8))) !== 0 ? 1 : 0;
}

function countBits(db: Db, [key, ...rest]: Words): number {
  const options = new Options(rest);
  const limits = options.isEmpty ? undefined : ([parseInteger(options.word()), parseInteger(options.word())] as const);
  const isInBits = options.oneOf("BYTE", "BIT") === "BIT";
  if (options.rest.length > 0) throw new ReplyError(SYNTAX);
  const text = db.text(key) ?? "";
  const length = isInBits ? text.length * 8 : text.length;
  const [from, to] = span(length, ...(limits ?? [0, -1]));
  const step = isInBits ? 1 : 8;
  let count = 0;
  for (let place = from * step; place < to * step; place++) count += bitAt(text, place);
  return count;
}
