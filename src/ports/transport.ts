import type { NodeId } from "./node-id.ts";

/** Content of messages, observations and stored records: no `undefined`, functions, dates or class instances. */
export type Plain = string | number | boolean | null | readonly Plain[] | { readonly [key: string]: Plain };

/** Flat facts of an observation. */
export type Fields = Readonly<Record<string, string | number | boolean>>;

/**
 * One datagram. `type` has the form `<protocol>.<message>` (`"raft.append"`) and appears in the timeline.
 *
 * After `send`, neither sender nor receiver may change a message (frozen in strict runs).
 */
export interface Message {
  readonly type: string;
  readonly [key: string]: Plain;
}

export type MessageHandler = (from: NodeId, message: Message) => void;

/** Datagrams between nodes. Delivery may be late, reordered, repeated or never; a delivered message is never altered. */
export interface Transport {
  /** Sends to one node by name; a node may send to itself. Never throws for a peer that is away or unknown. */
  send(to: NodeId, message: Message): void;
  /** Adds a handler for every message that arrives; handlers run in the order in which they subscribed. Returns the way to end it. */
  subscribe(handler: MessageHandler): () => void;
  /** Longest message that it delivers, in bytes of JSON. Absent without a limit. */
  readonly messageBytesMax?: number | undefined;
}
