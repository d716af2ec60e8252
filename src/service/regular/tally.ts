import type { CallEvent } from "../../trace/calls/call.ts";
import type { Micros } from "../../trace/record.ts";

/** Latencies make the gaps of a timer differ a little. */
const ALIKE_SHARE = 0.9;

/** One call or message. Plain data. */
export interface Sighting extends CallEvent {
  /** The node whose work it is: the caller, or the service that sends or receives the message. */
  readonly node: string;
  readonly peer: string;
  /** The id of the call. */
  readonly call?: string;
}

export interface Span {
  readonly from: Micros;
  readonly to: Micros;
}

/** How often something has succeeded since the last {@link Tally.reset}. Its size does not depend on that number. */
export class Tally {
  count = 0;
  first: Micros = Infinity;
  last: Micros = -Infinity;
  gapMax: Micros = 0;
  /** The number of gaps that were about as long as the longest. */
  #longGaps = 0;
  /** The longest of the others. */
  #shortGapMax: Micros = 0;
  /** True if more than one node has succeeded. */
  isShared = false;
  /** The first and the last success of the whole run, which outlast a reset. */
  earliest: Sighting | undefined;
  latest: Sighting | undefined;

  add(time: Micros, sighting: Sighting): void {
    if (this.count++ === 0) this.first = time;
    else {
      this.#addGap(time - this.last);
      this.isShared ||= sighting.node !== this.latest?.node;
    }
    this.last = time;
    this.earliest ??= sighting;
    this.latest = sighting;
  }

  reset(): void {
    this.count = 0;
    this.first = Infinity;
    this.last = -Infinity;
    this.gapMax = 0;
    this.#longGaps = 0;
    this.#shortGapMax = 0;
    this.isShared = false;
  }

  /** The longest part of a span without a success, including its two ends. */
  measureSilence({ from, to }: Span): Micros {
    return Math.max(this.gapMax, this.first - from, to - this.last);
  }

  /** True if its longest gap is that of a timer, and not chance: it recurs, and either stands apart from the others or fills half the time. */
  isPunctual(): boolean {
    if (this.#shortGapMax < this.gapMax / 2) return this.#longGaps >= Math.min(2, this.count - 1);
    return this.#longGaps >= 3 && this.#longGaps * this.gapMax >= (this.last - this.first) / 2;
  }

  /** True if it succeeds throughout a span. */
  isRegular(span: Span): boolean {
    return this.count >= 3 && this.measureSilence(span) < (span.to - span.from) / 2;
  }

  #addGap(gap: Micros): void {
    if (gap * ALIKE_SHARE > this.gapMax) {
      this.#shortGapMax = this.gapMax;
      this.#longGaps = 0;
    }
    if (gap >= this.gapMax * ALIKE_SHARE) this.#longGaps++;
    else this.#shortGapMax = Math.max(this.#shortGapMax, gap);
    this.gapMax = Math.max(this.gapMax, gap);
  }
}
