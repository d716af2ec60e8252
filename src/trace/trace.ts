import type { Origins } from "./origins.ts";
import { Digest } from "./digest.ts";
import { Column, KIND_MASK, RECORD_WIDTH } from "./column.ts";
import type { Fields, Message, Plain } from "../data/plain.ts";
import {
  RECORD_KINDS,
  type DropReason,
  type Micros,
  type RecordId,
  type RecordKind,
  type TraceRecord,
} from "./record.ts";
import type { Annotations } from "./annotations.ts";

const CHUNK_RECORDS = 4096;
const TWO_32 = 4294967296;
/** Id of an interned string within one run. */
export type NameId = number;

/** Types of a stored body: a message, fields, or an operation's value. */
export type Body = Plain;

/** The secrets that are masked in the other files of a stored run, and that a replay or a new report needs. */
export interface Withheld {
  /** The whole scenario, if that of the result is masked. */
  readonly scenario?: Plain | undefined;
  /** The keys in the source files of the origins, and those that processes have put into `process.env`. */
  readonly keys?: readonly string[];
}

/**
 * All records of one run, such as messages, states and faults, in the order in which they happened. They are stored
 * compactly, as columns of integers.
 */
export class Trace {
  readonly chunks: Int32Array[] = [];
  readonly strings: string[] = [""];
  readonly bodies: Body[] = [];
  count = 0;
  /** The request and the line of code behind each step, after an explaining run. They are no records. */
  origins?: Origins;
  /** @internal Empty in a trace of 0.9 or earlier. */
  annotations: Annotations = { links: [] };
  /** What the masks of the run need, beyond its result. */
  withheld?: Withheld;

  /** Reads one {@link Column} of a record. */
  cell(id: RecordId, column: number): number {
    const chunk = this.chunks[Math.floor(id / CHUNK_RECORDS)] as Int32Array;
    return chunk[(id % CHUNK_RECORDS) * RECORD_WIDTH + column] as number;
  }

  /** Time of a record, without building it. */
  time(id: RecordId): Micros {
    return this.cell(id, Column.timeHigh) * TWO_32 + (this.cell(id, Column.timeLow) >>> 0);
  }

  body(id: RecordId): Body | undefined {
    const body = this.cell(id, Column.body);
    return body < 0 ? undefined : this.bodies[body];
  }

  /** Body of a record. A message is stored only with its `sent` record. */
  shown(id: RecordId): Body | undefined {
    const kind = RECORD_KINDS[this.cell(id, Column.head) & KIND_MASK];
    return this.body(
      kind === "delivered" || kind === "dropped" || kind === "duplicated" ? this.cell(id, Column.link) : id,
    );
  }

  /** Builds the record with this id, 0…count−1. */
  record(id: RecordId): TraceRecord {
    const kind = RECORD_KINDS[this.cell(id, Column.head) & KIND_MASK] as RecordKind;
    return buildRecord(
      id,
      this.time(id),
      kind,
      this.cell(id, Column.head) >> 8 === 1,
      this.#string(id, Column.node),
      this.cell(id, Column.cause),
      this.#string(id, Column.subject),
      this.#string(id, Column.name),
      this.cell(id, Column.link),
      this.#string(id, Column.reason),
      this.#string(id, Column.fault),
      this.shown(id),
    );
  }

  *[Symbol.iterator](): IterableIterator<TraceRecord> {
    for (let id = 0; id < this.count; id++) yield this.record(id);
  }

  #string(id: RecordId, column: number): string {
    return this.strings[this.cell(id, column)] as string;
  }

  /** Appends a record: its first ten columns, and its body. */
  keep(columns: readonly number[], body: Body | undefined): void {
    const chunk = this.grow();
    const at = ((this.count - 1) % CHUNK_RECORDS) * RECORD_WIDTH;
    for (let i = 0; i < columns.length; i++) chunk[at + i] = columns[i] as number;
    chunk[at + columns.length] = body === undefined ? -1 : this.bodies.push(body) - 1;
  }

  /**
   * Reserves space for one more record. @returns its chunk; the record's integers go at `(count − 1) mod 4096 · 11`.
   */
  grow(): Int32Array {
    const chunk = Math.floor(this.count++ / CHUNK_RECORDS);
    return (this.chunks[chunk] ??= new Int32Array(CHUNK_RECORDS * RECORD_WIDTH));
  }
}

const NO_FIELDS: Fields = Object.freeze({});

// Builds a record object from its columns. Every literal is written out, because spreading a common base takes ten
// times as long.
export function buildRecord(
  id: RecordId,
  time: Micros,
  kind: RecordKind,
  isWorld: boolean,
  node: string,
  cause: RecordId,
  subject: string,
  name: string,
  link: number,
  reason: string,
  fault: string,
  body: Body | undefined,
): TraceRecord {
  switch (kind) {
    case "sent":
      return { kind, id, time, node, cause, to: subject, type: name, message: body as Message };
    case "delivered":
      return { kind, id, time, node, cause, from: subject, type: name, sent: link, message: body as Message };
    case "dropped":
      return {
        kind,
        id,
        time,
        node,
        cause,
        from: subject,
        type: name,
        sent: link,
        reason: reason as DropReason,
        fault,
        message: body as Message,
      };
    case "duplicated":
      return { kind, id, time, node, cause, from: subject, type: name, sent: link, fault, message: body as Message };
    case "state":
      return {
        kind,
        id,
        time,
        node,
        cause,
        origin: isWorld ? "world" : "program",
        key: name,
        value: subject,
        fields: fieldsOf(body),
      };
    case "point":
      return { kind, id, time, node, cause, origin: isWorld ? "world" : "program", name, fields: fieldsOf(body) };
    case "invoke":
      return { kind, id, time, node, cause, name, key: subject, value: body ?? null };
    case "complete":
      return {
        kind,
        id,
        time,
        node,
        cause,
        invoke: link,
        outcome: name as "ok" | "fail" | "info",
        value: body ?? null,
      };
    case "fault":
      return {
        kind,
        id,
        time,
        node,
        cause,
        phase: subject as "start" | "stop" | "touch",
        fault: name,
        fields: fieldsOf(body),
      };
    case "timer":
      return { kind, id, time, node, cause, name };
  }
}

/** The body of a state, a point or a fault. */
export function fieldsOf(body: Body | undefined): Fields {
  return (body as Fields | undefined) ?? NO_FIELDS;
}

/** Recomputes the digest of a stored trace. It equals the writer's digest of the same records. */
export function computeDigest(trace: Trace, count = trace.count): string {
  const digest = new Digest();
  trace.strings.forEach((text, id) => {
    digest.text(id, text);
  });
  for (let id = 0; id < count; id++) {
    const cell = (column: number): number => trace.cell(id, column);
    const body = trace.body(id);
    digest.columns(
      cell(Column.timeLow),
      cell(Column.timeHigh),
      cell(Column.head),
      cell(Column.node),
      cell(Column.cause),
      cell(Column.subject),
      cell(Column.name),
      cell(Column.link),
      cell(Column.reason),
      cell(Column.fault),
    );
    if (body !== undefined) digest.body(body, cell(Column.name), false);
  }
  return digest.value();
}
