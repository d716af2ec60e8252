import { endOf, SEGMENT_MAX, type DataSegment } from "./segment.ts";

/** Half of Linux's first receive buffer (`tcp_rmem`); the other half is its own bookkeeping. */
const WINDOW = 65_536;
/** Half of its largest. */
const WINDOW_MAX = 3_145_728;

/** Receives the data of one end of a connection, orders it, and keeps it until the process reads it. */
export class Inbox {
  /** The next byte that is missing. */
  expected = 0;
  /** The end has arrived, and all before it. */
  isEnded = false;
  /** Pieces that overtook others, by their place. */
  readonly #early = new Map<number, DataSegment>();
  #pieces: string[] = [];
  #unread = 0;
  #size = WINDOW;
  /** Up to where the other end may send, as it was last told. */
  #promised = WINDOW;
  #readSinceGrowth = 0;

  get unread(): number {
    return this.#unread;
  }
  /** True if the process can read something: bytes, or the end. */
  get isReadable(): boolean {
    return this.#unread > 0 || this.isEnded;
  }
  /** True if the sender knows of less than half of the free space. */
  get isNarrow(): boolean {
    const half = this.#size / 2;
    return !this.isEnded && this.#promised - this.expected < half && this.#size - this.#unread >= half;
  }

  /** Tells the other end how much it may send. Room for less than a piece is not worth telling (RFC 1122, §4.2.3.3). */
  promise(): number {
    const edge = this.expected + this.#size - this.#unread;
    if (this.#unread === 0 || edge - this.#promised >= SEGMENT_MAX) this.#promised = edge;
    return this.#promised - this.expected;
  }

  /** @returns whether the stream has got longer; otherwise the piece was here before, or one before it is missing. */
  put(segment: DataSegment): boolean {
    if (endOf(segment) <= this.expected) return false;
    if (segment.seq !== this.expected) {
      this.#early.set(segment.seq, segment);
      return false;
    }
    this.#append(segment);
    for (let next = this.#early.get(this.expected); next !== undefined; next = this.#early.get(this.expected)) {
      this.#early.delete(next.seq);
      this.#append(next);
    }
    return true;
  }

  /** Takes up to this many bytes; `""` when there are none. */
  read(bytesMax: number): string {
    const all = this.#pieces.length === 1 ? (this.#pieces[0] as string) : this.#pieces.join("");
    const data = all.length > bytesMax ? all.slice(0, bytesMax) : all;
    this.#pieces = data.length === all.length ? [] : [all.slice(bytesMax)];
    this.#unread -= data.length;
    this.#grow(data.length);
    return data;
  }

  /** A process that keeps up is given a larger window, as Linux does: twice as much for each window that it read. */
  #grow(bytes: number): void {
    this.#readSinceGrowth += bytes;
    if (this.#readSinceGrowth < this.#size || this.#size === WINDOW_MAX) return;
    this.#size = Math.min(WINDOW_MAX, 2 * this.#size);
    this.#readSinceGrowth = 0;
  }

  #append(segment: DataSegment): void {
    this.expected = endOf(segment);
    this.isEnded = segment.type === "tcp.end";
    if (segment.data === "") return;
    this.#pieces.push(segment.data);
    this.#unread += segment.data.length;
  }
}
