// Packets of the client protocol of MySQL and MariaDB. Bytes are Latin-1 strings, one character a byte.
// See https://dev.mysql.com/doc/dev/mysql-server/latest/PAGE_PROTOCOL.html
import { decodeUtf8 } from "../../../../data/utf8.ts";

/** A packet of this length continues in the next one. */
export const PAYLOAD_MAX = 0xffffff;
/** Length of the fixed part of a log-in. A request for TLS has nothing else. */
export const LOGIN_HEAD = 32;

export const CAPABILITY = {
  foundRows: 0x2,
  connectWithDb: 0x8,
  compress: 0x20,
  protocol41: 0x200,
  ssl: 0x800,
  transactions: 0x2000,
  secureConnection: 0x8000,
  multiStatements: 0x1_0000,
  multiResults: 0x2_0000,
  pluginAuth: 0x8_0000,
  longAuthData: 0x20_0000,
  deprecateEof: 0x100_0000,
  zstd: 0x400_0000,
  queryAttributes: 0x800_0000,
} as const;

export const STATUS = { inTransaction: 0x1, autocommit: 0x2, moreResults: 0x8, cursorExists: 0x40 } as const;

/** The first byte of a request. */
export const COMMAND = {
  quit: 0x01,
  initDb: 0x02,
  query: 0x03,
  fieldList: 0x04,
  statistics: 0x09,
  ping: 0x0e,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
  fetch: 0x1c,
  resetConnection: 0x1f,
  bulkExecute: 0xfa,
} as const;

export interface Packet {
  /** Counts the packets of both sides within one command, from 0. */
  readonly sequence: number;
  readonly payload: string;
  /** Index of its first byte in the stream. */
  readonly start: number;
}

/** Cuts a stream into packets, and joins the parts of a long one. */
export class PacketParser {
  #buffer = "";
  /** Index in {@link #buffer} of the next packet, and in the stream of the buffer. */
  #at = 0;
  #dropped = 0;
  /** Length that the buffer needs for the next packet. Until then it is not read, which would copy it. */
  #needed = 0;
  #unfinished: Packet | undefined;

  /** Bytes that were pushed so far. */
  get length(): number {
    return this.#dropped + this.#buffer.length;
  }

  /** True if a packet has arrived only in part. */
  get hasRest(): boolean {
    return this.#at < this.#buffer.length || this.#unfinished !== undefined;
  }

  push(data: string): void {
    this.#buffer = (this.#at === 0 ? this.#buffer : this.#buffer.slice(this.#at)) + data;
    this.#dropped += this.#at;
    this.#needed -= this.#at;
    this.#at = 0;
  }

