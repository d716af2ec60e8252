// The records of one instance, as if its members ran nothing else: `fence>orders` becomes `fence`, and its folder becomes `litefs`.
import { textOf } from "../../../../lab/checkers/views/fields.ts";
import type { PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { baseName, PRIMARY } from "../views/marker-view.ts";
import type { Instance, Instances } from "./instances.ts";
import type { Reconnects } from "./reconnects.ts";

const FENCE_POINT = /^(fence\.|split-brain$|stale-leadership$|promotion\.failed$)/;
const PATH_FIELDS = ["path", "from", "to"];

/** Maps a record of the run to those that an instance sees in its place. */
export type Translator = (record: TraceRecord) => readonly TraceRecord[];

/** @param reconnects  For a program that carries Raft's messages itself. */
export function createTranslator(instance: Instance, all: Instances, reconnects: Reconnects | undefined): Translator {
  if (instance.isWhole) return (record) => [record];
  const delay = runsRaftInService(instance) ? delayStarts(instance.members) : undefined;
  return (record) => {
    const translated = translate(record, instance, all);
    if (translated === undefined) return [];
    const own = delay?.(translated) ?? [translated];
    return reconnects === undefined ? own : own.flatMap((one) => [...reconnects.listMarks(one), one]);
  };
}

/** True for a Raft group that is no part of a replicated database. */
export function runsRaftInService({ run: { evidence } }: Instance): boolean {
  return evidence?.raft !== undefined && evidence.isService;
}

function translate(record: TraceRecord, instance: Instance, all: Instances): TraceRecord | undefined {
  if (record.kind === "state") return record.origin === "world" ? record : translateState(record, instance, all);
  if (record.kind === "point") return translatePoint(record, instance, all);
  if (record.kind === "fault") return record;
  const isPing = "type" in record && record.type.startsWith("detector.");
  return (isPing ? takesPings(instance, all) : instance.isMain) ? record : undefined;
}

function takesPings(instance: Instance, { instances }: Instances): boolean {
  return instances.some(({ hasPings }) => hasPings) ? instance.hasPings : instance.isMain;
}

function translateState(record: StateRecord, instance: Instance, all: Instances): StateRecord | undefined {
  const [, kind = "", name = ""] = /^([^>]*)>?(.*)$/s.exec(record.key) ?? [];
  const { election } = record.fields;
  if ((kind === "fence" || kind === "coordinator") && all.fences.has(name))
    return instance.fence?.name === name ? { ...record, key: kind } : undefined;
  if (kind === "role" && election !== undefined)
    return instance.fence?.election === election ? { ...record, key: kind } : undefined;
  return (record.key === "view" ? takesPings(instance, all) : instance.isMain) ? record : undefined;
}

function translatePoint(record: PointRecord, instance: Instance, all: Instances): PointRecord | undefined {
  if (record.name.startsWith("disk.")) return translatePaths(record, instance, all);
  const name = textOf(record.fields["name"]);
  if (FENCE_POINT.test(record.name) && all.fences.has(name)) return instance.fence?.name === name ? record : undefined;
  // The lock's records say which server a leadership by a lock depends on.
  if (record.name.startsWith("lock.")) return record;
  return (record.name === "detector.report" ? takesPings(instance, all) : instance.isMain) ? record : undefined;
}

/** A file of Node.js has absolute paths. The markers of another fence are left out. */
function translatePaths(record: PointRecord, { fence }: Instance, all: Instances): PointRecord | undefined {
  const markers = fence?.folders.get(record.node);
  const fields = { ...record.fields };
  for (const key of PATH_FIELDS) {
    const path = fields[key];
    if (typeof path !== "string") continue;
    const isFolder = record.name === "disk.sync-dir";
    const name = isFolder ? "" : `/${baseName(path)}`;
    const folder = `/${isFolder ? path : path.slice(0, Math.max(0, path.length - name.length))}`;
    if (markers !== undefined && folder.endsWith(`/${markers}`)) fields[key] = `litefs${name}`;
    else if (folder.endsWith("/raft")) fields[key] = `raft${name}`;
    else if (name.startsWith(`/${PRIMARY}`) && all.fences.size > 0 && fields["what"] !== "wipe") return undefined;
  }
  return { ...record, fields };
}

/** A program may do anything before it opens its Raft node. A member counts as running from its first role on. */
function delayStarts(members: ReadonlySet<string>): Translator {
  const waiting = new Map<string, StateRecord>();
  return (record) => {
    if (record.kind !== "state" || !members.has(record.node)) return [record];
    const start = waiting.get(record.node);
    if (record.key === "role" && start !== undefined) {
      waiting.delete(record.node);
      return [{ ...start, time: record.time }, record];
    }
    if (record.key !== "process" || record.origin !== "world") return [record];
    if (record.value === "down") waiting.delete(record.node);
    else if (record.value === "up" && record.fields["reason"] !== "resume") waiting.set(record.node, record);
    return waiting.has(record.node) ? [] : [record];
  };
}
