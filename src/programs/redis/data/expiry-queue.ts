/** A key with an expiry time. */
export interface KeyUntil {
  readonly key: string;
  readonly until: number;
}

/** Keys by expiry time, in a heap with the first one on top. Outdated entries stay in it and are skipped. */
export class ExpiryQueue {
  #heap: KeyUntil[] = [];

  add(key: string, until: number): void {
    const heap = this.#heap;
    const end = { key, until };
    let at = heap.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = heap[parent] as KeyUntil;
      if (above.until <= until) break;
      heap[at] = above;
      at = parent;
    }
    heap[at] = end;
  }

  /** The earliest valid entry; discards outdated ones. */
  first(isValid: (end: KeyUntil) => boolean): KeyUntil | undefined {
    for (;;) {
      const end = this.#heap[0];
      if (end === undefined || isValid(end)) return end;
      this.#removeFirst();
    }
  }

  /** Removes and returns the expired keys. */
  takeBefore(now: number, isValid: (end: KeyUntil) => boolean): string[] {
    const keys = new Set<string>();
    for (let end = this.first(isValid); end !== undefined && end.until < now; end = this.first(isValid)) {
      keys.add(end.key);
      this.#removeFirst();
    }
    return [...keys];
  }

  clear(): void {
    this.#heap = [];
  }

  #removeFirst(): void {
    const heap = this.#heap;
    const last = heap.pop() as KeyUntil;
    if (heap.length === 0) return;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && (heap[child + 1] as KeyUntil).until < (heap[child] as KeyUntil).until) child++;
      const below = heap[child] as KeyUntil;
      if (below.until >= last.until) break;
      heap[at] = below;
      at = child;
    }
    heap[at] = last;
  }
}
