// One segment does not show what it carries: a message may be compressed with earlier ones, or span several. So a run is decoded once,
// and each segment gets its messages as further fields. Pages and exports then read one record at a time, as they do for any message.
import { Column } from "../column.ts";
import type { SegmentMessages } from "../decoder.ts";
import type { Plain } from "../../data/plain.ts";
import type { RecordId, SentRecord } from "../record.ts";
import { Trace } from "../trace.ts";
import type { ReadMessages } from "./conversation.ts";
import type { Direction, MessageTracker } from "./message-tracker.ts";
import { formatName } from "./message.ts";

type Fields = { -readonly [Key in keyof SegmentMessages]: SegmentMessages[Key] };

interface DirectionLog {
  /** By the sequence numbers of the segments, for their retransmissions. */
  readonly bySeq: Map<number, Fields>;
  /** The segments since the last one that completed a message. */
  readonly parts: Fields[];
}

export class DecodedSegments {
  readonly #fields = new Map<RecordId, Fields>();
  readonly #logs = new WeakMap<Direction, DirectionLog>();

  constructor(tracker: MessageTracker) {
    tracker.onSegment = (record, direction, read) => this.#onSegment(record, direction, read);
  }

  #onSegment({ id, message }: SentRecord, direction: Direction, read: ReadMessages | undefined): void {
    const seq = message["seq"] as number;
    let log = this.#logs.get(direction);
    if (read === undefined) {
      // A live run may cut a retransmission elsewhere. Its bytes must still count as encoded.
      const isEncoded = log !== undefined && seq >= (log.bySeq.keys().next().value as number);
      if (isEncoded) this.#fields.set(id, log?.bySeq.get(seq) ?? { messages: [] });
      return;
    }
    if (log === undefined) this.#logs.set(direction, (log = { bySeq: new Map(), parts: [] }));
    const messages = read.messages.map(({ name, body, isHeartbeat }) => ({
      name,
      ...(body !== undefined && { body }),
      ...(isHeartbeat === true && { isHeartbeat }),
    }));
    const fields: Fields = { messages, ...(read.skipped > 0 && { upgradeAt: read.skipped }) };
    this.#fields.set(id, fields);
    log.bySeq.set(seq, fields);
    const [first] = messages;
    if (first === undefined) log.parts.push(fields);
    else for (const part of log.parts.splice(0)) part.partOf = formatName(first);
  }

  /** Returns a copy of the records in which segments have their messages; the trace itself if it has none. */
  addTo(trace: Trace): Trace {
    if (this.#fields.size === 0) return trace;
    const decoded = new Trace();
    decoded.count = trace.count;
    for (const chunk of trace.chunks) decoded.chunks.push(chunk);
    for (const [i, text] of trace.strings.entries()) decoded.strings[i] = text;
    for (const body of trace.bodies) decoded.bodies.push(body);
    for (const [id, fields] of this.#fields)
      decoded.bodies[trace.cell(id, Column.body)] = { ...(trace.body(id) as object), ...fields } as Plain;
    return decoded;
  }
}
