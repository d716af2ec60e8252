// Copies the keys of a real Redis database into a file for `init`, and reads such files. Omits: streams, and the types of modules.
import { z } from "zod";
import type { LoadContext } from "../../../lab/pack/program.ts";
import type { Image } from "../../../system/programs/redis/persistence/image.ts";
import { createInitError, readInitScripts, type InitFormat } from "../../host/init-scripts.ts";
import type { StoreCopier, Wire } from "../../host/store-copy.ts";
import { RespParser, type RespValue } from "../resp-parser.ts";

type Send = (commands: readonly (readonly string[])[]) => Promise<RespValue[]>;
type StoredValue = Image[number][2];

const PORT = 6_379;
/** A guess, since Redis knows only the memory of all its databases together. */
const BYTES_PER_KEY = 200;
/** The command that reads a whole value, by its type. The key follows its first word. */
const READS: Readonly<Record<string, readonly [string, ...string[]]>> = {
  string: ["GET"],
  list: ["LRANGE", "0", "-1"],
  set: ["SMEMBERS"],
  hash: ["HGETALL"],
  zset: ["ZRANGE", "0", "-1", "WITHSCORES"],
};

/** The first expiry that was computed for each key. A later reading differs from it by the time that the reading took. */
const expiries = new Map<string, number>();
const EXPIRY_TOLERANCE_MS = 1_000;

export const redisCopier: StoreCopier = {
  extension: "json",
  port: PORT,
  async list(wire, { user, password, database }) {
    const send: Send = (commands) => exchange(wire, commands);
    const logIn = password === undefined ? [] : [["AUTH", ...(user === undefined ? [] : [user]), password]];
    const replies = await send([...logIn.map((words) => words.map(encodeUtf8)), ["SELECT", database], ["DBSIZE"]]);
    const count = Number(replies.at(-1)?.text);
    const read = async () => {
      const image = await readImage(send, Number(database));
      return { text: image.length === 0 ? "" : encodeUtf8(JSON.stringify(image)), ids: [] };
    };
    // Without a name, the part is read for each copy.
    return { program: "redis", parts: [{ table: "", bytes: count * BYTES_PER_KEY, stamp: "", read }] };
  },
  configure([{ user = "default", password }]) {
    if (password === undefined) return { init: [] };
    return user === "default"
      ? { requirepass: password, init: [] }
      : { user: `${user} on >${password} ~* &* +@all`, init: [] };
  },
};

async function readImage(send: Send, database: number): Promise<Image> {
  const [listing, time] = await send([["KEYS", "*"], ["TIME"]]);
  const keys = listTexts(listing).sort();
  const [seconds, microseconds] = listTexts(time).map(Number);
  const nowMs = Math.round((seconds ?? 0) * 1_000 + (microseconds ?? 0) / 1_000);
  const lifetimes = await send(keys.map((key) => ["PTTL", key]));
  const types = await send(keys.map((key) => ["TYPE", key]));
  const readable = keys.flatMap((key, i) => {
    const type = types[i]?.text ?? "";
    const [command, ...rest] = READS[type] ?? [];
    return command === undefined
      ? []
      : { key, type, leftMs: Number(lifetimes[i]?.text), read: [command, key, ...rest] };
  });
  const values = await send(readable.map(({ read }) => read));
  return readable.map(({ key, type, leftMs }, i) => {
    const until = leftMs < 0 ? null : settleExpiry(`${database} ${key}`, nowMs + leftMs);
    return [database, key, toStoredValue(type, values[i]), until];
  });
}

function settleExpiry(key: string, untilMs: number): number {
  const known = expiries.get(key) ?? -Infinity;
  if (Math.abs(known - untilMs) < EXPIRY_TOLERANCE_MS) return known;
  expiries.set(key, untilMs);
  return untilMs;
}

function toStoredValue(type: string, reply: RespValue | undefined): StoredValue {
  const texts = listTexts(reply);
  const pairs = texts.flatMap((text, i) => (i % 2 === 0 ? [[text, texts[i + 1] ?? ""] as const] : []));
  if (type === "list") return { list: texts };
  if (type === "set") return { set: texts.sort() };
  if (type === "hash") return { hash: pairs };
  if (type === "zset") return { sorted: pairs.map(([member, score]) => [member, score.replace("inf", "Infinity")]) };
  return reply?.text ?? "";
}

function listTexts(reply: RespValue | undefined): string[] {
  return reply?.items?.map(({ text = "" }) => text) ?? [];
}

function encodeUtf8(text: string): string {
  return Buffer.from(text).toString("latin1");
}

async function exchange(wire: Wire, commands: readonly (readonly string[])[]): Promise<RespValue[]> {
  const encode = (words: readonly string[]): string =>
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
  wire.send(commands.map(encode).join(""));
  const parser = new RespParser();
  const replies: RespValue[] = [];
  while (replies.length < commands.length) {
    const reply = parser.next();
    if (reply === undefined) parser.push(await wire.receive());
    else if (reply.type === "-") throw new Error(reply.text);
    else replies.push(reply);
  }
  return replies;
}

const INIT_FORMAT: InitFormat = {
  program: "redis",
  extensions: ["json"],
  unsupported: /\.(rdb|aof)$/i,
  language: "keys",
  isPath: () => true,
};
const texts = z.array(z.string()).min(1);
const pairs = z.array(z.tuple([z.string(), z.string()])).min(1);
const valueSchema = z.union([
  z.string(),
  z.strictObject({ list: texts }),
  z.strictObject({ set: texts }),
  z.strictObject({ hash: pairs }),
  z.strictObject({ sorted: pairs }),
]);
const imageSchema = z.array(z.tuple([z.int().min(0), z.string(), valueSchema, z.number().nullable()]));

/** Reads the files of `init`. @throws {ScenarioError} for a file that is no list of keys. */
export function readInitImage(init: string | readonly string[], onFile: LoadContext["onFile"]): Image {
  return readInitScripts(init, INIT_FORMAT, onFile).flatMap(({ file, text }) => {
    try {
      return imageSchema.parse(JSON.parse(text));
    } catch {
      const expected = 'a list of [database, key, value, expiry], such as [[0, "visits", "7", null]]';
      throw createInitError(INIT_FORMAT, file, `The file is no list of keys. Expected ${expected}.`);
    }
  });
}
