import type { Message } from "../../ports/transport.ts";
import type { Micros, RecordId } from "../../trace/record.ts";

/** A message on a held link, with its original arrival time. */
export interface Held {
  readonly arrivesAt: Micros;
  readonly sent: RecordId;
  readonly message: Message;
}

/** Messages on held links, in send order. */
export class HeldMessages {
  readonly #links = new Map<number, Held[]>();

  /** Starts holding a link; idempotent. */
  hold(link: number): void {
    if (!this.#links.has(link)) this.#links.set(link, []);
  }

  holds(link: number): boolean {
    return this.#links.has(link);
  }

  /** Stores a message of a held link. */
  keep(link: number, held: Held): void {
    this.#links.get(link)?.push(held);
  }

  /**
   * Stops holding a link. @returns its messages in order, each arriving no earlier than it would have without the hold.
   */
  release(link: number, now: Micros): readonly Held[] {
    const held = this.#links.get(link) ?? [];
    this.#links.delete(link);
    let arrivesAt = now;
    return held.map((one) => {
      if (one.arrivesAt > arrivesAt) arrivesAt = one.arrivesAt;
      return { ...one, arrivesAt };
    });
  }
}
