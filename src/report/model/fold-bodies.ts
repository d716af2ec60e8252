// Chooses the bodies that a page carries: those behind a failure first, then those nearest to it in time, and heartbeats last.
import { gzipSync } from "node:zlib";
import { Column, Kind, KIND_MASK } from "../../trace/column.ts";
import type { SegmentMessages } from "../../trace/decoder.ts";
import type { Plain } from "../../data/plain.ts";
import type { RecordId } from "../../trace/record.ts";
import { maskTexts } from "../../text/secrets/secrets.ts";
import type { Trace } from "../../trace/trace.ts";
import { isHeartbeatType } from "../words.ts";
import { BODIES_BYTES_MAX, type Bodies } from "./event-details.ts";
import type { ReportModel } from "./model.ts";
import { firstAfter } from "./state-at.ts";

/** Limit on the JSON of all bodies, in characters. It bounds the time to unpack and search them. */
const JSON_LENGTH_MAX = 4_000_000;
/** A longer text within a body is cut. */
const TEXT_LENGTH_MAX = 4_000;
/** A longer list within a body is cut. */
const LIST_LENGTH_MAX = 200;
const BASE64_GROWTH = 4 / 3;
/** A second attempt aims this far below the limit, so that a third is rare. */
const RETRY_MARGIN = 0.9;

export interface BodyOptions {
  /** Masks secrets in a text that is read from the bytes of a connection. */
  readonly mask: (text: string) => string;
  readonly bytesMax?: number;
}

/** @param trace  With its secrets masked. */
export function foldBodies(trace: Trace, model: ReportModel, options: BodyOptions): Bodies {
  const { mask, bytesMax = BODIES_BYTES_MAX } = options;
  const reader = new BodyReader(trace, mask);
  for (let room = JSON_LENGTH_MAX; ;) {
    const kept = new Map<RecordId, string>();
    let length = 0;
    for (const record of listByPriority(model)) {
      const json = kept.has(record) ? undefined : reader.read(record);
      if (json === undefined) continue;
      if (length + json.length > room) break;
      length += json.length;
      kept.set(record, json);
    }
    const record = Int32Array.from(kept.keys()).sort();
    const lines = Array.from(record, (id) => kept.get(id)).join("\n");
    const mayExceed = Buffer.byteLength(lines) * BASE64_GROWTH > bytesMax;
    const bytes = mayExceed ? gzipSync(lines, { level: 1 }).length * BASE64_GROWTH : 0;
    if (bytes <= bytesMax) return { record, lines, omitted: countOmitted(model, kept) };
    room = Math.floor((length * bytesMax * RETRY_MARGIN) / bytes);
  }
}

function countOmitted({ messages }: ReportModel, kept: ReadonlyMap<RecordId, string>): number {
  let omitted = 0;
  for (let row = 0; row < messages.record.length; row++) {
    const record = messages.record[row] as number;
    if (record !== messages.record[row - 1] && !kept.has(record)) omitted++;
  }
  return omitted;
}

function* listByPriority(model: ReportModel): Generator<RecordId> {
  const { messages, messageTypes, cited, nodes, clients } = model;
  for (const { opens, cause } of cited) yield* [opens, cause].filter((record) => record >= 0);
  const focus = model.failure?.time ?? model.cursor;
  const isLate = messageTypes.map(isHeartbeatType);
  const bands = nodes.flatMap(({ states }) => states.flatMap((track) => track.bands));
  const others = [
    ...bands.map(({ record, from }) => ({ record, time: from })),
    ...clients.flatMap(({ operations: { record, call } }) =>
      Array.from(record, (id, place) => ({ record: id, time: call[place] as number })),
    ),
  ].sort((a, b) => Math.abs(b.time - focus) - Math.abs(a.time - focus));
  for (const row of listOutwards(messages.sent, focus)) {
    const distance = Math.abs((messages.sent[row] as number) - focus);
    while (others.length > 0 && Math.abs((others.at(-1)?.time ?? 0) - focus) <= distance)
      yield others.pop()?.record ?? -1;
    if (isLate[messages.type[row] as number] !== true) yield messages.record[row] as number;
  }
  for (const { record } of others.reverse()) yield record;
  for (const row of listOutwards(messages.sent, focus))
    if (isLate[messages.type[row] as number] === true) yield messages.record[row] as number;
}

/** The indexes of rising times, by their distance from a moment. */
function* listOutwards(times: ArrayLike<number>, focus: number): Generator<number> {
  let after = firstAfter(times, focus);
  let before = after - 1;
  while (before >= 0 || after < times.length) {
    const isBeforeNearer = focus - (times[before] ?? -Infinity) <= (times[after] ?? Infinity) - focus;
    yield isBeforeNearer ? before-- : after++;
  }
}

