import { Digest } from "./digest.ts";
import { Listeners, type TraceListener } from "./listeners.ts";
import { NameNumbers } from "./name-numbers.ts";
import type { Fields, Message, Plain } from "./plain.ts";
import { RecordBatch } from "./record-batch.ts";
import { RECORD_KINDS, type DropReason, type Micros, type RecordId } from "./record.ts";
import { Trace, type Body, type NameId } from "./trace.ts";

const TWO_32 = 4294967296;
// Places in RECORD_KINDS.
const SENT = 0;
const DELIVERED = 1;
const DROPPED = 2;
const DUPLICATED = 3;
const STATE = 4;
const POINT = 5;
const INVOKE = 6;
const COMPLETE = 7;
const FAULT = 8;
const TIMER = 9;
/** In a record's head, above its kind: the world says so. */
const WORLD = 1 << 8;

export interface TraceWriterOptions {
  readonly keep: boolean;
  /** Of a run with more records none are kept. */
  readonly keptMax?: number | undefined;
  /** See each record the moment it is written. */
  readonly listeners?: readonly TraceListener[];
  /** See the same records later, in a {@link RecordBatch}, and the last ones at {@link TraceWriter.flush}. */
  readonly batched?: readonly TraceListener[] | undefined;
}

/**
 * Writes the records of a run: folds each into the digest, shows it to the listeners that asked for it, and keeps it if told so.
 *
 * The owner sets `time` and `cause` before it lets anything happen.
 */
export class TraceWriter {
  /** Virtual time of what is written next. */
  time: Micros = 0;
  /** The record whose handling writes next; −1 for none. */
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
  readonly #ids = new NameNumbers();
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

  /** Asks anew who is to see what. */
  reroute(): void {
    this.#listeners.reroute();
    this.#batch?.listeners.reroute();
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
      DROPPED,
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
      DUPLICATED,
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
      STATE | (origin << 8),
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
    return this.#write(INVOKE, this.name(node), this.name(key), this.name(name), 0, 0, 0, value, value);
  }
  complete(node: string, invoke: RecordId, outcome: string, value?: Plain): RecordId {
    return this.#write(COMPLETE, this.name(node), 0, this.name(outcome), invoke, 0, 0, value, value);
  }
  fault(phase: "start" | "stop" | "touch", fault: string, fields?: Fields): RecordId {
    return this.#write(FAULT | WORLD, 0, this.name(phase), this.name(fault), 0, 0, 0, fields, fields);
  }
  timer(node: string, name: string): RecordId {
    return this.firedAt(this.name(node), this.name(name));
  }

  /** {@link TraceWriter.sent} by the nodes' numbers. */
  sentBy(node: NameId, to: NameId, message: Message): RecordId {
    return this.#write(SENT, node, to, this.#typeOf(message), 0, 0, 0, message, message);
  }
  /** {@link TraceWriter.delivered} by the nodes' numbers. */
  deliveredTo(node: NameId, from: NameId, sent: RecordId, message: Message): RecordId {
    return this.#write(DELIVERED, node, from, this.#typeOf(message), sent, 0, 0, undefined, message);
  }
  /** {@link TraceWriter.point} by the node's number. */
  pointAt(origin: 0 | 1, node: NameId, name: string, fields?: Fields): RecordId {
    return this.#write(POINT | (origin << 8), node, 0, this.name(name), 0, 0, 0, fields, fields);
  }
  /** {@link TraceWriter.timer} by numbers. */
  firedAt(node: NameId, name: NameId): RecordId {
    return this.#write(TIMER, node, 0, name, 0, 0, 0, undefined, undefined);
  }

  /** Number of a text in this run. Frequent callers should keep it. */
  name(text: string): NameId {
    const known = this.#ids.get(text);
    return known < 0 ? this.#intern(text) : known;
  }

  /** Messages of one type often follow each other: a broadcast, and its answers. */
  #typeOf({ type }: Message): NameId {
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
   * Writes a record of any kind. Each column is folded for each record, so the digest cannot miss a field. The columns
   * are arguments, because an object for each record would cost more than the digest. An unused one is 0.
   *
   * @param head  The kind, and above it the origin.
   * @param a  Other end of a message, value of a state, key of an operation, or phase of a fault.
   * @param b  The record's own name, which selects its listeners: message type, state key, point, operation, outcome,
   * fault or timer.
   * @param c  The `sent` record of a message, or the `invoke` record of a completion.
   * @param d  Reason of a drop.
   * @param e  Fault that dropped or duplicated a message.
   * @param body  Hashed and kept. A message has it only where it is sent.
   * @param shown  Passed to listeners.
   */
  #write(
    head: number,
    node: NameId,
    a: NameId,
    b: NameId,
    c: number,
    d: NameId,
    e: NameId,
    body: Body | undefined,
    shown: Body | undefined,
  ): RecordId {
    const id = this.#count++;
    const { time, cause } = this;
    const kind = head & 255;
    const low = time | 0;
    const high = time < TWO_32 ? 0 : (time / TWO_32) | 0;
    const digest = this.#digest;
    digest.columns(low, high, head, node, cause, a, b, c, d, e);
    if (body !== undefined) digest.body(body, b, kind === SENT);
    if (this.#count > this.#keptMax) this.#trace = undefined;
    this.#trace?.keep([low, high, head, node, cause, a, b, c, d, e], body);
    (this.counts[kind] as number)++;
    this.#batch?.add(time, head, node, cause, a, b, c, d, e, shown);
    this.#listeners.routeOf(kind, b)?.show(id, time, head >> 8, node, cause, a, c, d, e, shown);
    return id;
  }
}
