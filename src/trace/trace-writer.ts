// The trace: every observable step of a run, as one sequence of records with a digest.
//
// Models: messages, states, events, client operations, faults and timers, each with its virtual time, node and causing
// record.
// Omits: real time, and the variables of programs. A program's state appears only if the program reports it.

import { Kind, KIND_MASK, WORLD_BIT } from "./column.ts";
import { Digest } from "./digest.ts";
import { Listeners, type TraceListener } from "./listeners.ts";
import { Interner } from "./interner.ts";
import type { Fields, Message, Plain } from "../data/plain.ts";
import { RecordBatch } from "./record-batch.ts";
import { RECORD_KINDS, type DropReason, type Micros, type RecordId } from "./record.ts";
import { Trace, type Body, type NameId } from "./trace.ts";

const TWO_32 = 4294967296;

export interface TraceWriterOptions {
  readonly keep: boolean;
  /** A run with more records keeps none. */
  readonly keptMax?: number | undefined;
  /** Receive each record as it is written. */
  readonly listeners?: readonly TraceListener[];
  /** Receive the records later, through a {@link RecordBatch}, and the last ones at {@link TraceWriter.flush}. */
  readonly batched?: readonly TraceListener[] | undefined;
}

/**
 * Writes the records of a run: folds each into the digest, dispatches it to its listeners, and optionally stores it.
 *
 * The owner sets `time` and `cause` before each event.
 */
export class TraceWriter {
  /** Virtual time of the next record. */
  time: Micros = 0;
  /** Cause of the next record; −1 for none. */
  cause: RecordId = -1;
  /** Records written so far, by kind number. */
  readonly counts = new Float64Array(RECORD_KINDS.length);
  readonly #digest = new Digest();
  #trace: Trace | undefined;
  readonly #keptMax: number;
  readonly #listeners: Listeners;
  readonly #batch: RecordBatch | undefined;
  #count = 0;
  #lastType: NameId = 0;
  readonly #ids = new Interner();
  readonly #strings: string[] = [""];

  constructor(options: TraceWriterOptions) {
    this.#trace = options.keep ? new Trace() : undefined;
    this.#keptMax = options.keptMax ?? Infinity;
    this.#listeners = new Listeners(options.listeners ?? [], this.#strings);
    this.#batch = options.batched && new RecordBatch(new Listeners(options.batched, this.#strings));
    this.#ids.set("", 0);
  }

  /** Adds a listener for everything written from now on. */
  listen(listener: TraceListener): void {
    this.#listeners.add(listener);
  }

