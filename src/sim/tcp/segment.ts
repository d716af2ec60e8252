import type { Message } from "../../ports/transport.ts";

/** Maximum segment size. It is large, as with Linux's segmentation offload. */
export const SEGMENT_MAX = 16_384;

/** Delayed ACK timeout, so that an ACK can be piggybacked on data, ms (Linux: `TCP_DELACK_MIN`). */
export const ACK_DELAY_MS = 40;

/**
 * A TCP segment as it is recorded. Field names are those of `tcpdump`. As there, sequence numbers count bytes from the initial one of
 * their connection, and a FIN counts as one.
 */
export type Segment = ControlSegment | DataSegment;

/** The key of a segment's {@link Header}. Records have only the keys that are strings. */
export const HEADER = Symbol("tcp header");

/** A segment as it travels. */
export type WireSegment = Segment & { readonly [HEADER]: Header };

/**
 * An initial sequence number (RFC 9293, §3.4.1). Its purpose is that no segment of one connection falls into the window of another. So
 * it is a unique value, and not a number that would have to be drawn.
 */
export type Isn = symbol;

/** The timestamp of one transmission (RFC 7323). `serial` orders those of one millisecond, and starts at 1. */
export interface Timestamp {
  readonly atMs: number;
  readonly serial: number;
}

/** Data that has arrived beyond a gap (RFC 2018). */
export type SackBlock = readonly [from: number, to: number];

/** The part of a segment that only TCP itself reads. */
export interface Header {
  /** The origin of the sender's sequence numbers. Absent in the refusal of a SYN. */
  readonly isn: Isn | undefined;
  /** The origin of `ack`. Absent in a segment without the flag ACK, such as a SYN. */
  readonly peerIsn: Isn | undefined;
  /** Of an RST: its sequence number. */
  readonly resetSeq?: number | undefined;
  /** Of data or a FIN. */
  readonly timestamp?: Timestamp | undefined;
  /** The latest timestamp that the sender has received. */
  readonly echo?: Timestamp | undefined;
  readonly sack?: readonly SackBlock[] | undefined;
}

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

export function hasData<Some extends Segment>(segment: Some): segment is Some & DataSegment {
  return segment.type === "tcp.data" || segment.type === "tcp.end";
}

/** @returns the sequence number that follows a segment. */
export function nextSeq({ seq, data, type }: DataSegment): number {
  return seq + data.length + (type === "tcp.end" ? 1 : 0);
}

/** The RST that answers a segment of no known connection. It takes its numbers from that segment (RFC 9293, §3.10.7.1). */
export function createReset(stray: WireSegment): WireSegment {
  const { isn, peerIsn } = stray[HEADER];
  const header =
    peerIsn === undefined
      ? { isn: undefined, peerIsn: isn }
      : { isn: peerIsn, peerIsn: undefined, resetSeq: stray.ack };
  return { type: "tcp.reset", sport: stray.dport, dport: stray.sport, ack: 0, win: 0, [HEADER]: header };
}
