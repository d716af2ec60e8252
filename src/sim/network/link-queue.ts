import type { Micros, RecordId } from "../../trace/record.ts";

/** Bounded set of the messages in flight on one link. */
export class LinkQueue {
  readonly #max: number;
  /** Arrival times by `sent` record; `Infinity` while the link is held. */
  readonly #arrivals = new Map<number, Micros>();

  /** @param max Messages at once, from 1. */
  constructor(max: number) {
    this.#max = max;
  }

  isFull(now: Micros): boolean {
    for (const [sent, arrivesAt] of this.#arrivals) if (arrivesAt <= now) this.#arrivals.delete(sent);
    return this.#arrivals.size >= this.#max;
  }

  /** Counts a message until it arrives. */
  put(sent: RecordId, arrivesAt: Micros): void {
    this.#arrivals.set(sent, arrivesAt);
  }

  /** Sets the arrival time of a held message; ignores messages that were not counted. */
  release(sent: RecordId, arrivesAt: Micros): void {
    if (this.#arrivals.has(sent)) this.#arrivals.set(sent, arrivesAt);
  }
}
