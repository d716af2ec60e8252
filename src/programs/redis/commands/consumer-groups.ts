import { compareIds, type ConsumerGroup, idText, type Pending, type StreamId, StreamValue } from "../data/stream.ts";
import { NO_SUCH_KEY, ReplyError, SYNTAX } from "../data/reply-error.ts";
import { Wait, type AwaitedKeys } from "../engine/waiting.ts";
import { parseInteger } from "../resp/numbers.ts";
import { MapReply, NO_ARRAY, OK, Table, type Reply } from "../resp/reply.ts";
import { command, NO_KEYS, ONE_KEY, type Command, type CommandGroup, type Words, type Db } from "./command.ts";
import { Options } from "./options.ts";
import { BLOCKED_COUNT_DEFAULT, parseId, parseLimit, type ReadForm, shownEntry, takeReadForm } from "./streams.ts";
import { findGroup, type Found } from "./stream-claims.ts";

const NO_STREAM =
  "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.";
const KEY_AFTER = [2, 2, 1] as const;

export const CONSUMER_GROUP_COMMANDS: readonly (Command | CommandGroup)[] = [
  {
    name: "xgroup",
    arity: -2,
    flags: "",
    subcommands: [
      command("xgroup|create -5 write denyoom", KEY_AFTER, ({ db }, words) => create(db, words)),
      command("xgroup|setid -5 write", KEY_AFTER, ({ db }, [key, name, id]) => {
        const { stream, group } = groupForChange(db, key, name);
        group.lastId = startOf(id, stream);
        return OK;
      }),
      command("xgroup|destroy 4 write", KEY_AFTER, ({ db }, [key, name]) => {
        if (!streamForChange(db, key).deleteGroup(name)) return 0;
        db.markReady(key);
        return 1;
      }),
      command("xgroup|createconsumer 5 write denyoom", KEY_AFTER, ({ db }, [key, name, consumer]) => {
        const { group } = groupForChange(db, key, name);
        return !group.consumers.has(consumer) && group.see(consumer, db.now) ? 1 : 0;
      }),
      command("xgroup|delconsumer 5 write", KEY_AFTER, ({ db }, [key, name, consumer]) =>
        groupForChange(db, key, name).group.forget(consumer),
      ),
    ],
  },
  command("xreadgroup -7 write blocking movablekeys", NO_KEYS, ({ db }, words) => readAs(db, words)),
  command("xack -4 write fast", ONE_KEY, ({ db }, [key, name, ...words]) => {
    const group = db.read(key, StreamValue)?.groups.get(name);
    if (group === undefined) return 0;
    return words.map((word) => parseId(word)).filter((id) => group.acknowledge(id)).length;
  }),
  command("xpending -3 readonly", ONE_KEY, ({ db }, words) => pending(db, words)),
  {
    name: "xinfo",
    arity: -2,
    flags: "",
    subcommands: [
      command("xinfo|stream -3 readonly", KEY_AFTER, ({ db }, [key]) => aboutStream(streamOf(db, key))),
      command("xinfo|groups 3 readonly", KEY_AFTER, ({ db }, [key]) => aboutGroups(streamOf(db, key))),
      command("xinfo|consumers 4 readonly", KEY_AFTER, ({ db }, [key, name]) => {
        const group = streamOf(db, key).groups.get(name);
        if (group === undefined) throw new ReplyError(`NOGROUP No such consumer group '${name}' for key name '${key}'`);
        return aboutConsumers(group, db.now);
      }),
    ],
  },
];

function streamOf(db: Db, key: string, errorText = NO_SUCH_KEY): StreamValue {
  const stream = db.read(key, StreamValue);
  if (stream === undefined) throw new ReplyError(errorText);
  return stream;
}

function streamForChange(db: Db, key: string): StreamValue {
  return streamOf(db, key, NO_STREAM);
}

function groupForChange(db: Db, key: string, name: string): Found {
  const stream = streamForChange(db, key);
  const group = stream.groups.get(name);
  if (group === undefined) throw new ReplyError(`NOGROUP No such consumer group '${name}' for key name '${key}'`);
  return { stream, group };
}

function startOf(text: string, { lastId }: StreamValue): StreamId {
  return text === "$" ? lastId : parseId(text);
}

function create(db: Db, [key, name, id, ...rest]: Words): Reply {
  const options = new Options(rest);
  const mayCreate = options.takes("MKSTREAM");
  if (options.takes("ENTRIESREAD")) parseInteger(options.word());
  if (!options.isEmpty)
    throw new ReplyError("ERR unknown subcommand or wrong number of arguments for 'CREATE'. Try XGROUP HELP.");
  if (id !== "$") parseId(id);
  if (!mayCreate) streamForChange(db, key);
  return db.update(key, StreamValue, (stream) => {
    if (stream.groups.has(name)) throw new ReplyError("BUSYGROUP Consumer Group name already exists");
    stream.addGroup(name, startOf(id, stream));
    return OK;
  });
}