  next(): Packet | undefined {
    const buffer = this.#buffer;
    const at = this.#at;
    const first = this.#unfinished;
    if (buffer.length < Math.max(this.#needed, at + 4)) return undefined;
    const length = readInteger(buffer, at, 3);
    this.#needed = at + 4 + length;
    if (buffer.length < this.#needed) return undefined;
    this.#at = this.#needed;
    const payload = buffer.slice(at + 4, this.#at);
    const packet = first
      ? { ...first, payload: first.payload + payload }
      : { sequence: buffer.charCodeAt(at + 3), payload, start: this.#dropped + at };
    this.#unfinished = length === PAYLOAD_MAX ? packet : undefined;
    return length === PAYLOAD_MAX ? this.next() : packet;
  }

  /** Removes the bytes that belong to no packet yet. */
  takeRest(): string {
    const rest = this.#buffer.slice(this.#at);
    this.#dropped = this.#dropped + this.#at;
    this.#buffer = "";
    this.#at = 0;
    this.#needed = 0;
    return rest;
  }
}

/** Reads the fields of a payload in order. Beyond its end, they are empty. */
export class PayloadReader {
  readonly #payload: string;
  #at: number;

  constructor(payload: string, start = 0) {
    this.#payload = payload;
    this.#at = start;
  }

  get remaining(): number {
    return Math.max(0, this.#payload.length - this.#at);
  }

  integer(size: number): number {
    return readInteger(this.#payload, (this.#at += size) - size, size);
  }

  /** A length-encoded integer. */
  count(): number {
    const first = this.integer(1);
    return first < 0xfc ? first : this.integer(first === 0xfc ? 2 : first === 0xfd ? 3 : 8);
  }

  /** @param size  Default: all that is left. */
  bytes(size = this.remaining): string {
    return this.#payload.slice(this.#at, (this.#at += size));
  }

  /** Bytes after their length-encoded number. */
  counted(): string {
    return this.bytes(this.count());
  }

  /** A column of a row in the text format. */
  value(): string | null {
    if (this.#payload.charCodeAt(this.#at) !== 0xfb) return this.counted();
    this.#at++;
    return null;
  }

  /** A text that ends with a zero byte. */
  text(): string {
    const end = this.#payload.indexOf("\0", this.#at);
    const bytes = this.bytes(end < 0 ? undefined : end - this.#at);
    this.#at++;
    return decodeUtf8(bytes);
  }
}

export interface ServerError {
  /** Such as 1062. */
  readonly errno: number;
  readonly sqlstate: string;
  readonly message: string;
  /** True if the connection ends with it. */
  readonly isFatal: boolean;
}

/** Too many connections, a shutdown, a killed connection, a packet that is too large, and the limit of idle time. */
const FATAL = [1040, 1053, 1927, 1153, 4031];

export function parseError(payload: string, isLogin = false): ServerError {
  const errno = readInteger(payload, 1, 2);
  const hasState = payload[3] === "#";
  return {
    errno,
    sqlstate: hasState ? payload.slice(4, 9) : "HY000",
    message: decodeUtf8(payload.slice(hasState ? 9 : 3)),
    isFatal: isLogin || FATAL.includes(errno),
  };
}

export interface Greeting {
  readonly version: string;
  readonly connectionId: number;
  /** The 20 random bytes with which a client proves its password. */
  readonly nonce: string;
  readonly plugin: string;
}

export function parseGreeting(payload: string): Greeting {
  const reader = new PayloadReader(payload, 1);
  const version = reader.text();
  const connectionId = reader.integer(4);
  const start = reader.bytes(8);
  reader.bytes(19);
  const nonce = start + reader.bytes(13).slice(0, 12);
  // MariaDB puts an old version first, for the replicas of MySQL.
  return { version: version.replace(/^5\.5\.5-/, ""), connectionId, nonce, plugin: reader.text() };
}

export interface LoginRequest {
  readonly capabilities: number;
  readonly user: string;
  readonly database: string;
}

export function parseLogin(payload: string): LoginRequest {
  const capabilities = readInteger(payload, 0, 4);
  const reader = new PayloadReader(payload, LOGIN_HEAD);
  const user = reader.text();
  reader.bytes(capabilities & CAPABILITY.longAuthData ? reader.count() : reader.integer(1));
  return { capabilities, user, database: capabilities & CAPABILITY.connectWithDb ? reader.text() : "" };
}

export function encodePacket(sequence: number, payload: string): string {
  const part = payload.slice(0, PAYLOAD_MAX);
  const packet = encodeInteger(part.length, 3) + encodeInteger(sequence, 1) + part;
  return part.length < PAYLOAD_MAX ? packet : packet + encodePacket(sequence + 1, payload.slice(PAYLOAD_MAX));
}

/** @param size  At most 4. */
export function encodeInteger(value: number, size: number): string {
  return String.fromCharCode(value & 255, (value >>> 8) & 255, (value >>> 16) & 255, value >>> 24).slice(0, size);
}

/** Little-endian, without a sign. */
export function readInteger(bytes: string, at: number, size: number): number {
  let value = 0;
  for (let i = size - 1; i >= 0; i--) value = value * 256 + (bytes.charCodeAt(at + i) || 0);
  return value;
}
