/** Maximum age of lost writes, ms. */
export const JOURNAL_MS = 60_000;

interface Write {
  readonly atMs: number;
  readonly key: string;
  readonly undo: () => unknown;
}

/** Undo log of the last {@link JOURNAL_MS}, for a replica that misses the last writes. */
export class WriteJournal {
  readonly #now: () => number;
  #writes: Write[] = [];

  /** @param now ms of the monotonic clock. */
  constructor(now: () => number) {
    this.#now = now;
  }

  add(key: string, undo: () => unknown): void {
    const atMs = this.#now();
    this.#writes.push({ atMs, key, undo });
    // Half of the journal is too old; dropping it then takes amortised constant time.
    const middle = this.#writes[this.#writes.length >> 1] as Write;
    if (atMs - middle.atMs > JOURNAL_MS) this.#writes = this.#writes.filter((write) => atMs - write.atMs <= JOURNAL_MS);
  }

  clear(): void {
    this.#writes = [];
  }

  /** Takes out the writes of the last `lastMs`, the last one first. */
  takeSince(lastMs: number): readonly Write[] {
    const since = this.#now() - Math.min(lastMs, JOURNAL_MS);
    const lost = this.#writes.filter((write) => write.atMs > since);
    this.#writes = this.#writes.filter((write) => write.atMs <= since);
    return lost.reverse();
  }
}
