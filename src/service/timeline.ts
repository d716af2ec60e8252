import type { RecordId } from "../trace/record.ts";

/** The records at which something begins and ends; `Infinity` if it has not ended. */
export type Extent = readonly [begin: RecordId, end: RecordId];

/** Finds what was under way at a record, without a look at everything that had ended by then. */
export class Timeline<Item> {
  readonly #entries: {
    readonly item: Item;
    readonly begin: RecordId;
    readonly end: RecordId;
    readonly outer: number;
  }[] = [];

  /** @param items  In the order of their beginnings. */
  constructor(items: readonly Item[], measure: (item: Item) => Extent) {
    for (const item of items) {
      const [begin, end] = measure(item);
      this.#entries.push({ item, begin, end, outer: this.#findLasting(this.#entries.length - 1, end + 1) });
    }
  }

  /** Yields those that began before the record and had not ended before it, the latest first. */
  *listAt(record: RecordId): Generator<Item> {
    let index = countWhile(this.#entries, ({ begin }) => begin < record);
    while ((index = this.#findLasting(index - 1, record)) >= 0) yield this.#entries[index]?.item as Item;
  }

  findAt(record: RecordId, isMeant: (item: Item) => boolean): Item | undefined {
    for (const item of this.listAt(record)) if (isMeant(item)) return item;
    return undefined;
  }

  /** The last entry up to an index that lasts until a record, or −1. Each entry points to the last one before it that outlasts it. */
  #findLasting(from: number, record: RecordId): number {
    let index = from;
    for (let entry = this.#entries[index]; entry !== undefined && entry.end < record; entry = this.#entries[index])
      index = entry.outer;
    return index;
  }
}

/** The length of the first part of a list for which a test holds, by binary search. */
export function countWhile<Item>(items: readonly Item[], test: (item: Item) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (test(items[middle] as Item)) low = middle + 1;
    else high = middle;
  }
  return low;
}
