import { Column, Kind, KIND_MASK } from "../../trace/column.ts";
import { RECORD_KINDS, type RecordId, type RecordKind } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";

/** Accessors for columns of stored records. A slice scans every record of a run, but builds only about forty. */

export const SENT = Kind.sent;
export const DELIVERED = Kind.delivered;
export const DROPPED = Kind.dropped;
export const STATE = Kind.state;
export const POINT = Kind.point;
export const COMPLETE = Kind.complete;
export const FAULT = Kind.fault;
export const TIMER = Kind.timer;

/** Index of a record's kind in {@link RECORD_KINDS}. */
export function kindAt(trace: Trace, id: RecordId): number {
  return trace.cell(id, Column.head) & KIND_MASK;
}

export function kindName(trace: Trace, id: RecordId): RecordKind {
  return RECORD_KINDS[kindAt(trace, id)] as RecordKind;
}

export function isWorld(trace: Trace, id: RecordId): boolean {
  return trace.cell(id, Column.head) >> 8 === 1;
}

/** Interned name of the node. */
export function nodeAt(trace: Trace, id: RecordId): number {
  return trace.cell(id, Column.node);
}

export function nodeName(trace: Trace, id: RecordId): string {
  return textAt(trace, id, Column.node);
}

export function causeAt(trace: Trace, id: RecordId): RecordId {
  return trace.cell(id, Column.cause);
}

/** Interned {@link Column.subject}. */
export function subjectAt(trace: Trace, id: RecordId): number {
  return trace.cell(id, Column.subject);
}

export function subjectName(trace: Trace, id: RecordId): string {
  return textAt(trace, id, Column.subject);
}

/** The record's own name: message type, state key, point, operation, outcome, fault, timer. */
export function ownName(trace: Trace, id: RecordId): string {
  return textAt(trace, id, Column.name);
}

/** Interned {@link Column.name}. */
export function nameAt(trace: Trace, id: RecordId): number {
  return trace.cell(id, Column.name);
}

/** Protocol of a message: its type up to the dot. `""` for other records. */
export function familyAt(trace: Trace, id: RecordId): string {
  const kind = kindAt(trace, id);
  return kind === SENT || kind === DELIVERED || kind === DROPPED ? (ownName(trace, id).split(".")[0] as string) : "";
}

/** Why a message was dropped. */
export function dropReason(trace: Trace, id: RecordId): string {
  return textAt(trace, id, Column.reason);
}

/** The fault that dropped or copied a message, `""` for none. */
export function faultOf(trace: Trace, id: RecordId): string {
  return textAt(trace, id, Column.fault);
}

/** The `invoke` record of a completion, or the `sent` record of a delivery. */
export function linkedAt(trace: Trace, id: RecordId): RecordId {
  return trace.cell(id, Column.link);
}

/** Equal for records of the same kind and name at the same node: heartbeats of one node, firings of one timer. */
export function similarityKey(trace: Trace, id: RecordId): number {
  return (trace.cell(id, Column.node) * 4_194_304 + trace.cell(id, Column.name)) * 16 + kindAt(trace, id);
}

function textAt(trace: Trace, id: RecordId, column: number): string {
  return trace.strings[trace.cell(id, column)] as string;
}
