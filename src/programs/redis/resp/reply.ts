import { formatDouble } from "./numbers.ts";

/** A simple string, such as `+OK`. */
export class Status {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}
export const OK = new Status("OK");
export const QUEUED = new Status("QUEUED");

/** An error as a value: an element of an answer, or what a script returns. */
export class ErrorReply {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

/** A RESP3 double; a bulk string in RESP2. */
export class Double {
  readonly value: number;
  constructor(value: number) {
    this.value = value;
  }
}

/** A RESP3 map; a flat array in RESP2. */
export class MapReply {
  readonly entries: readonly (readonly [Reply, Reply])[];
  constructor(entries: Iterable<readonly [Reply, Reply]>) {
    this.entries = [...entries];
  }
}

/** A RESP3 map; an array of pairs in RESP2. */
export class Table extends MapReply {}

/** An array of pairs in RESP3; a flat array in RESP2. */
export class Pairs extends MapReply {}

export class SetReply {
  readonly members: readonly Reply[];
  constructor(members: readonly Reply[]) {
    this.members = members;
  }
}

/** A RESP3 verbatim string. */
export class Verbatim {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

/** A RESP3 push message. */
export class Push {
  readonly elements: readonly Reply[];
  constructor(elements: readonly Reply[]) {
    this.elements = elements;
  }
}

/** The null array. */
export const NO_ARRAY = new Status("");
/** Several consecutive replies to one command. */
export class Several {
  readonly replies: readonly Reply[];
  constructor(replies: readonly Reply[]) {
    this.replies = replies;
  }
}

/** Reply of a command, with bytes as characters. A text is a bulk string, and a number is an integer. */
export type Reply =
  | string
  | number
  | bigint
  | null
  | readonly Reply[]
  | Status
  | ErrorReply
  | Double
  | MapReply
  | SetReply
  | Verbatim
  | Push
  | Several;

export function isList(reply: Reply): reply is readonly Reply[] {
  return Array.isArray(reply);
}

/** The version of the protocol that a client speaks. */
export type RespVersion = 2 | 3;

/** An answer as bytes, one to a character. @see redis.io, Redis serialization protocol specification. */
export function encodeReply(reply: Reply, version: RespVersion): string {
  if (typeof reply === "string") return `$${reply.length}\r\n${reply}\r\n`;
  if (typeof reply === "number" || typeof reply === "bigint") return `:${reply.toString()}\r\n`;
  if (reply === null) return version === 3 ? "_\r\n" : "$-1\r\n";
  if (isList(reply)) return encodeAll("*", reply, version);
  if (reply === NO_ARRAY) return version === 3 ? "_\r\n" : "*-1\r\n";
  if (reply instanceof Several) return reply.replies.map((one) => encodeReply(one, version)).join("");
  if (reply instanceof Status) return `+${reply.text}\r\n`;
  if (reply instanceof ErrorReply) return `-${reply.text.replace(/[\r\n]/g, " ")}\r\n`;
  return version === 3 ? encode3(reply) : encodeReply(as2(reply), 2);
}

type Only3 = Double | MapReply | SetReply | Verbatim | Push;

function encode3(reply: Only3): string {
  if (reply instanceof Double) return `,${formatDouble(reply.value)}\r\n`;
  if (reply instanceof Verbatim) return `=${reply.text.length + 4}\r\ntxt:${reply.text}\r\n`;
  if (reply instanceof SetReply) return encodeAll("~", reply.members, 3);
  if (reply instanceof Push) return encodeAll(">", reply.elements, 3);
  if (reply instanceof Pairs) return encodeAll("*", reply.entries, 3);
  return `%${reply.entries.length}\r\n${reply.entries.map((entry) => entry.map((one) => encodeReply(one, 3)).join("")).join("")}`;
}

/** RESP2 replacement for a RESP3 reply. */
export function as2(reply: Only3): Reply {
  if (reply instanceof Double) return formatDouble(reply.value);
  if (reply instanceof Verbatim) return reply.text;
  if (reply instanceof SetReply) return reply.members;
  if (reply instanceof Push) return reply.elements;
  return reply instanceof Table ? reply.entries : reply.entries.flat();
}

function encodeAll(sign: string, elements: readonly Reply[], version: RespVersion): string {
  let text = `${sign}${elements.length}\r\n`;
  for (const element of elements) text += encodeReply(element, version);
  return text;
}
