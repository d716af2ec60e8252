import { Collection, type Track } from "./collections.ts";

export interface Scored {
  readonly member: string;
  readonly score: number;
}

/** Members in the order of their scores; equal scores in the order of their bytes. */
export class SortedSetValue extends Collection {
  readonly #scores: Map<string, number>;
  readonly #order: Scored[];

  constructor(track: Track, entries: readonly Scored[] = []) {
    super(track);
    this.#order = [...entries];
    this.#scores = new Map(entries.map(({ member, score }) => [member, score]));
  }
  get size(): number {
    return this.#order.length;
  }
  get entries(): readonly Scored[] {
    return this.#order;
  }
  score(member: string): number | undefined {
    return this.#scores.get(member);
  }
  rank(member: string): number | undefined {
    const score = this.#scores.get(member);
    return score === undefined ? undefined : this.#place({ member, score });
  }
  set(member: string, score: number): void {
    const old = this.#scores.get(member);
    if (old === score) return;
    this.track(() => this.#put(member, old));
    this.#put(member, score);
  }
  delete(member: string): boolean {
    const old = this.#scores.get(member);
    if (old === undefined) return false;
    this.track(() => this.#put(member, old));
    this.#put(member, undefined);
    return true;
  }
  copy(track: Track): SortedSetValue {
    return new SortedSetValue(track, this.#order);
  }

  /** Number of entries before the first one for which `isAtOrAfter` is true; it is true for all later ones. */
  countBefore(isAtOrAfter: (entry: Scored) => boolean): number {
    let low = 0;
    let high = this.#order.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (isAtOrAfter(this.#order[middle] as Scored)) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #put(member: string, score: number | undefined): void {
    const old = this.#scores.get(member);
    if (old !== undefined) this.#order.splice(this.#place({ member, score: old }), 1);
    if (score === undefined) {
      this.#scores.delete(member);
      return;
    }
    const entry = { member, score };
    this.#order.splice(this.#place(entry), 0, entry);
    this.#scores.set(member, score);
  }
  #place(entry: Scored): number {
    return this.countBefore((other) => !isBefore(other, entry));
  }
}

function isBefore(a: Scored, b: Scored): boolean {
  return a.score < b.score || (a.score === b.score && a.member < b.member);
}
