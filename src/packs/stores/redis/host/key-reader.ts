// Reads keys of a real Redis as the values that the simulated one stores. Bytes are Latin-1 strings.
import type { StreamId } from "../../../../programs/redis/data/stream.ts";
import type { Image } from "../../../../programs/redis/persistence/image.ts";
import type { StoreLogin, Wire } from "../../../../hosts/store-copy.ts";
import { RespParser, type RespValue } from "../resp-parser.ts";

type Command = readonly string[];
type StoredValue = Image[number][2];

/** The command that reads a whole value, by its type. */
const READS: Readonly<Record<string, (key: string) => Command>> = {
  string: (key) => ["GET", key],
  list: (key) => ["LRANGE", key, "0", "-1"],
  set: (key) => ["SMEMBERS", key],
  hash: (key) => ["HGETALL", key],
  zset: (key) => ["ZRANGE", key, "0", "-1", "WITHSCORES"],
  stream: (key) => ["XINFO", "STREAM", key, "FULL", "COUNT", "0"],
};

/** The first expiry that was computed for each key. A later reading differs from it by the time that the reading took. */
const expiries = new Map<string, number>();
const EXPIRY_TOLERANCE_MS = 1_000;

export class KeyReader {
  /** The messages that the server has pushed between its replies. */
  readonly pushed: RespValue[] = [];
  readonly wire: Wire;
  readonly #login: StoreLogin;
  readonly #parser = new RespParser();

  constructor(wire: Wire, login: StoreLogin) {
    this.wire = wire;
    this.#login = login;
  }

  async logIn(): Promise<void> {
    const { user, password, database } = this.#login;
    const account = [user ?? [], password ?? []].flat().map((text) => Buffer.from(text).toString("latin1"));
    await this.wire.startTls();
    await this.send([...(password === undefined ? [] : [["AUTH", ...account]]), ["SELECT", database]]);
  }

  /** @throws the first error among the replies. */
  async send(commands: readonly Command[]): Promise<RespValue[]> {
    const replies = await this.trySend(commands);
    const error = replies.find(isError);
    if (error !== undefined) throw new Error(error.text);
    return replies;
  }

  async trySend(commands: readonly Command[]): Promise<RespValue[]> {
    const encode = (words: Command): string =>
      `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
    this.wire.send(commands.map(encode).join(""));
    const replies: RespValue[] = [];
    while (replies.length < commands.length) {
      const reply = this.#parser.next();
      if (reply === undefined) this.#parser.push(await this.wire.receive());
      else (reply.type === ">" ? this.pushed : replies).push(reply);
    }
    return replies;
  }

  /** The memory that some keys take, as far as the server states it. */
  async measure(keys: readonly string[]): Promise<number> {
    const replies = await this.trySend(keys.map((key) => ["MEMORY", "USAGE", key]));
    return replies.reduce((sum, { text }) => sum + (Number(text) || 0), 0);
  }

  /** @returns the keys that exist, and the type of each one that cannot be read. */
  async read(
    keys: readonly string[],
  ): Promise<{ readonly image: Image; readonly unread: ReadonlyMap<string, string> }> {
    const database = Number(this.#login.database);
    const [time, ...lifetimes] = await this.trySend([["TIME"], ...keys.map((key) => ["PTTL", key])]);
    if (time !== undefined && isError(time)) throw new Error(time.text);
    const [seconds = 0, microseconds = 0] = listTexts(time).map(Number);
    const nowMs = Math.round(seconds * 1_000 + microseconds / 1_000);
    const types = (await this.trySend(keys.map((key) => ["TYPE", key]))).map((reply) =>
      isError(reply) ? "forbidden" : (reply.text ?? ""),
    );
    const values = await this.trySend(keys.map((key, i) => READS[types[i] ?? ""]?.(key) ?? ["EXISTS", key]));
    const image: Image[number][] = [];
    const unread = new Map<string, string>();
    for (const [i, key] of keys.entries()) {
      const type = types[i] ?? "";
      const value = values[i] as RespValue;
      const leftMs = Number(lifetimes[i]?.text);
      // A key may expire between two of these commands.
      if (type === "none" || (value.text ?? value.items?.[0]) === undefined) continue;
      const until = leftMs >= 0 ? settleExpiry(`${database} ${key}`, nowMs + leftMs) : null;
      if (type in READS && !isError(value)) image.push([database, key, toStoredValue(type, value), until]);
      else unread.set(key, type);
    }
    return { image, unread };
  }
}

function isError({ type }: RespValue): boolean {
  return type === "-";
}

function settleExpiry(key: string, untilMs: number): number {
  const known = expiries.get(key) ?? -Infinity;
  if (Math.abs(known - untilMs) < EXPIRY_TOLERANCE_MS) return known;
  expiries.set(key, untilMs);
  return untilMs;
}

function toStoredValue(type: string, reply: RespValue | undefined): StoredValue {
  if (type === "stream") return toStream(reply);
  const texts = listTexts(reply);
  const pairs = texts.flatMap((text, i) => (i % 2 === 0 ? [[text, texts[i + 1] ?? ""] as const] : []));
  if (type === "list") return { list: texts };
  if (type === "set") return { set: texts.sort() };
  if (type === "hash") return { hash: pairs };
  if (type === "zset") return { sorted: pairs.map(([member, score]) => [member, score.replace("inf", "Infinity")]) };
  return reply?.text ?? "";
}

function toStream(reply: RespValue | undefined): StoredValue {
  const listItems = (map: RespValue | undefined, name: string): readonly RespValue[] =>
    findField(map, name)?.items ?? [];
  const groups = listItems(reply, "groups").map((group) => {
    const lastId = parseId(findField(group, "last-delivered-id"));
    return {
      name: findField(group, "name")?.text ?? "",
      lastId,
      // The true time at which a consumer was seen changes with each poll, so every request would look like a write.
      consumers: listItems(group, "consumers").map((one) => [findField(one, "name")?.text ?? "", lastId.ms] as const),
      pending: listItems(group, "pending").map(({ items: [id, consumer, time, count] = [] }) => ({
        id: parseId(id),
        consumer: consumer?.text ?? "",
        deliveredMs: Number(time?.text),
        deliveries: Number(count?.text),
      })),
    };
  });
  const entries = listItems(reply, "entries").map(({ items: [id, fields] = [] }) => ({
    id: parseId(id),
    fields: listTexts(fields),
  }));
  return { entries, lastId: parseId(findField(reply, "last-generated-id")), groups };
}

function findField(map: RespValue | undefined, name: string): RespValue | undefined {
  return map?.items?.find((_, i, items) => i % 2 === 1 && items[i - 1]?.text === name);
}

function parseId(id: RespValue | undefined): StreamId {
  const [ms = 0, seq = 0] = (id?.text ?? "").split("-").map(Number);
  return { ms, seq };
}

export function listTexts(reply: RespValue | undefined): string[] {
  return reply?.items?.map(({ text = "" }) => text) ?? [];
}
