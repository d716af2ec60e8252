import { crc32 } from "../../ports/crc32.ts";

/** Length and CRC-32 of a frame's JSON, little-endian, before it. */
export const HEADER_BYTES = 8;
/** Bytes that UTF-8 needs at most for one UTF-16 unit. */
const BYTES_PER_UNIT = 3;

const PAGE_BYTES = 4_096;

/** Memory with a view of all of it. To ask a view for its memory, or for a `subarray`, costs as much as to write a frame. */
interface Page {
  readonly memory: ArrayBuffer;
  readonly bytes: Buffer;
}

function newPage(size: number): Page {
  const memory = new ArrayBuffer(size);
  return { memory, bytes: Buffer.from(memory) };
}

function viewOf({ memory }: Page, start: number, length: number): Uint8Array {
  return new Uint8Array(memory, start, length);
}

/** Frames that wait to be written, one after the other in the bytes of the file: nothing is allocated for each of them. */
export class FrameBuffer {
  #page = newPage(PAGE_BYTES);
  /** To be written to while what was lent is in use. */
  #spare: Page | undefined;
  #length = 0;
  /** Where the frame added last begins. */
  #last = 0;

  get isEmpty(): boolean {
    return this.#length === 0;
  }

  /** @returns the CRC-32 of the frame's JSON. */
  add(frame: unknown): number {
    const text = JSON.stringify(frame);
    const start = this.#length + HEADER_BYTES;
    this.#reserve(start + text.length * BYTES_PER_UNIT);
    const written = this.#page.bytes.write(text, start);
    const checksum = crc32(viewOf(this.#page, start, written));
    this.#page.bytes.writeUInt32LE(written, this.#length);
    this.#page.bytes.writeUInt32LE(checksum, this.#length + 4);
    this.#last = this.#length;
    this.#length = start + written;
    return checksum;
  }

  /** Adds a frame as {@link FrameBuffer.last} gave it. */
  addEncoded(frame: Uint8Array): void {
    const end = this.#length + frame.length;
    this.#reserve(end);
    this.#page.bytes.set(frame, this.#length);
    this.#last = this.#length;
    this.#length = end;
  }

  /** The frame added last with its header: a view, good until the next one is added. */
  get last(): Uint8Array {
    return viewOf(this.#page, this.#last, this.lastBytes);
  }

  /** Bytes of the frame added last, with its header. */
  get lastBytes(): number {
    return this.#length - this.#last;
  }

  /** Empties it. @returns the bytes, which belong to the taker. */
  take(): Uint8Array {
    // Of the pool: most of what is taken is a few bytes that live until they are written.
    const taken = Buffer.from(viewOf(this.#page, 0, this.#length));
    this.#last = 0;
    this.#length = 0;
    return taken;
  }

  /** Empties it without a copy. @returns the bytes, the taker's until this is called again. */
  lend(): Uint8Array {
    const page = this.#page;
    const lent = viewOf(page, 0, this.#length);
    this.#page = this.#spare ?? newPage(PAGE_BYTES);
    this.#spare = page;
    this.#last = 0;
    this.#length = 0;
    return lent;
  }

  #reserve(size: number): void {
    const { length } = this.#page.bytes;
    if (size <= length) return;
    const larger = newPage(Math.max(size, 2 * length));
    larger.bytes.set(viewOf(this.#page, 0, this.#length));
    this.#page = larger;
  }
}