  /** @internal Calls a function. @returns the listeners that it has added. */
  listAddedBy(connect: () => void): TraceListener[] {
    const earlier = new Set(this.#listeners.list());
    connect();
    return this.#listeners.list().filter((listener) => !earlier.has(listener));
  }

  /** @internal These listeners get no further record. */
  unlisten(listeners: readonly TraceListener[]): void {
    this.#listeners.remove(listeners);
    this.#batch?.listeners.remove(listeners);
  }

  /** @internal The records that were kept so far stay as they are, for whoever has read {@link trace}. */
  stopKeeping(): void {
    this.#trace = undefined;
  }

  /** Recomputes the routes, to drop listeners that are done. */
  reroute(): void {
    this.#listeners.reroute();
    this.#batch?.listeners.reroute();
  }

  /** Brings batched listeners up to date during the run. Their errors wait for {@link flush}. */
  catchUp(): void {
    this.#batch?.dispatchAll();
  }

  /** Brings batched listeners up to date. @throws the first error of one of them. */
  flush(): void {
    this.#batch?.flush();
  }

  get count(): number {
    return this.#count;
  }
  /** The kept records; `undefined` when nothing is kept. */
  get trace(): Trace | undefined {
    return this.#trace;
  }
  /** Digest of everything written so far, 16 hex digits. */
  digest(): string {
    return this.#digest.value();
  }

  sent(node: string, to: string, message: Message): RecordId {
    return this.sentBy(this.name(node), this.name(to), message);
  }
  delivered(node: string, from: string, sent: RecordId, message: Message): RecordId {
    return this.deliveredTo(this.name(node), this.name(from), sent, message);
  }
  dropped(node: string, from: string, sent: RecordId, message: Message, reason: DropReason, fault: string): RecordId {
    return this.#write(
      Kind.dropped,
      this.name(node),
      this.name(from),
      this.name(message.type),
      sent,
      this.name(reason),
      this.name(fault),
      undefined,
      message,
    );
  }
  duplicated(node: string, from: string, sent: RecordId, message: Message, fault: string): RecordId {
    return this.#write(
      Kind.duplicated,
      this.name(node),
      this.name(from),
      this.name(message.type),
      sent,
      0,
      this.name(fault),
      undefined,
      message,
    );
  }
  /** @param origin 1 for the world, 0 for a program. */
  state(origin: 0 | 1, node: string, key: string, value: string, fields?: Fields): RecordId {
    return this.#write(
      Kind.state | (origin << 8),
      this.name(node),
      this.name(value),
      this.name(key),
      0,
      0,
      0,
      fields,
      fields,
    );
  }
  point(origin: 0 | 1, node: string, name: string, fields?: Fields): RecordId {
    return this.pointAt(origin, this.name(node), name, fields);
  }
  invoke(node: string, name: string, key: string, value?: Plain): RecordId {
    return this.#write(Kind.invoke, this.name(node), this.name(key), this.name(name), 0, 0, 0, value, value);
  }
  complete(node: string, invoke: RecordId, outcome: string, value?: Plain): RecordId {
    return this.#write(Kind.complete, this.name(node), 0, this.name(outcome), invoke, 0, 0, value, value);
  }
  fault(phase: "start" | "stop" | "touch", fault: string, fields?: Fields): RecordId {
    return this.#write(Kind.fault | WORLD_BIT, 0, this.name(phase), this.name(fault), 0, 0, 0, fields, fields);
  }
  timer(node: string, name: string): RecordId {
    return this.firedAt(this.name(node), this.name(name));
  }

  /** {@link TraceWriter.sent} with interned names. */
  sentBy(node: NameId, to: NameId, message: Message): RecordId {
    return this.#write(Kind.sent, node, to, this.#internType(message), 0, 0, 0, message, message);
  }
  /** {@link TraceWriter.delivered} with interned names. */
  deliveredTo(node: NameId, from: NameId, sent: RecordId, message: Message): RecordId {
    return this.#write(Kind.delivered, node, from, this.#internType(message), sent, 0, 0, undefined, message);
  }
  /** {@link TraceWriter.point} with an interned node name. */
  pointAt(origin: 0 | 1, node: NameId, name: string, fields?: Fields): RecordId {
    return this.#write(Kind.point | (origin << 8), node, 0, this.name(name), 0, 0, 0, fields, fields);
  }
  /** {@link TraceWriter.timer} with interned names. */
  firedAt(node: NameId, name: NameId): RecordId {
    return this.#write(Kind.timer, node, 0, name, 0, 0, 0, undefined, undefined);
  }

  /** Interns a string for this run. Frequent callers should keep the id. */
  name(text: string): NameId {
    const known = this.#ids.get(text);
    return known < 0 ? this.#intern(text) : known;
  }

  /** Messages of one type often follow each other: a broadcast, and its answers. */
  #internType({ type }: Message): NameId {
    if (type !== this.#strings[this.#lastType]) this.#lastType = this.name(type);
    return this.#lastType;
  }

  #intern(text: string): NameId {
    const id = this.#strings.length;
    this.#ids.set(text, id);
    this.#strings.push(text);
    this.#digest.text(id, text);
    this.#trace?.strings.push(text);
    return id;
  }

  /**
   * Writes a record of any kind; see {@link Column} for the arguments. Every column is folded, so the digest cannot
   * miss a field. The columns are arguments, because an object for each record would cost more than the digest.
   *
   * @param body  Hashed and stored. Of a message's records, only `sent` has one.
   * @param shown  The body that listeners receive.
   */
  #write(
    head: number,
    node: NameId,
    subject: NameId,
    name: NameId,
    link: number,
    reason: NameId,
    fault: NameId,
    body: Body | undefined,
    shown: Body | undefined,
  ): RecordId {
    const id = this.#count++;
    const { time, cause } = this;
    const kind = head & KIND_MASK;
    const low = time | 0;
    const high = time < TWO_32 ? 0 : (time / TWO_32) | 0;
    const digest = this.#digest;
    digest.columns(low, high, head, node, cause, subject, name, link, reason, fault);
    if (body !== undefined) digest.body(body, name, kind === Kind.sent);
    if (this.#count > this.#keptMax) this.#trace = undefined;
    this.#trace?.keep([low, high, head, node, cause, subject, name, link, reason, fault], body);
    (this.counts[kind] as number)++;
    this.#batch?.add(time, head, node, cause, subject, name, link, reason, fault, shown);
    this.#listeners
      .findRoute(kind, name)
      ?.dispatch(id, time, head >> 8, node, cause, subject, link, reason, fault, shown);
    return id;
  }
}
