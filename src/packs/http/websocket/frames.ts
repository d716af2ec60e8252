// Incremental parser of WebSocket (RFC 6455) for one direction of a connection. Data is latin1 text, one character a byte.
//
// Reads: fragments, control frames between them, masks, and permessage-deflate (RFC 7692) with or without context takeover.
// Omits: other extensions. It runs inside a process's write, so it must be synchronous, which the parser of the package ws is not.
import { constants, inflateRawSync, type Zlib } from "node:zlib";

/** Limit on a message, before and after decompression. A longer one is skipped without being kept. */
export const MESSAGE_BYTES_MAX = 1 << 20;

const CONTINUATION = 0;
const TYPES: Readonly<Record<number, PayloadType>> = { 1: "text", 2: "binary", 8: "close", 9: "ping", 10: "pong" };
const FIN = 0x80;
/** RSV1 marks a compressed message (RFC 7692 §6). */
const RSV1 = 0x40;
const RSV2_AND_3 = 0x30;
const CONTROL_BIT = 0x08;
const MASK_BIT = 0x80;
const CONTROL_BYTES_MAX = 125;
/** Number of the further bytes that hold the length, by the 7-bit length. */
const LENGTH_BYTES: Readonly<Record<number, number>> = { 126: 2, 127: 8 };
const HEAD_BYTES_MAX = 14;
/** A sender removes these from the end of each compressed message (RFC 7692 §7.2.1). */
const DEFLATE_TAIL = Buffer.from([0, 0, 0xff, 0xff]);
const WINDOW_BYTES = 32_768;
/** Each final block of a message takes a new decompressor. */
const FINAL_BLOCKS_MAX = 256;

type PayloadType = "text" | "binary" | "close" | "ping" | "pong";

/** `offset` is the index of its first byte in the latest data, or 0 if it began earlier. */
export type Payload =
  | { readonly type: PayloadType; readonly offset: number; readonly bytes: Buffer }
  | { readonly type: "opaque"; readonly offset: number; readonly length: number; readonly reason: string };

interface Message {
  readonly type: PayloadType;
  readonly isCompressed: boolean;
  /** Position of its first byte in the stream. */
  readonly start: number;
  /** Empty once it is over the limit. */
  readonly parts: Buffer[];
  length: number;
}

interface Frame {
  readonly message: Message;
  readonly isLast: boolean;
  readonly mask: Buffer | undefined;
  readonly length: number;
  read: number;
}

export interface FrameParserOptions {
  /** A client masks all its frames, and a server none. */
  readonly isMasked: boolean;
  readonly mayCompress: boolean;
}

export class FrameParser {
  readonly #options: FrameParserOptions;
  /** The start of a frame's head whose rest has not come. */
  #head = "";
  #frame: Frame | undefined;
  /** The text or binary message whose last fragment has not come. */
  #fragmented: Message | undefined;
  /** The end of the decompressed messages, to which the next one may refer. */
  #window: Buffer = Buffer.alloc(0);
  /** Position of the latest data in the stream. */
  #position = 0;
  /** Set by an invalid frame. Frames have no marker, so the start of the next one is then unknown. */
  #damage: string | undefined;

  constructor(options: FrameParserOptions) {
    this.#options = options;
  }

