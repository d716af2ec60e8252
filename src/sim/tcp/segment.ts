import type { Message } from "../../ports/transport.ts";

/** Maximum segment size. It is large, as with Linux's segmentation offload. */
export const SEGMENT_MAX = 16_384;

/** A TCP segment. Field names are those of `tcpdump`. Sequence numbers count bytes from 0, and a FIN counts as one. */
export type Segment = ControlSegment | DataSegment;

/** A segment without data: `connect` is SYN, `accept` is SYN-ACK, `ack` is a pure ACK, and `reset` is RST. */
export interface ControlSegment extends Message {
  readonly type: "tcp.connect" | "tcp.accept" | "tcp.ack" | "tcp.reset";
  /** Port of the sender. */
  readonly sport: number;
  /** Port of the receiver. */
  readonly dport: number;
  /** The next sequence number that the sender expects. */
  readonly ack: number;
  /** Receive window of the sender, in bytes from `ack`. */
  readonly win: number;
}

/** A segment with data; `end` also carries FIN. */
export interface DataSegment extends Message {
  readonly type: "tcp.data" | "tcp.end";
  readonly sport: number;
  readonly dport: number;
  /** Sequence number of its first byte. */
  readonly seq: number;
  readonly ack: number;
  readonly win: number;
  /** Its bytes as latin1 text, one character a byte. */
  readonly data: string;
}

export function hasData(segment: Segment): segment is DataSegment {
  return segment.type === "tcp.data" || segment.type === "tcp.end";
}

/** @returns the sequence number that follows a segment. */
export function nextSeq({ seq, data, type }: DataSegment): number {
  return seq + data.length + (type === "tcp.end" ? 1 : 0);
}
