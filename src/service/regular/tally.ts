import type { CallEvent } from "../../trace/calls/call.ts";
import type { Micros } from "../../trace/record.ts";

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
  /** True if more than one node has succeeded. */
  isShared = false;
  /** The number of the successes of the whole run, the first and the last. They outlast a reset. */
  total = 0;
  earliest: Sighting | undefined;
  latest: Sighting | undefined;

  add(time: Micros, sighting: Sighting): void {
    if (this.count++ === 0) this.first = time;
    else {
      this.gapMax = Math.max(this.gapMax, time - this.last);
      this.isShared ||= sighting.node !== this.latest?.node;
    }
    this.last = time;
    this.total++;
    this.earliest ??= sighting;
    this.latest = sighting;
  }

  reset(): void {
    this.count = 0;
    this.first = Infinity;
    this.last = -Infinity;
    this.gapMax = 0;
    this.isShared = false;
  }

  /** The longest part of a span without a success, including its two ends. */
  measureSilence({ from, to }: Span): Micros {
    return Math.max(this.gapMax, this.first - from, to - this.last);
  }

  /** True if it succeeds throughout a span. */
  isRegular(span: Span): boolean {
    return this.count >= 3 && this.measureSilence(span) < (span.to - span.from) / 2;
  }
}