function readAs(db: Db, words: readonly string[]): Reply | Wait {
  const options = new Options(words);
  if (!options.takes("GROUP")) throw new ReplyError(SYNTAX);
  const name = options.word();
  const consumer = options.word();
  const form = takeReadForm(options, "xreadgroup");
  const { keys, ids, blockMs } = form;
  const sources = keys.map((key, i) => ({
    key,
    ...findGroup(db, key, name, " in XREADGROUP with GROUP option"),
    after: ids[i] === ">" ? undefined : parseId(ids[i] as string),
  }));
  const found = sources.flatMap(({ key, stream, group, after }): [Reply, Reply][] => {
    // Redis 7.0 does not even create a consumer for which it has nothing.
    if (after === undefined && stream.after(group.lastId).length === 0) return [];
    group.see(consumer, db.now);
    const reading = { stream, group, consumer, now: db.now };
    return [[key, after === undefined ? readNew(reading, form) : readAgain({ ...reading, after }, form)]];
  });
  if (found.length > 0) return new Table(found);
  if (blockMs === undefined) return NO_ARRAY;
  return new Wait({ awaited: awaitEntries(db, { name, consumer }, form), timeoutMs: blockMs, late: NO_ARRAY });
}

function awaitEntries(db: Db, { name, consumer }: Record<"name" | "consumer", string>, form: ReadForm): AwaitedKeys {
  const count = form.count ?? BLOCKED_COUNT_DEFAULT;
  const options = ["GROUP", name, consumer, "COUNT", String(count), ...(form.isUnacknowledged ? ["NOACK"] : [])];
  return {
    keys: form.keys,
    type: StreamValue,
    serve(key) {
      const stream = db.find(key)?.value;
      if (!(stream instanceof StreamValue)) throw new ReplyError("UNBLOCKED the stream key no longer exists");
      const group = stream.groups.get(name);
      if (group === undefined)
        throw new ReplyError("NOGROUP the consumer group this client was blocked on no longer exists");
      if (compareIds(stream.lastId, group.lastId) <= 0) return undefined;
      group.see(consumer, db.now);
      return new Table([[key, readNew({ stream, group, consumer, now: db.now }, { ...form, count })]]);
    },
    narrow: (key) => [...options, "STREAMS", key, ">"],
  };
}

interface Reading extends Found {
  readonly consumer: string;
  readonly now: number;
}

function readNew({ stream, group, consumer, now }: Reading, { count, isUnacknowledged }: ReadForm): readonly Reply[] {
  const entries = stream.after(group.lastId).slice(0, count);
  for (const { id } of entries) {
    group.lastId = id;
    if (!isUnacknowledged) group.deliver({ id, consumer, deliveredMs: now, deliveries: 1 });
  }
  return entries.map(shownEntry);
}

/** Pending entries of the consumer. Only the id remains of a deleted entry. */
function readAgain(
  { stream, group, consumer, after, now }: Reading & { readonly after: StreamId },
  { count }: ReadForm,
): Reply {
  const own = group.pending.filter((one) => one.consumer === consumer && compareIds(one.id, after) > 0).slice(0, count);
  return own.map((one): Reply => {
    const entry = stream.get(one.id);
    if (entry === undefined) return [idText(one.id), NO_ARRAY];
    group.deliver({ ...one, deliveredMs: now, deliveries: one.deliveries + 1 });
    return shownEntry(entry);
  });
}

function pending(db: Db, [key, name, ...rest]: Words): Reply {
  const options = new Options(rest);
  const { group } = findGroup(db, key, name);
  if (options.isEmpty) return summary(group.pending);
  const idleMs = options.takes("IDLE") ? parseInteger(options.word()) : 0;
  const first = parseLimit(options.word(), "first");
  const last = parseLimit(options.word(), "last");
  const count = parseInteger(options.word());
  const [consumer] = options.rest;
  return group.pending
    .filter(({ id }) => compareIds(first, id) <= 0 && compareIds(id, last) <= 0)
    .filter((one) => db.now - one.deliveredMs >= idleMs && (consumer === undefined || one.consumer === consumer))
    .slice(0, Math.max(0, count))
    .map((one) => [idText(one.id), one.consumer, db.now - one.deliveredMs, one.deliveries]);
}

function summary(all: readonly Pending[]): Reply {
  const first = all[0];
  const last = all.at(-1);
  if (first === undefined || last === undefined) return [0, null, null, NO_ARRAY];
  const consumers = [...new Set(all.map(({ consumer }) => consumer))].sort();
  const counts = consumers.map((name) => [name, String(all.filter(({ consumer }) => consumer === name).length)]);
  return [all.length, idText(first.id), idText(last.id), counts];
}

function aboutStream({ entries, groups, lastId, size }: StreamValue): Reply {
  const first = entries[0];
  const last = entries.at(-1);
  return new MapReply([
    ["length", size],
    ["last-generated-id", idText(lastId)],
    ["groups", groups.size],
    ["first-entry", first === undefined ? null : shownEntry(first)],
    ["last-entry", last === undefined ? null : shownEntry(last)],
  ]);
}

function aboutGroups(stream: StreamValue): Reply {
  return [...stream.groups].map(
    ([name, group]) =>
      new MapReply([
        ["name", name],
        ["consumers", group.consumers.size],
        ["pending", group.pending.length],
        ["last-delivered-id", idText(group.lastId)],
        ["lag", stream.after(group.lastId).length],
      ]),
  );
}

function aboutConsumers({ consumers, pending }: ConsumerGroup, now: number): Reply {
  return [...consumers].map(
    ([name, seenMs]) =>
      new MapReply([
        ["name", name],
        ["pending", pending.filter(({ consumer }) => consumer === name).length],
        ["idle", now - seenMs],
      ]),
  );
}