class BodyReader {
  readonly #trace: Trace;
  readonly #mask: BodyOptions["mask"];
  /** The record that ends each call of a client. */
  readonly #completions = new Map<RecordId, RecordId>();

  constructor(trace: Trace, mask: BodyOptions["mask"]) {
    this.#trace = trace;
    this.#mask = mask;
    for (let id = 0; id < trace.count; id++)
      if ((trace.cell(id, Column.head) & KIND_MASK) === Kind.complete)
        this.#completions.set(trace.cell(id, Column.link), id);
  }

  /** @returns the JSON of a record's body; `undefined` if it has none. */
  read(id: RecordId): string | undefined {
    const body = this.#findBody(id);
    return body === undefined ? undefined : JSON.stringify(body, cutLong);
  }

  #findBody(id: RecordId): object | undefined {
    const record = this.#trace.record(id);
    switch (record.kind) {
      case "sent": {
        const { type: _, ...fields } = record.message;
        const { data } = fields;
        if (record.type.startsWith("tcp.") && "messages" in fields) return describeDecoded(fields, this.#mask);
        const isBytes = /^(tcp|udp)\./.test(record.type) && typeof data === "string";
        return isBytes ? { ...fields, ...describeBytes(data, this.#mask) } : fields;
      }
      case "state":
      case "point":
        return Object.keys(record.fields).length === 0 ? undefined : record.fields;
      case "invoke": {
        const end = this.#completions.get(id);
        const result = end === undefined ? undefined : this.#trace.body(end);
        return { key: record.key || undefined, argument: record.value ?? undefined, result: result ?? undefined };
      }
      default:
        return undefined;
    }
  }
}

/** Shows the messages of a segment first, and in place of their bytes. */
function describeDecoded(fields: Readonly<Record<string, Plain>>, mask: BodyOptions["mask"]): object {
  const { data, messages: _, partOf: __, upgradeAt: ___, ...header } = fields;
  const { messages = [], partOf, upgradeAt } = fields as SegmentMessages;
  const shown = maskTexts(messages, mask).map(({ name, body }) => ({
    message: name,
    [typeof body === "object" ? "json" : "data"]: body,
  }));
  const headers = upgradeAt === undefined ? undefined : mask((data as string).slice(0, upgradeAt));
  const content = shown.length > 1 ? { messages: shown } : (shown[0] ?? { partOf, bytes: (data as string).length });
  return { ...content, headers, ...header };
}

/**
 * Shows the bytes of a segment as text, with a dot for each byte that is none. The body of an HTTP message comes first, without the sizes of
 * its chunks, and as a field of its own if it is JSON.
 *
 * @param bytes  One character for each byte.
 */
export function describeBytes(bytes: string, mask: BodyOptions["mask"]): Record<string, Plain | undefined> {
  const decoded = mask(Buffer.from(bytes, "latin1").toString("utf8"));
  const text = decoded.replace(/[^\P{C}\r\n\t]|\ufffd/gu, "·");
  const [, headers, rest = text] = /^([^\r\n]*\bHTTP\/1\.[01]\b[^]*?)\r\n\r\n([^]+)$/.exec(text) ?? [];
  const isChunked =
    headers === undefined ? /^[\da-f]+\r\n[{[]/.test(rest) : /^transfer-encoding: *chunked/im.test(headers);
  const body = isChunked ? joinChunks(rest) : rest;
  try {
    if (/^[{[]/.test(body)) return { data: undefined, json: JSON.parse(body) as Plain, headers };
  } catch {
    // The rest of it is in a later segment.
  }
  return headers === undefined || body === "" ? { data: text } : { data: body, headers };
}

/** A mask may have changed the length of a chunk, so its end is found by the next size. */
function joinChunks(text: string): string {
  return (
    [...text.matchAll(/[\da-f]+\r\n([^]*?)(?:\r\n(?=[\da-f]+\r\n|$)|$)/giy)].map(([, chunk]) => chunk).join("") ||
    text.replace(/^0\r\n\r\n$/, "")
  );
}

function cutLong(_name: string, value: unknown): unknown {
  if (typeof value === "string" && value.length > TEXT_LENGTH_MAX)
    return `${value.slice(0, TEXT_LENGTH_MAX)}… (${value.length - TEXT_LENGTH_MAX} more characters)`;
  if (Array.isArray(value) && value.length > LIST_LENGTH_MAX)
    return [...(value.slice(0, LIST_LENGTH_MAX) as unknown[]), `… (${value.length - LIST_LENGTH_MAX} more items)`];
  return value;
}
