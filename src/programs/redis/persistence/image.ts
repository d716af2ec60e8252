// The data of a server as plain values. The files of the simulated server are not those of redis-server.

import { assert } from "../../../ports/errors.ts";
import { HashValue, ListValue, SetValue, type Track } from "../data/collections.ts";
import type { Value } from "../data/database.ts";
import type { Keyspace } from "../data/keyspace.ts";
import { SortedSetValue } from "../data/sorted-set.ts";
import { type Pending, type StreamEntry, type StreamId, StreamValue } from "../data/stream.ts";

interface StoredGroup {
  readonly name: string;
  readonly lastId: StreamId;
  readonly consumers: readonly (readonly [name: string, seenMs: number])[];
  readonly pending: readonly Pending[];
}

type StoredValue =
  | string
  | { readonly list: readonly string[] }
  | { readonly set: readonly string[] }
  | { readonly hash: readonly (readonly [string, string])[] }
  // JSON has no infinite numbers.
  | { readonly sorted: readonly (readonly [member: string, score: string])[] }
  | { readonly entries: readonly StreamEntry[]; readonly lastId: StreamId; readonly groups: readonly StoredGroup[] };

export type Image = readonly (readonly [database: number, key: string, value: StoredValue, until: number | null])[];

export function createImage({ databases }: Keyspace): Image {
  return [...databases].flatMap(([index, db]) =>
    [...db.entries].map(
      ([key, { value, until }]) => [index, key, store(value), until === Infinity ? null : until] as const,
    ),
  );
}

export function loadImage(host: Keyspace, image: Image): void {
  for (const [index, key, value, until] of image) {
    const db = host.database(index);
    db.put(key, restore(value, db.track(key)), until ?? Infinity);
  }
}

function store(value: Value): StoredValue {
  if (typeof value === "string") return value;
  if (value instanceof ListValue) return { list: value.elements };
  if (value instanceof SetValue) return { set: value.members };
  if (value instanceof HashValue) return { hash: [...value.fields] };
  if (value instanceof SortedSetValue)
    return { sorted: value.entries.map(({ member, score }) => [member, String(score)]) };
  assert(value instanceof StreamValue, "every type of value can be stored");
  const { entries, lastId, groups } = value;
  return {
    entries,
    lastId,
    groups: [...groups].map(([name, group]) => {
      return { name, lastId: group.lastId, consumers: [...group.consumers], pending: group.pending };
    }),
  };
}

function restore(value: StoredValue, track: Track): Value {
  if (typeof value === "string") return value;
  if ("list" in value) return new ListValue(track, value.list);
  if ("set" in value) return new SetValue(track, value.set);
  if ("hash" in value) return new HashValue(track, new Map(value.hash));
  if ("sorted" in value)
    return new SortedSetValue(
      track,
      value.sorted.map(([member, score]) => ({ member, score: Number(score) })),
    );
  const stream = new StreamValue(track);
  stream.replace([...value.entries]);
  stream.setLastId(value.lastId);
  for (const { name, lastId, consumers, pending } of value.groups) {
    const group = stream.addGroup(name, lastId);
    for (const [consumer, seenMs] of consumers) group.see(consumer, seenMs);
    for (const one of pending) group.deliver(one);
  }
  return stream;
}
