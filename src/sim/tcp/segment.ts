import type { Message } from "../../system/ports/transport.ts";

/** Bytes that one datagram carries at most, as a network card takes them from Linux (segmentation offload). */
export const SEGMENT_MAX = 16_384;

/**
 * Segments between two machines. Field names are those of `tcpdump`. Sequence numbers count bytes from 0, and the end
 * of a stream counts as one.
 */
export type Segment = ControlSegment | DataSegment;

/** `connect` and `accept` open a connection, `ack` says what has arrived, `reset` ends everything. */
export interface ControlSegment extends Message {
  readonly type: "tcp.connect" | "tcp.accept" | "tcp.ack" | "tcp.reset";
  /** Port of the sender. */
  readonly sport: number;
  /** Port of the receiver. */
  readonly dport: number;
  /** The next byte that the sender expects. */
  readonly ack: number;
  /** Bytes that the sender takes from there on. */
  readonly win: number;
}

/** A piece of the stream; `end` is its last. */
export interface DataSegment extends Message {
  readonly type: "tcp.data" | "tcp.end";
  readonly sport: number;
  readonly dport: number;
  /** Place of its first byte in the stream. */
  readonly seq: number;
  readonly ack: number;
  readonly win: number;
  /** Its bytes as latin1 text, one character a byte. */
  readonly data: string;
}

export function hasData(segment: Segment): segment is DataSegment {
  return segment.type === "tcp.data" || segment.type === "tcp.end";
}

/** @returns the sequence number after a piece of the stream. */
export function endOf({ seq, data, type }: DataSegment): number {
  return seq + data.length + (type === "tcp.end" ? 1 : 0);
}
