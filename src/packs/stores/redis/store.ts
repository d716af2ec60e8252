// The keys of a Redis server as a store. A text or a hash is one item, and so is each member of another collection.
import type { Store, StoreDump, StoredItem } from "../../../lab/pack/store.ts";
import type { Image } from "../../../programs/redis/persistence/image.ts";
import type { RedisData } from "../../../programs/redis/server.ts";
import type { Plain } from "../../../data/plain.ts";
import { decodeUtf8 } from "./call-reader.ts";
import { findKeyShape } from "./keys.ts";

type StoredValue = Image[number][2];

interface KeptKey {
  readonly database: number;
  readonly key: string;
  /** Its stored value as JSON. */
  readonly text: string;
  /** Remaining lifetime; `null` for none. */
  readonly leftMs: number | null;
}

interface RedisDump extends StoreDump {
  /** By database and key. */
  readonly keys: ReadonlyMap<string, KeptKey>;
}

/** Bull, BullMQ and Bee-Queue. A job that runs twice shows in what it does. */
const QUEUE_KEY = /^\{?(bull(mq)?|bq)\}?:/;

const ID_COUNTER = /(^|[^a-z])(ids?|seq(uence)?|next|serial)([^a-z]|$)|[a-z]Id$|^next[A-Z]/;
/** Between the marked ids of databases and those of stubs. */
const FIRST_MARK = 80_000_000;
const MARK_DISTANCE = 10_000;

export function openRedisStore(server: RedisData): Store<RedisDump> {
  /** The last value before the marked ids, by the key of their counter. */
  const marks = new Map<string, number>();
  const listKeys = (): Map<string, KeptKey> => {
    const { now } = server;
    const all = server.createImage().filter(([, , , until]) => until === null || until >= now);
    return new Map(
      all.map(([database, key, value, until]) => [
        `${database} ${key}`,
        { database, key, text: JSON.stringify(value), leftMs: until === null ? null : until - now },
      ]),
    );
  };
  return {
    holds: "keys",
    isNoise: (place) => QUEUE_KEY.test(place),
    dump() {
      const keys = listKeys();
      const issuedIds = [...keys.values()].flatMap(({ key, text }) => {
        const mark = marks.get(key) ?? Infinity;
        const length = Math.min(MARK_DISTANCE, Math.max(0, Number(text.slice(1, -1)) - mark) || 0);
        return Array.from({ length }, (_, i) => `${mark + i + 1}`);
      });
      return { keys, places: listPlaces(keys), issuedIds };
    },
    markIds(bookkeeping) {
      const present = [...listKeys().values()];
      const counters = bookkeeping.filter((key) => ID_COUNTER.test(key) && !key.includes("*"));
      const image = counters.flatMap((key): Image => {
        const { database = 0, text = '"0"', leftMs = null } = present.find((one) => one.key === key) ?? {};
        if (!/^"\d{1,7}"$/.test(text) || leftMs !== null) return [];
        marks.set(key, FIRST_MARK + MARK_DISTANCE * counters.indexOf(key));
        return [[database, key, `${marks.get(key) ?? 0}`, null]];
      });
      server.replaceKeys([], image);
    },
    restore({ keys }) {
      marks.clear();
      const present = listKeys();
      const removed = [...present]
        .filter(([id]) => !keys.has(id))
        .map(([, { database, key }]) => [database, key] as const);
      const changed = [...keys].filter(
        ([id, { text, leftMs }]) => present.get(id)?.text !== text || present.get(id)?.leftMs !== leftMs,
      );
      const { now } = server;
      const image = changed.map(
        ([, { database, key, text, leftMs }]) =>
          [database, key, JSON.parse(text) as StoredValue, leftMs === null ? null : now + leftMs] as const,
      );
      server.replaceKeys(removed, image);
      return true;
    },
  };
}

function listPlaces(keys: RedisDump["keys"]): StoreDump["places"] {
  const places = new Map<string, Map<string, StoredItem>>();
  for (const [id, { key: bytes, text, leftMs }] of keys) {
    const key = decodeUtf8(bytes);
    const place = findKeyShape(key);
    const items = places.get(place) ?? new Map<string, StoredItem>();
    places.set(place, items);
    const seen = new Map<string, number>();
    const stored = JSON.parse(text) as StoredValue;
    const isOrdered = typeof stored !== "string" && "list" in stored;
    for (const [member, value] of listMembers(stored)) {
      const count = (seen.get(member) ?? 0) + 1;
      seen.set(member, count);
      items.set(`${id} ${member} ${count}`, { key, value, expires: leftMs !== null, ...(isOrdered && { isOrdered }) });
    }
  }
  return places;
}

/** Each member with its identity within the key. */
function listMembers(stored: StoredValue): (readonly [string, Plain])[] {
  const toObject = (pairs: readonly (readonly string[])[]): Plain =>
    Object.fromEntries(pairs.map(([field = "", text = ""]) => [decodeUtf8(field), decodeUtf8(text)]));
  if (typeof stored === "string") return [["", decodeUtf8(stored)]];
  if ("hash" in stored) return [["", toObject(stored.hash)]];
  if ("sorted" in stored)
    return stored.sorted.map(([member, score]) => [`${member} ${score}`, { member: decodeUtf8(member), score }]);
  if ("entries" in stored) return stored.entries.map(({ id, fields }) => [JSON.stringify(id), fields.map(decodeUtf8)]);
  return ("list" in stored ? stored.list : stored.set).map((member) => [member, decodeUtf8(member)]);
}
