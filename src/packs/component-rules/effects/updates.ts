// Pairs each write with the read on which it rests: the last one of its task that was about the same row, key or resource.
import { EVERY_PLACE, type Access } from "../../../trace/calls/access.ts";
import type { Call, CallEvent } from "../../../trace/calls/call.ts";
import { walkBack } from "../../../trace/tasks/steps.ts";
import type { Action } from "./activity.ts";
import type { Service } from "./service.ts";

/** The steps before a write in which its read is looked for. */
const STEPS_MAX = 64;
const KEY_COLUMN = /^_?id$/i;

/** A read, and a write of the same task that took effect and would not notice a change in between. */
export interface Update {
  readonly read: Action;
  readonly write: Action;
  /** The server's answer to the read, and the effect of the write. */
  readonly readAt: CallEvent;
  readonly writtenAt: CallEvent;
  /** Equal for the updates that can undo or repeat each other. */
  readonly item: string;
  /** False if it adds to the item, as an insert does. */
  readonly replaces: boolean;
  /** The number that it read and the one that it wrote, if both are visible. */
  readonly numbers: { readonly from: number; readonly to: number } | undefined;
}

type Match = Pick<Update, "item" | "replaces">;

export function findUpdate(service: Service, write: Action): Update | undefined {
  const { call } = write;
  const writtenAt = write.isWrite ? service.findEffect(write) : undefined;
  if (call === undefined || writtenAt === undefined) return undefined;
  // A value with a lifetime is a cache, and a server that gets an idempotency key expects repetitions.
  if ((call.request.lifetimesMs?.length ?? 0) > 0 || call.request.idempotencyKey !== undefined) return undefined;
  let count = 0;
  const reads = [...walkBack(service.stepOf(write), () => count++ < STEPS_MAX)]
    .flatMap((step) => service.listActionsOf(step))
    .filter(
      (other) => other.to === write.to && (other.call?.returned?.record ?? Infinity) < service.stepOf(write).record,
    )
    .sort((a, b) => b.sent.record - a.sent.record);
  for (const read of reads) {
    const asked = read.call as Call;
    const match = read.isWrite ? undefined : matchCalls(asked, call);
    if (match === undefined || asked.answered === undefined) continue;
    const item = `${write.to} ${match.item}`;
    return { ...match, item, read, write, readAt: asked.answered, writtenAt, numbers: readNumbers(asked, call) };
  }
  return undefined;
}

function matchCalls(read: Call, write: Call): Match | undefined {
  if (write.decoder.isForServices === true) return matchRequests(read, write);
  const reads = read.request.accesses ?? [];
  const match = (use: Access, change: Access): Match | undefined =>
    matchAccesses(use, change) ?? matchAccesses(narrowToChosenRow(read, use, change), change);
  return write.request.accesses?.flatMap((change) => reads.flatMap((use) => match(use, change) ?? []))[0];
}

/** Only its server knows what a request touches. But two tasks that ask the same and then send the same are doing one piece of work. */
function matchRequests({ request: read }: Call, { request: write }: Call): Match | undefined {
  const isPut = write.operation === read.operation.replace(/^GET /, "PUT ");
  if (isPut) return { item: read.operation, replaces: true };
  const body = write.field?.("body") ?? "";
  return /\d/.test(body) ? { item: `${read.operation} ${write.operation} ${body}`, replaces: false } : undefined;
}

/**
 * A read such as `SELECT id … WHERE host IS NULL LIMIT 1` chooses a row, and the write names it by the key that it got. That read counts as
 * one of this row, unless the write tests anything more than the key and what the read has selected by, such as a version.
 */
function narrowToChosenRow({ decoder, answered }: Call, read: Access, write: Access): Access {
  const { where = {}, columns: tested = [], sets = {} } = write;
  const names = Object.keys(where);
  const [key, ...others] = names.filter((name) => read.where?.[name]?.join() !== where[name]?.join());
  const isGuarded = tested.some((name) => !names.includes(name)) || names.some((name) => name in sets);
  if (answered === undefined || key === undefined || others.length > 0 || isGuarded) return read;
  if (names.length > 1 && !KEY_COLUMN.test(key)) return read;
  const rows = decoder.readRows?.(answered, read) ?? [];
  return rows.some((row) => row[key] === where[key]?.join()) ? { ...read, where, isLoose: false } : read;
}

function matchAccesses(read: Access, write: Access): Match | undefined {
  if (read.name !== write.name || read.name === EVERY_PLACE || read.isLoose === true || write.isLoose === true)
    return undefined;
  const selected = Object.entries(read.where ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
  const written = new Map(Object.entries(write.where ?? {}));
  if (!selected.every(([column, values]) => values.length === 1 && written.get(column)?.join() === values[0]))
    return undefined;
  const row = `${read.name} ${JSON.stringify(selected)}`;
  if (write.mode === "insert") return write.dependsOnRows === true ? undefined : { item: row, replaces: false };
  // A further condition, such as a version, notices a change. So does a value that the server computes.
  const assigned = Object.entries(write.sets ?? {}).find(
    ([column, value]) => value !== null && (read.columns?.includes(column) ?? true),
  );
  return assigned === undefined || written.size > selected.length
    ? undefined
    : { item: `${row} ${assigned[0]}`, replaces: true };
}

function readNumbers({ decoder, answered }: Call, { request: { assigns, subject } }: Call): Update["numbers"] {
  if (assigns === undefined || answered === undefined) return undefined;
  const value = decoder.readValue?.(answered, { name: assigns.name, id: subject?.ids[0] ?? "" });
  const [from, to] = [value ?? "", assigns.value].map((text) => /^"?(-?\d{1,15})"?$/.exec(text)?.[1]);
  return from === undefined || to === undefined ? undefined : { from: Number(from), to: Number(to) };
}
