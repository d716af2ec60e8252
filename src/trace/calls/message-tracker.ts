import type { Decoder } from "../decoder.ts";
import type { TraceListener } from "../listeners.ts";
import type { DeliveredRecord, SentRecord, TraceRecord } from "../record.ts";
import type { CallEvent } from "./call.ts";
import { Conversation, type ReadMessages } from "./conversation.ts";
import type { StreamMessage } from "./message.ts";
import { Stream, type Segment, TCP_TRIGGERS } from "./stream.ts";

/** A message as far as the records show it. */
export interface SentMessage extends StreamMessage {
  readonly protocol: string;
  readonly from: string;
  readonly to: string;
  /** Its last byte left the sender. */
  readonly sent: CallEvent;
  /** All of it reached the receiver's machine. */
  received?: CallEvent;
}

export type MessagePhase = "sent" | "received";

/** One direction of a connection. */
export interface Direction {
  readonly conversation: Conversation;
  readonly stream: Stream<SentMessage>;
  readonly isFromClient: boolean;
}

/** Receives each segment with data. `read` is absent for a retransmission, and for bytes that no reader of messages got. */
export type SegmentListener = (record: SentRecord, direction: Direction, read: ReadMessages | undefined) => void;

/** Derives the messages of a run from its records, during the run or from a kept trace. */
export class MessageTracker implements TraceListener {
  readonly triggers = TCP_TRIGGERS;
  onSegment: SegmentListener | undefined;
  readonly #decoders: readonly Decoder[];
  /** Of the connections that have messages, or may yet have them. */
  readonly #directions = new Map<string, Direction>();
  readonly #listeners: ((message: SentMessage, phase: MessagePhase) => void)[] = [];

  constructor(decoders: readonly Decoder[]) {
    this.#decoders = decoders;
  }

  /** The listener receives one object for each message, and each phase of it at most once. */
  listen(listener: (message: SentMessage, phase: MessagePhase) => void): void {
    this.#listeners.push(listener);
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent") this.#onSent(record);
    else if (record.kind === "delivered") this.#onDelivered(record);
  }

  #onSent(record: SentRecord): void {
    const { node: from, to, type } = record;
    const segment = record.message as unknown as Segment;
    const [forth, back] = nameDirections(from, to, segment);
    if (type === "tcp.connect") {
      const conversation = new Conversation(this.#decoders, segment.dport, { readsMessages: true });
      this.#directions.set(forth, { conversation, stream: new Stream(), isFromClient: true });
      this.#directions.set(back, { conversation, stream: new Stream(), isFromClient: false });
      return;
    }
    // The sender of a reset takes no more data. Its peer may still write, until the reset arrives.
    if (type === "tcp.reset") this.#close(back);
    const direction = this.#directions.get(forth);
    if (direction === undefined) return;
    if (type !== "tcp.reset" && segment.data !== "") this.#read(record, direction);
    const { conversation } = direction;
    const isOver = type !== "tcp.data" && !conversation.hasMessages;
    if (isOver || !conversation.mayHaveMessages) for (const name of [forth, back]) this.#directions.delete(name);
  }

  #read(record: SentRecord, direction: Direction): void {
    const { node: from, to, time, id } = record;
    const { conversation, stream, isFromClient } = direction;
    const fresh = stream.send(record.message as unknown as Segment);
    if (isFromClient) conversation.readRequests(fresh);
    else conversation.readAnswers(fresh);
    const read = conversation.takeMessages();
    this.onSegment?.(record, direction, read);
    if (read === undefined) return;
    for (const { name, body, isHeartbeat = false } of read.messages) {
      const message = { name, body, isHeartbeat, protocol: read.protocol, from, to, sent: { time, record: id } };
      stream.await(message);
      this.#emit(message, "sent");
    }
  }

  #onDelivered({ node, from, type, message, time, id }: DeliveredRecord): void {
    const segment = message as unknown as Segment;
    const [forth] = nameDirections(from, node, segment);
    if (type === "tcp.reset") return this.#close(forth);
    for (const arrived of this.#directions.get(forth)?.stream.deliver(segment) ?? []) {
      arrived.received = { time, record: id };
      this.#emit(arrived, "received");
    }
  }

  #close(name: string): void {
    const direction = this.#directions.get(name);
    if (direction !== undefined) direction.stream.isClosed = true;
  }

  #emit(message: SentMessage, phase: MessagePhase): void {
    for (const listener of this.#listeners) listener(message, phase);
  }
}

/** The direction of a segment, and the opposite one. */
function nameDirections(from: string, to: string, { sport, dport }: Segment): [forth: string, back: string] {
  return [`${from} ${sport} ${to} ${dport}`, `${to} ${dport} ${from} ${sport}`];
}
