// Messages of PostgreSQL's protocol, version 3. Bytes are Latin-1 strings, one character a byte.
// See https://www.postgresql.org/docs/current/protocol-message-formats.html
import type { Column, ColumnKind } from "../../sql/values.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

/** The codes that stand in place of a protocol version in a first message. */
const CANCEL_CODE = 80_877_102;
export const SSL_REQUEST = encodeMessage("", encodeInt32(80_877_103));
export const GSS_REQUEST = encodeMessage("", encodeInt32(80_877_104));
/** By the oid of the type. */
const KINDS: Readonly<Record<number, ColumnKind>> = {
  16: "boolean",
  114: "json",
  3802: "json",
  21: "integer",
  23: "integer",
  20: "number",
  26: "number",
  700: "number",
  701: "number",
  1700: "number",
};

export interface WireMessage {
  /** A letter; empty for the first messages of a client. */
  readonly type: string;
  readonly body: string;
  /** Index of its first byte in the stream. */
  readonly start: number;
}

/** Cuts a stream into messages. */
export class MessageParser {
  #buffer = "";
  /** Index in {@link #buffer} of the next message, and in the stream of the buffer. */
  #at = 0;
  #dropped = 0;
  /** Length that the buffer needs for the next message. Until then it is not read, which would copy it. */
  #needed = 0;

  /** Bytes that were pushed so far. */
  get length(): number {
    return this.#dropped + this.#buffer.length;
  }

  push(data: string): void {
    this.#buffer = (this.#at === 0 ? this.#buffer : this.#buffer.slice(this.#at)) + data;
    this.#dropped += this.#at;
    this.#needed -= this.#at;
    this.#at = 0;
  }

  /** @param hasType  False for the first messages of a client. */
  next(hasType = true): WireMessage | undefined {
    const buffer = this.#buffer;
    const start = this.#at;
    const lengthAt = hasType ? start + 1 : start;
    if (buffer.length < Math.max(this.#needed, lengthAt + 4)) return undefined;
    this.#needed = lengthAt + Math.max(4, readInt32(buffer, lengthAt));
    if (buffer.length < this.#needed) return undefined;
    this.#at = this.#needed;
    return {
      type: buffer.slice(start, lengthAt),
      body: buffer.slice(lengthAt + 4, this.#at),
      start: this.#dropped + start,
    };
  }
}

/** Reads the fields of a body in order. Beyond its end, they are empty. */
export class BodyReader {
  readonly #body: string;
  #at = 0;

  constructor(body: string) {
    this.#body = body;
  }

  int16(): number {
    return ((this.#body.charCodeAt(this.#at++) << 8) | this.#body.charCodeAt(this.#at++)) & 0xffff;
  }

  int32(): number {
    return readInt32(this.#body, (this.#at += 4) - 4);
  }

  /** A text that ends with a zero byte. */
  text(): string {
    const end = this.#body.indexOf("\0", this.#at);
    const bytes = this.#body.slice(this.#at, end < 0 ? undefined : end);
    this.#at += bytes.length + 1;
    return decodeUtf8(bytes);
  }

  /** The bytes of a parameter or column; `null` for NULL. */
  value(): string | null {
    const length = this.int32();
    return length < 0 ? null : this.#body.slice(this.#at, (this.#at += length));
  }

  /** A count of 16 bits, and so many items. */
  list<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    for (let left = Math.min(this.int16(), this.#body.length); left > 0; left--) items.push(read());
    return items;
  }
}

export interface ServerError {
  readonly isFatal: boolean;
  readonly sqlstate: string;
  readonly message: string;
  /** Index of the character at which the statement is wrong; 0 if unknown. */
  readonly position: number;
}

export function parseError(body: string): ServerError {
  const fields = new Map(body.split("\0").map((field) => [field[0], field.slice(1)]));
  return {
    isFatal: fields.get("V") !== "ERROR",
    sqlstate: fields.get("C") ?? "",
    message: decodeUtf8(fields.get("M") ?? ""),
    position: Number(fields.get("P") ?? 1) - 1,
  };
}

export function parseRowDescription(body: string): Column[] {
  const reader = new BodyReader(body);
  return reader.list(() => {
    const name = reader.text();
    reader.int32(); // The table.
    reader.int16(); // The column's number in it.
    const type = reader.int32();
    reader.int16(); // The size of the type.
    reader.int32(); // Its modifier.
    reader.int16(); // Text or binary.
    return { name, kind: KINDS[type] ?? "text" };
  });
}

export function parseDataRow(body: string): (string | null)[] {
  const reader = new BodyReader(body);
  return reader.list(() => reader.value());
}

export interface Bind {
  readonly portal: string;
  readonly statement: string;
  readonly values: readonly (string | null)[];
}

export function parseBind(body: string): Bind {
  const reader = new BodyReader(body);
  const portal = reader.text();
  const statement = reader.text();
  reader.list(() => reader.int16());
  return { portal, statement, values: reader.list(() => reader.value()) };
}

/** Names the first message of a client, without its length. @returns `undefined` if it is none. */
export function describeOpening(body: string): string | undefined {
  const code = readInt32(body, 0);
  if (code === CANCEL_CODE) return "CANCEL";
  if (body === SSL_REQUEST.slice(4)) return "SSL";
  if (body === GSS_REQUEST.slice(4)) return "GSS";
  if (code >>> 8 !== 0x300) return undefined;
  const words = decodeUtf8(body.slice(4)).split("\0");
  const find = (name: string): string | undefined => words.find((_, i) => i % 2 === 1 && words[i - 1] === name);
  const user = find("user");
  return user === undefined ? undefined : `CONNECT ${user}@${find("database") ?? user}`;
}

export function encodeMessage(type: string, body: string): string {
  return type + encodeInt32(body.length + 4) + body;
}

function encodeInt32(value: number): string {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255);
}

export function readInt32(bytes: string, at: number): number {
  return (
    (bytes.charCodeAt(at) << 24) |
    (bytes.charCodeAt(at + 1) << 16) |
    (bytes.charCodeAt(at + 2) << 8) |
    bytes.charCodeAt(at + 3)
  );
}
