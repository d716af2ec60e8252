import type { CallReader, Protocol } from "./calls/call.ts";
import { describeMessage, formatName, type MessageReader, type StreamMessage, type Upgrade } from "./calls/message.ts";
import { nameDatagram } from "./calls/message-names.ts";
import type { Plain } from "../data/plain.ts";
import type { TraceRecord } from "./record.ts";
import type { Trace } from "./trace.ts";

/** Meaning of a connection's message in its own protocol. */
export interface DecodedMessage {
  /** Kind of the message, few for a run: `SET`, `GET /ping`, `200`, `connect`. */
  readonly kind: string;
  /** All of it, in one line: `SET lock a1 NX PX 1500`, `→ 200 OK`. */
  readonly text: string;
  readonly isReply: boolean;
  /** Set if `kind` names the messages of a {@link MessageReader}. */
  readonly stream?: { readonly isHeartbeat: boolean };
}

/** Reads one application protocol on TCP connections. */
export interface Decoder extends Protocol {
  /** Name of the protocol. */
  readonly protocol: string;
  /**
   * Describes the payload of one segment.
   *
   * @param data  One character for each byte.
   * @returns `undefined` unless a message of this protocol begins there.
   */
  describe(data: string): DecodedMessage | undefined;
  /**
   * Recognises a connection by the client's first bytes, and is asked again while they are few.
   *
   * @param port  The server's port.
   * @returns a reader for this connection, which then receives all its bytes, including these.
   */
  readCalls?(opening: string, port: number): CallReader | undefined;
  /** As {@link readCalls}, for the messages that either side sends unasked. A protocol may have both. */
  readMessages?(opening: string, port: number): MessageReader | undefined;
  /** Takes a connection over from another decoder. @returns a reader, which receives the bytes after the upgrade. */
  readUpgrade?(upgrade: Upgrade): MessageReader | undefined;
}

/** The fields that a segment gets from `DecodedSegments`. */
export interface SegmentMessages {
  /** The messages that end in it. */
  readonly messages?: readonly StreamMessage[];
  /** If none does: the name of the message that a later segment completes. */
  readonly partOf?: string;
  /** Number of its first bytes that precede an upgrade. */
  readonly upgradeAt?: number;
}

/** Names in the label of a segment with several messages. */
const NAMES_MAX = 3;

/**
 * Decodes a TCP segment with the first decoder that recognises it; any other payload is described by its size.
 *
 * @returns `undefined` for a message that is neither a segment nor a datagram of JSON.
 */
export function decodeMessage(
  decoders: readonly Decoder[],
  type: string,
  message: Readonly<Record<string, Plain>>,
): DecodedMessage | undefined {
  const { data } = message;
  const datagram = type === "udp.datagram" ? nameDatagram(data) : undefined;
  if (!type.startsWith("tcp.")) return datagram && describeCarried({ messages: [datagram] });
  const carried = describeCarried(message);
  if (carried !== undefined) return carried;
  if (type === "tcp.data" && typeof data === "string") {
    for (const decoder of decoders) {
      const decoded = decoder.describe(data);
      if (decoded !== undefined) return decoded;
    }
    return { kind: "data", text: `${data.length} bytes`, isReply: false };
  }
  const kind = type.slice("tcp.".length);
  const port = message["dport"];
  const isRequest = kind === "connect" && typeof port === "number";
  return { kind, text: isRequest ? `connect to port ${port}` : kind, isReply: kind !== "connect" };
}

function describeCarried({ messages = [], partOf }: SegmentMessages): DecodedMessage | undefined {
  const [first] = messages;
  if (first === undefined) {
    if (partOf === undefined) return undefined;
    return { kind: `part of ${partOf}`, text: `part of ${partOf}`, isReply: false, stream: { isHeartbeat: false } };
  }
  const names = [...new Set(messages.map(formatName))];
  const kind = names.length > NAMES_MAX ? `${names.slice(0, NAMES_MAX).join(", ")}, …` : names.join(", ");
  const text = messages.length === 1 ? truncate(describeMessage(first)) : `${kind} (${messages.length} messages)`;
  return { kind, text, isReply: false, stream: { isHeartbeat: messages.every(({ isHeartbeat }) => isHeartbeat) } };
}

/** Decodes the message of a record, also of one that holds only the message's number. */
export function decodeRecord(
  decoders: readonly Decoder[],
  trace: Trace,
  record: TraceRecord,
): DecodedMessage | undefined {
  if (record.kind === "sent") return decodeMessage(decoders, record.type, record.message);
  const isCopy = record.kind === "delivered" || record.kind === "dropped" || record.kind === "duplicated";
  return isCopy && /^(tcp|udp)\./.test(record.type)
    ? decodeRecord(decoders, trace, trace.record(record.sent))
    : undefined;
}

/** As {@link truncate}, at the end of a word if one is near. */
export function truncateWords(text: string, length: number): string {
  if (text.length <= length) return text;
  const space = text.lastIndexOf(" ", length - 1);
  return space < length / 2 ? truncate(text, length) : `${text.slice(0, space).replace(/[,;:]$/, "")}…`;
}

/** Cuts a text to the length of a label. */
export function truncate(text: string, length = 80): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`;
}
