/** The records from which the streams of a connection are read. */
export const TCP_TRIGGERS: readonly string[] = [
  "sent:tcp.connect",
  "sent:tcp.data",
  "sent:tcp.end",
  "sent:tcp.reset",
  "delivered:tcp.data",
  "delivered:tcp.end",
  "delivered:tcp.reset",
];

/** The fields of a TCP segment that locate its data. */
export interface Segment {
  readonly sport: number;
  readonly dport: number;
  readonly seq: number;
  readonly data: string;
}

/** One direction of a connection, with the calls or messages that wait for a part of it to arrive. */
export class Stream<Item> {
  /** True once the receiver takes no more data. */
  isClosed = false;
  #sent = 0;
  #delivered = 0;
  /** A withheld write that was recorded before the segments that precede it. */
  #ahead: Segment | undefined;
  /** Ends of the segments that arrived before their turn, by their starts. */
  readonly #early = new Map<number, number>();
  readonly #waiting: { readonly item: Item; readonly end: number }[] = [];

  /** @returns the bytes that follow those sent before. */
  send(segment: Segment): string {
    if (segment.seq > this.#sent) {
      this.#ahead = segment;
      return "";
    }
    const fresh = segment.data.slice(this.#sent - segment.seq);
    const ahead = this.#ahead;
    this.#sent += fresh.length;
    this.#ahead = undefined;
    return ahead === undefined ? fresh : fresh + this.send(ahead);
  }

  /** Lets an item wait for all bytes that were sent so far. */
  await(item: Item): void {
    this.#waiting.push({ item, end: this.#sent });
  }

  /** @returns the items whose bytes have now arrived. */
  deliver({ seq, data }: Segment): Item[] {
    if (this.isClosed || data === "" || seq < this.#delivered) return [];
    if (seq === this.#delivered) this.#delivered += data.length;
    else this.#early.set(seq, seq + data.length);
    for (let end = this.#early.get(this.#delivered); end !== undefined; end = this.#early.get(end)) {
      this.#early.delete(this.#delivered);
      this.#delivered = end;
    }
    const count = this.#waiting.findIndex(({ end }) => end > this.#delivered);
    return this.#waiting.splice(0, count < 0 ? Infinity : count).map(({ item }) => item);
  }
}
