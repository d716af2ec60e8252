import { nextSeq, SEGMENT_MAX, type DataSegment, type SackBlock } from "./segment.ts";

/** Initial window: half of Linux's default `tcp_rmem`. Linux uses the other half for bookkeeping. */
const WINDOW = 65_536;
/** Largest window: half of the maximum `tcp_rmem`. */
const WINDOW_MAX = 3_145_728;

/** Receive side of a connection: reassembles segments, and buffers the data until the process reads it. */
export class ReceiveBuffer {
  /** RCV.NXT: the next expected sequence number. */
  rcvNxt = 0;
  /** True once the FIN and all data before it have arrived. */
  hasFin = false;
  /** The ranges of the out-of-order segments. Segments in transit share this list, so it is replaced and never changed. */
  sack: readonly SackBlock[] = [];
  /** Out-of-order segments by sequence number. */
  readonly #outOfOrder = new Map<number, DataSegment>();
  #chunks: string[] = [];
  #unread = 0;
  #size = WINDOW;
  /** Right edge of the last advertised window. */
  #advertisedEdge = WINDOW;
  #readSinceGrowth = 0;

  get unread(): number {
    return this.#unread;
  }
  /** True if there is unread data, or the FIN has arrived. */
  get isReadable(): boolean {
    return this.#unread > 0 || this.hasFin;
  }
  /** True if the advertised window is less than half of the buffer, although half of it is free. */
  get needsWindowUpdate(): boolean {
    const half = this.#size / 2;
    return !this.hasFin && this.#advertisedEdge - this.rcvNxt < half && this.#size - this.#unread >= half;
  }

  /**
   * Returns the window to advertise. It grows by at least one segment, to avoid the silly window syndrome (RFC 1122,
   * §4.2.3.3).
   */
  advertiseWindow(): number {
    const edge = this.rcvNxt + this.#size - this.#unread;
    if (this.#unread === 0 || edge - this.#advertisedEdge >= SEGMENT_MAX) this.#advertisedEdge = edge;
    return this.#advertisedEdge - this.rcvNxt;
  }

  /** @returns true if RCV.NXT advanced; false for a probe, a duplicate or an out-of-order segment. */
  put(segment: DataSegment): boolean {
    if (nextSeq(segment) <= Math.max(this.rcvNxt, segment.seq)) return false;
    if (segment.seq !== this.rcvNxt) {
      this.#outOfOrder.set(segment.seq, segment);
      this.sack = addBlock(this.sack, [segment.seq, nextSeq(segment)]);
      return false;
    }
    this.#append(segment);
    for (let next = this.#outOfOrder.get(this.rcvNxt); next !== undefined; next = this.#outOfOrder.get(this.rcvNxt)) {
      this.#outOfOrder.delete(next.seq);
      this.#append(next);
    }
    if (this.sack.length > 0) this.sack = this.sack.filter(([, to]) => to > this.rcvNxt);
    return true;
  }

  /** Removes at most `bytesMax` bytes; `""` if there are none. */
  read(bytesMax: number): string {
    const all = this.#chunks.length === 1 ? (this.#chunks[0] as string) : this.#chunks.join("");
    const data = all.length > bytesMax ? all.slice(0, bytesMax) : all;
    this.#chunks = data.length === all.length ? [] : [all.slice(bytesMax)];
    this.#unread -= data.length;
    this.#grow(data.length);
    return data;
  }

  /** Receive buffer autotuning, as in Linux: the window doubles each time the process has read a full one. */
  #grow(bytes: number): void {
    this.#readSinceGrowth += bytes;
    if (this.#readSinceGrowth < this.#size || this.#size === WINDOW_MAX) return;
    this.#size = Math.min(WINDOW_MAX, 2 * this.#size);
    this.#readSinceGrowth = 0;
  }

  #append(segment: DataSegment): void {
    this.rcvNxt = nextSeq(segment);
    this.hasFin = segment.type === "tcp.end";
    if (segment.data === "") return;
    this.#chunks.push(segment.data);
    this.#unread += segment.data.length;
  }
}

/** Adds a block, and merges it with those that it touches. */
function addBlock(blocks: readonly SackBlock[], [from, to]: SackBlock): SackBlock[] {
  const touches = (block: SackBlock): boolean => block[0] <= to && block[1] >= from;
  const edges = [from, to, ...blocks.filter(touches).flat()];
  return [...blocks.filter((block) => !touches(block)), [Math.min(...edges), Math.max(...edges)]];
}
