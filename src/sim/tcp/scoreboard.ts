// The segments that were sent and are not acknowledged, and which of them are lost.
//
// An example. Segments 1 to 4 are sent during a cut, and a timeout sends 1 again after it. The ACK of 1 echoes the timestamp of that
// retransmission. So 2, 3 and 4 were overtaken by a segment that left much later, and all three are repeated at once. Had the link only
// been slow, the ACK would echo the first copy of 1, and nothing would be repeated.
//
// @see RFC 2018 (SACK), RFC 7323 (timestamps), RFC 8985 (RACK).
import { SEGMENT_MAX, type SackBlock, type Timestamp } from "./segment.ts";

/** Selectively acknowledged segments that show the loss of the first one without a wait (RFC 6675, DupThresh). */
const DUPLICATE_THRESHOLD = 3;

export interface SentSegment {
  readonly seq: number;
  readonly data: string;
  readonly isFin: boolean;
  /** The sequence number after it. */
  readonly end: number;
  /** Of its latest transmission. */
  timestamp: Timestamp;
  isRetransmitted: boolean;
  isSacked: boolean;
}

export interface Repair {
  readonly lost: readonly SentSegment[];
  /** The send time of the oldest segment that was overtaken, but may still be on its way, ms. */
  readonly suspectSentAtMs: number | undefined;
}

const NO_REPAIR: Repair = { lost: [], suspectSentAtMs: undefined };

export class Scoreboard {
  readonly #segments: SentSegment[] = [];
  #sackedCount = 0;
  /** The serial number of the latest transmission that has arrived. */
  #latestArrived = 0;
  /** Bytes that have arrived since the last repair. */
  #arrivedBytes = 0;

  get count(): number {
    return this.#segments.length;
  }
  get first(): SentSegment | undefined {
    return this.#segments[0];
  }
  get last(): SentSegment | undefined {
    return this.#segments.at(-1);
  }
  /** True if the peer has reported a gap. */
  get hasGap(): boolean {
    return this.#sackedCount > 0;
  }

  add(segment: SentSegment): void {
    this.#segments.push(segment);
  }

  /** Takes note of all that an ACK says. */
  acknowledge(ack: number, sack: readonly SackBlock[], echo: Timestamp | undefined): void {
    this.#latestArrived = Math.max(this.#latestArrived, echo?.serial ?? 0);
    this.#arrivedBytes = 0;
    while (this.first !== undefined && this.first.end <= ack) {
      const segment = this.#segments.shift() as SentSegment;
      if (segment.isSacked) this.#sackedCount--;
      else this.#arrivedBytes += segment.data.length;
    }
    if (sack.length === 0) return;
    for (const segment of this.#segments) {
      if (segment.isSacked || !sack.some(([from, to]) => from <= segment.seq && segment.end <= to)) continue;
      segment.isSacked = true;
      this.#sackedCount++;
      this.#arrivedBytes += segment.data.length;
    }
  }

  /**
   * Chooses the segments to send again. As in slow start, they have at most twice as many bytes as have just arrived.
   *
   * @param lostBeforeMs  A segment that was overtaken is lost if it was sent no later than this.
   */
  findRepair(lostBeforeMs: number): Repair {
    const { first } = this;
    // While all segments were sent once and arrive in order, none was overtaken.
    if (first === undefined || (!this.hasGap && !first.isRetransmitted && first.timestamp.serial > this.#latestArrived))
      return NO_REPAIR;
    const lost: SentSegment[] = [];
    let suspectSentAtMs: number | undefined;
    let roomBytes = Math.max(SEGMENT_MAX, 2 * this.#arrivedBytes);
    for (const segment of this.#segments) {
      const { atMs, serial } = segment.timestamp;
      if (segment.isSacked || serial >= this.#latestArrived) continue;
      const isFastRetransmit = segment === first && !first.isRetransmitted && this.#sackedCount >= DUPLICATE_THRESHOLD;
      if (atMs > lostBeforeMs && !isFastRetransmit) suspectSentAtMs = Math.min(atMs, suspectSentAtMs ?? atMs);
      else if ((roomBytes -= segment.data.length) >= 0) lost.push(segment);
      else break;
    }
    return { lost, suspectSentAtMs };
  }
}
