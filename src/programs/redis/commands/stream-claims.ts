import { compareIds, type ConsumerGroup, FIRST_ID, idText, type StreamId, StreamValue } from "../data/stream.ts";
import { ReplyError } from "../data/reply-error.ts";
import { parseInteger } from "../resp/numbers.ts";
import type { Reply } from "../resp/reply.ts";
import { command, ONE_KEY, type Command, type Words, type Db } from "./command.ts";
import { Options } from "./options.ts";
import { parseId, parseLimit, shownEntry } from "./streams.ts";

/** A stream and one of its groups. */
export interface Found {
  readonly stream: StreamValue;
  readonly group: ConsumerGroup;
}

/** Commands that transfer pending entries to another consumer. */
export const CLAIM_COMMANDS: readonly Command[] = [
  command("xclaim -6 write fast", ONE_KEY, ({ db }, words) => claim(db, words)),
  command("xautoclaim -6 write fast", ONE_KEY, ({ db }, words) => claimNext(db, words)),
];

/** @throws {ReplyError} `NOGROUP` */
export function findGroup(db: Db, key: string, name: string, where = ""): Found {
  const stream = db.read(key, StreamValue);
  const group = stream?.groups.get(name);
  if (stream === undefined || group === undefined)
    throw new ReplyError(`NOGROUP No such key '${key}' or consumer group '${name}'${where}`);
  return { stream, group };
}

function claim(db: Db, [key, name, consumer, idle, ...rest]: Words): Reply {
  const found = findGroup(db, key, name);
  const idleMs = parseInteger(idle, "ERR Invalid min-idle-time argument for XCLAIM");
  const ids: StreamId[] = [];
  const options = new Options(rest);
  while (/^\d/.test(options.rest[0] ?? "")) ids.push(parseId(options.word()));
  const how = takeClaimForm(options, db.now);
  found.group.see(consumer, db.now);
  return ids.flatMap((id): Reply[] => {
    const old = found.group.find(id);
    const entry = found.stream.get(id);
    if (entry === undefined) found.group.acknowledge(id);
    if (entry === undefined || (old === undefined && !how.isForced)) return [];
    if (old !== undefined && db.now - old.deliveredMs < idleMs) return [];
    const deliveries = how.deliveries ?? (old?.deliveries ?? 0) + (how.isIdOnly ? 0 : 1);
    found.group.deliver({ id, consumer, deliveredMs: how.deliveredMs, deliveries });
    return [how.isIdOnly ? idText(id) : shownEntry(entry)];
  });
}

function claimNext(db: Db, [key, name, consumer, idle, start, ...rest]: Words): Reply {
  const idleMs = parseInteger(idle, "ERR Invalid min-idle-time argument for XAUTOCLAIM");
  const first = parseLimit(start, "first");
  const options = new Options(rest);
  const count = options.takes("COUNT") ? parseInteger(options.word(), "ERR COUNT must be > 0") : 100;
  if (count < 1) throw new ReplyError("ERR COUNT must be > 0");
  const isIdOnly = options.takes("JUSTID");
  options.end();
  const { stream, group } = findGroup(db, key, name);
  group.see(consumer, db.now);
  const claimed: Reply[] = [];
  const deleted: Reply[] = [];
  const all = group.pending.filter(({ id }) => compareIds(id, first) >= 0);
  let next = FIRST_ID;
  for (const one of all) {
    if (claimed.length === count) {
      next = one.id;
      break;
    }
    const entry = stream.get(one.id);
    if (entry === undefined) {
      group.acknowledge(one.id);
      deleted.push(idText(one.id));
    } else if (db.now - one.deliveredMs >= idleMs) {
      group.deliver({ ...one, consumer, deliveredMs: db.now, deliveries: one.deliveries + (isIdOnly ? 0 : 1) });
      claimed.push(isIdOnly ? idText(one.id) : shownEntry(entry));
    }
  }
  return [idText(next), claimed, deleted];
}

interface ClaimForm {
  deliveredMs: number;
  deliveries?: number;
  isForced: boolean;
  isIdOnly: boolean;
}

function takeClaimForm(options: Options, now: number): ClaimForm {
  const form: ClaimForm = { deliveredMs: now, isForced: false, isIdOnly: false };
  while (!options.isEmpty) {
    if (options.takes("IDLE")) form.deliveredMs = now - parseInteger(options.word());
    else if (options.takes("TIME")) form.deliveredMs = parseInteger(options.word());
    else if (options.takes("RETRYCOUNT")) form.deliveries = parseInteger(options.word());
    else if (options.takes("LASTID")) options.word();
    else if (options.takes("FORCE")) form.isForced = true;
    else if (options.takes("JUSTID")) form.isIdOnly = true;
    else throw new ReplyError(`ERR Unrecognized XCLAIM option '${options.word()}'`);
  }
  return form;
}
