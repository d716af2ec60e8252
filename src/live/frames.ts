import { crc32 } from "../ports/crc32.ts";
import { FaultlineError } from "../ports/errors.ts";
import type { Plain } from "../ports/transport.ts";

/** Longest payload of one frame, in bytes, unless its owner says otherwise. */
export const FRAME_BYTES_MAX = 16 * 1024 * 1024;

const HEAD_BYTES = 8;

/** Bytes that are not a frame: the connection they came from cannot be trusted any further. */
export class FrameError extends FaultlineError {
  constructor(code: "FRAME_LENGTH" | "FRAME_CHECKSUM" | "FRAME_TEXT", message: string, options?: ErrorOptions) {
    super(code, message, {}, options);
  }
}

/** One frame: length and CRC-32 of the payload as big-endian 32-bit integers, then the payload, JSON in UTF-8. */
export function encodeFrame(json: string): Buffer {
  const length = Buffer.byteLength(json, "utf8");
  const frame = Buffer.allocUnsafe(HEAD_BYTES + length);
  frame.write(json, HEAD_BYTES, "utf8");
  frame.writeUInt32BE(length, 0);
  frame.writeUInt32BE(crc32(frame.subarray(HEAD_BYTES)), 4);
  return frame;
}

/** Finds the frames in a stream of bytes that may be cut anywhere. */
export class FrameReader {
  readonly #lengthMax: number;
  #chunks: Buffer[] = [];
  #size = 0;

  constructor(lengthMax: number = FRAME_BYTES_MAX) {
    this.#lengthMax = lengthMax;
  }

  /** True if a frame has arrived partly. */
  get isInFrame(): boolean {
    return this.#size > 0;
  }

  /**
   * Takes the next bytes; yields the values that became complete.
   *
   * @throws {FrameError} at the first frame that is too long, altered or not JSON. Nothing after it may be read.
   */
  *push(chunk: Buffer): Generator<unknown, void> {
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    for (;;) {
      const head = this.#peek(HEAD_BYTES);
      if (head === undefined) return;
      const length = head.readUInt32BE(0);
      if (length > this.#lengthMax) {
        throw new FrameError(
          "FRAME_LENGTH",
          `A frame says it has ${String(length)} bytes; the limit is ${String(this.#lengthMax)}.`,
        );
      }
      const frame = this.#peek(HEAD_BYTES + length);
      if (frame === undefined) return;
      this.#drop(HEAD_BYTES + length);
      yield decode(frame.subarray(HEAD_BYTES, HEAD_BYTES + length), frame.readUInt32BE(4));
    }
  }

  /** The first `length` bytes in one piece, or `undefined` while they have not all come. Joins pieces only when that many are there. */
  #peek(length: number): Buffer | undefined {
    if (this.#size < length) return undefined;
    const first = this.#chunks[0] as Buffer;
    if (first.length >= length) return first;
    const joined = Buffer.concat(this.#chunks, this.#size);
    this.#chunks = [joined];
    return joined;
  }

  #drop(length: number): void {
    // Called after a peek of the same length, so the first piece holds it whole.
    const rest = (this.#chunks[0] as Buffer).subarray(length);
    if (rest.length === 0) this.#chunks.shift();
    else this.#chunks[0] = rest;
    this.#size -= length;
  }
}

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

function decode(payload: Buffer, checksum: number): unknown {
  if (crc32(payload) !== checksum) throw new FrameError("FRAME_CHECKSUM", "A frame's checksum does not fit its bytes.");
  try {
    return JSON.parse(utf8.decode(payload)) as unknown;
  } catch (error) {
    throw new FrameError("FRAME_TEXT", "A frame's checksum fits, but its bytes are not JSON in UTF-8.", {
      cause: error,
    });
  }
}

/** Maximum depth of lists and objects in a message, as in the simulator. */
const LEVELS_MAX = 64;

/**
 * Exact JSON of plain data: parsing returns an equal value.
 *
 * @throws {FaultlineError} `MESSAGE_NOT_PLAIN` with the place, for values that JSON would silently drop or change
 * (`undefined`, `NaN`, a date, a class instance), for cycles, and for more than 64 levels.
 */
export function encodePlain(value: Plain): string {
  checkPlain(value, "", 0);
  return JSON.stringify(value);
}

function checkPlain(value: unknown, path: string, depth: number): void {
  switch (typeof value) {
    case "string":
    case "boolean":
      return;
    case "number":
      if (Number.isFinite(value)) return;
      break;
    case "object":
      if (value === null) return;
      if (depth >= LEVELS_MAX) throw notPlain(path, `more than ${String(LEVELS_MAX)} levels deep`);
      if (Array.isArray(value)) {
        for (let i = 0; i < value.length; i++) checkPlain(value[i], `${path}[${String(i)}]`, depth + 1);
        return;
      }
      if (hasPlainPrototype(value)) {
        for (const key of Object.keys(value)) checkPlain(value[key], `${path}.${key}`, depth + 1);
        return;
      }
      break;
    default:
      break;
  }
  throw notPlain(path, describe(value));
}

function notPlain(path: string, what: string): FaultlineError {
  const expected = "expected text, a finite number, a boolean, null, a list or an object of these";
  return new FaultlineError("MESSAGE_NOT_PLAIN", `message${path} is ${what}; ${expected}.`, { path });
}

function hasPlainPrototype(value: object): value is Record<string, unknown> {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function describe(value: unknown): string {
  if (typeof value === "object" && value !== null) return `an instance of ${value.constructor.name}`;
  return typeof value === "number" || value === undefined ? String(value) : `a ${typeof value}`;
}
