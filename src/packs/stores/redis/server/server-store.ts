// The keys of a real server as a store. Only a primary has items, because its replicas repeat it.
import type { Store } from "../../../../lab/pack/store.ts";
import type { Image } from "../../../../programs/redis/persistence/image.ts";
import type { RedisData } from "../../../../programs/redis/server.ts";
import type { ServerNode, Session } from "../../../../hosts/threaded/server-kind.ts";
import type { RespValue } from "../resp-parser.ts";
import { openRedisStore } from "../store.ts";
import { LOG_IN, sendCommands, type Command } from "./client.ts";

type StoredValue = Image[number][2];

/** The result of DUMP, which restores a collection with all that its members do not show, such as consumer groups. */
interface Dumped {
  readonly payload: string;
}

const READERS: Readonly<Record<string, (key: string) => Command>> = {
  string: (key) => ["GET", key],
  hash: (key) => ["HGETALL", key],
  list: (key) => ["LRANGE", key, 0, -1],
  set: (key) => ["SMEMBERS", key],
  zset: (key) => ["ZRANGE", key, 0, -1, "WITHSCORES"],
  stream: (key) => ["XRANGE", key, "-", "+"],
};

class NoAnswer extends Error {}

export function openServerStore(node: ServerNode): Store {
  const store = openRedisStore(new ServerData(node)) as Required<Store>;
  const attempt = <Result>(work: () => Result): Result | undefined => {
    try {
      return work();
    } catch (error) {
      if (error instanceof NoAnswer) return undefined;
      throw error;
    }
  };
  return {
    ...store,
    dump: () => attempt(() => store.dump()),
    restore: (dump) => attempt(() => store.restore(dump)) === true,
    markIds: (bookkeeping) => attempt(() => store.markIds(bookkeeping)),
  };
}

class ServerData implements RedisData {
  readonly #node: ServerNode;
  #session: Session | undefined;

  constructor(node: ServerNode) {
    this.#node = node;
  }

  get now(): number {
    return Math.floor(this.#node.env.clock.wall());
  }

  createImage(): Image {
    const info = this.#readInfo();
    const databases = info === undefined ? [] : [...info.matchAll(/^db(\d+):/gm)].map(([, index]) => Number(index));
    return databases.flatMap((database) => this.#readDatabase(database));
  }

  replaceKeys(removed: Parameters<RedisData["replaceKeys"]>[0], image: Image): void {
    if (this.#readInfo() === undefined) return;
    const deletions = removed.flatMap(([database, key]) => [
      ["SELECT", database],
      ["DEL", key],
    ]);
    const writes = image.flatMap(([database, key, value, until]) => [
      ["SELECT", database],
      typeof value === "string"
        ? ["SET", key, value, ...(until === null ? [] : ["PXAT", until])]
        : ["RESTORE", key, until ?? 0, (value as unknown as Dumped).payload, "REPLACE", "ABSTTL"],
    ]);
    this.#send([...deletions, ...writes]);
  }

  /** @returns `undefined` for a replica. */
  #readInfo(): string | undefined {
    const info = this.#send([["INFO", "replication", "keyspace"]])[0]?.text ?? "";
    return /^role:master/m.test(info) ? info : undefined;
  }

  #readDatabase(database: number): Image {
    const [, listed] = this.#send([
      ["SELECT", database],
      ["KEYS", "*"],
    ]);
    const keys = toTexts(listed).sort();
    const types = this.#send(keys.map((key) => ["TYPE", key])).map(({ text = "" }) => text);
    const replies = this.#send(
      keys.flatMap((key, i) => [
        ["PEXPIRETIME", key],
        READERS[types[i] as string]?.(key) ?? ["DUMP", key],
        types[i] === "string" ? ["PING"] : ["DUMP", key],
      ]),
    );
    return keys.flatMap((key, i): Image => {
      const [expiry, content, dumped] = replies.slice(3 * i, 3 * i + 3) as [RespValue, RespValue, RespValue];
      const until = Number(expiry.text);
      const value = toValue(types[i] as string, content);
      const stored = typeof value === "string" ? value : { ...value, payload: dumped.text };
      // The key has expired between two commands.
      return until === -2 ? [] : [[database, key, stored, until < 0 ? null : until]];
    });
  }

  /** @throws {NoAnswer} if the server is busy, as with a script or `CLIENT PAUSE`. */
  #send(commands: readonly Command[]): RespValue[] {
    const opening = this.#session?.isClosed === false ? [] : [LOG_IN];
    if (this.#session?.isClosed !== false) this.#session = this.#node.connect();
    const replies = sendCommands(this.#session, [...opening, ...commands]);
    if (replies === undefined) throw new NoAnswer();
    return replies.slice(opening.length);
  }
}

function toTexts(reply: RespValue | undefined): string[] {
  return (reply?.items ?? []).map(({ text = "" }) => text);
}

function toValue(type: string, reply: RespValue): StoredValue {
  const texts = toTexts(reply);
  const pairs = texts.flatMap((text, i) => (i % 2 === 0 ? [[text, texts[i + 1] ?? ""] as const] : []));
  if (type === "string") return reply.text ?? "";
  if (type === "hash") return { hash: pairs };
  if (type === "zset") return { sorted: pairs };
  if (type === "set") return { set: texts.sort() };
  // A type of a module is known only by its dump.
  if (type !== "stream") return { list: type === "list" ? texts : [reply.text ?? ""] };
  const entries = (reply.items ?? []).map(({ items = [] }) => ({ id: items[0]?.text, fields: toTexts(items[1]) }));
  return { entries } as unknown as StoredValue;
}