  /** @returns the messages that these bytes complete. It never throws. */
  push(data: string): Payload[] {
    const found: Payload[] = [];
    let at = 0;
    while (at < data.length && this.#damage === undefined) {
      if (this.#frame === undefined) at = this.#readHead(data, at);
      const frame = this.#frame;
      if (frame === undefined) continue;
      at = readPayload(frame, data, at);
      if (frame.read < frame.length) continue;
      this.#frame = undefined;
      if (frame.isLast) found.push(this.#complete(frame.message));
    }
    if (this.#damage !== undefined && data !== "")
      found.push({ type: "opaque", offset: at, length: data.length - at, reason: this.#damage });
    this.#position += data.length;
    return found;
  }

  /** @returns the index after the head, or that of an invalid one. */
  #readHead(data: string, at: number): number {
    const earlier = this.#head.length;
    const text = this.#head + data.slice(at, at + HEAD_BYTES_MAX);
    const head = Buffer.from(text, "latin1");
    const [first = 0, second = 0] = head;
    const shortLength = second & ~MASK_BIT;
    const lengthBytes = LENGTH_BYTES[shortLength] ?? 0;
    const isMasked = (second & MASK_BIT) !== 0;
    const size = 2 + lengthBytes + (isMasked ? 4 : 0);
    this.#head = head.length < size ? text : "";
    if (head.length < size) return data.length;

    let length = lengthBytes === 0 ? shortLength : 0;
    for (const byte of head.subarray(2, 2 + lengthBytes)) length = length * 256 + byte;
    this.#damage = this.#findDamage(first, { isMasked, length });
    if (this.#damage !== undefined) return at;

    const type = TYPES[first & 0x0f];
    const isLast = (first & FIN) !== 0;
    const start = this.#position + at - earlier;
    const isCompressed = (first & RSV1) !== 0;
    const message =
      type === undefined ? (this.#fragmented as Message) : { type, isCompressed, start, parts: [], length: 0 };
    if ((first & CONTROL_BIT) === 0) this.#fragmented = isLast ? undefined : message;
    this.#frame = { message, isLast, length, read: 0, mask: isMasked ? head.subarray(size - 4, size) : undefined };
    return at + size - earlier;
  }

  /** RFC 6455 §5.2 to §5.5: a receiver must fail the connection at each of these. */
  #findDamage(first: number, { isMasked, length }: { isMasked: boolean; length: number }): string | undefined {
    const opcode = first & 0x0f;
    const isControl = (first & CONTROL_BIT) !== 0;
    const mayCompress = this.#options.mayCompress && !isControl && opcode !== CONTINUATION;
    if ((first & (mayCompress ? RSV2_AND_3 : RSV1 | RSV2_AND_3)) !== 0) return "a frame has a reserved bit set";
    if (opcode !== CONTINUATION && TYPES[opcode] === undefined) return `a frame has the unknown opcode ${opcode}`;
    if (isMasked !== this.#options.isMasked)
      return isMasked ? "a server's frame is masked" : "a client's frame has no mask";
    if (!Number.isSafeInteger(length)) return "a frame has an impossible length";
    if (isControl) return (first & FIN) === 0 || length > CONTROL_BYTES_MAX ? "a control frame is too long" : undefined;
    return (opcode === CONTINUATION) === (this.#fragmented === undefined) ? "a fragment is out of order" : undefined;
  }

  #complete({ type, isCompressed, start, parts, length }: Message): Payload {
    const offset = Math.max(0, start - this.#position);
    const tooLong = `the message has more than ${MESSAGE_BYTES_MAX} bytes`;
    const window = this.#window;
    // A later message that refers to one that cannot be read then fails too, and never shows wrong text.
    if (isCompressed) this.#window = Buffer.alloc(0);
    if (length > MESSAGE_BYTES_MAX) return { type: "opaque", offset, length, reason: tooLong };
    if (!isCompressed) return { type, offset, bytes: Buffer.concat(parts) };
    try {
      const bytes = inflate(Buffer.concat([...parts, DEFLATE_TAIL]), window);
      if (bytes.length > MESSAGE_BYTES_MAX) return { type: "opaque", offset, length, reason: tooLong };
      this.#window = slideWindow(window, bytes);
      return { type, offset, bytes };
    } catch (error) {
      const isTooLong = (error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE";
      return { type: "opaque", offset, length, reason: isTooLong ? tooLong : "the message cannot be decompressed" };
    }
  }
}

/** zlib stops at a block with BFINAL, but a message may go on after one (RFC 7692 §7.2.1). It ends early once it is over the limit. */
function inflate(compressed: Buffer, earlier: Buffer): Buffer {
  const parts: Buffer[] = [];
  let window = earlier;
  let length = 0;
  for (let at = 0; at < compressed.length && length <= MESSAGE_BYTES_MAX;) {
    if (parts.length > FINAL_BLOCKS_MAX) throw new RangeError("The message has too many final blocks.");
    const { buffer, engine } = inflateRawSync(compressed.subarray(at), {
      finishFlush: constants.Z_SYNC_FLUSH,
      maxOutputLength: MESSAGE_BYTES_MAX,
      info: true,
      ...(window.length > 0 && { dictionary: window }),
    }) as unknown as { readonly buffer: Buffer; readonly engine: Zlib };
    parts.push(buffer);
    length += buffer.length;
    at += engine.bytesWritten;
    if (at < compressed.length) window = slideWindow(window, buffer);
  }
  return Buffer.concat(parts);
}

function slideWindow(window: Buffer, bytes: Buffer): Buffer {
  return Buffer.concat([window, bytes.subarray(-WINDOW_BYTES)]).subarray(-WINDOW_BYTES);
}

/** @returns the index after the bytes that belong to the frame. */
function readPayload(frame: Frame, data: string, at: number): number {
  const { message, mask, read } = frame;
  const count = Math.min(frame.length - read, data.length - at);
  frame.read += count;
  message.length += count;
  if (message.length > MESSAGE_BYTES_MAX) message.parts.length = 0;
  else if (count > 0) {
    const bytes = Buffer.from(data.slice(at, at + count), "latin1");
    if (mask !== undefined)
      for (let i = 0; i < count; i++) bytes[i] = (bytes[i] as number) ^ (mask[(read + i) & 3] as number);
    message.parts.push(bytes);
  }
  return at + count;
}
