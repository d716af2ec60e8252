import { Collection, type Track } from "./collections.ts";

/** Names an entry of a stream: milliseconds, and a number that counts within them. */
export interface StreamId {
  readonly ms: number;
  readonly seq: number;
}

export const SEQ_MAX = Number.MAX_SAFE_INTEGER;
export const FIRST_ID: StreamId = { ms: 0, seq: 0 };
export const LAST_ID: StreamId = { ms: Number.MAX_SAFE_INTEGER, seq: SEQ_MAX };

export function compareIds(a: StreamId, b: StreamId): number {
  return a.ms - b.ms || a.seq - b.seq;
}
export function idText({ ms, seq }: StreamId): string {
  return `${ms}-${seq}`;
}

/** An entry that was delivered to a consumer and not acknowledged. */
export interface Pending {
  readonly id: StreamId;
  readonly consumer: string;
  /** Wall ms. */
  readonly deliveredMs: number;
  readonly deliveries: number;
}

/** Readers of a stream that share its entries. */
export class ConsumerGroup {
  readonly #track: Track;
  readonly #pending = new Map<string, Pending>();
  /** When each was seen last, wall ms. */
  readonly #consumers = new Map<string, number>();
  #lastId: StreamId;

  constructor(track: Track, lastId: StreamId, from?: ConsumerGroup) {
    this.#track = (undo) => track(undo, "groups");
    this.#lastId = lastId;
    for (const one of from?.pending ?? []) this.#pending.set(idText(one.id), one);
    for (const [name, seenMs] of from?.consumers ?? []) this.#consumers.set(name, seenMs);
  }

  /** Id of the last delivered entry. */
  get lastId(): StreamId {
    return this.#lastId;
  }
  set lastId(id: StreamId) {
    const old = this.#lastId;
    this.#track(() => (this.#lastId = old));
    this.#lastId = id;
  }
  get consumers(): ReadonlyMap<string, number> {
    return this.#consumers;
  }
  /** The earliest entry first. */
  get pending(): readonly Pending[] {
    return [...this.#pending.values()].sort((a, b) => compareIds(a.id, b.id));
  }
  find(id: StreamId): Pending | undefined {
    return this.#pending.get(idText(id));
  }

  /** @returns whether the consumer is new. */
  see(consumer: string, nowMs: number): boolean {
    const old = this.#consumers.get(consumer);
    this.#track(() => (old === undefined ? this.#consumers.delete(consumer) : this.#consumers.set(consumer, old)));
    this.#consumers.set(consumer, nowMs);
    return old === undefined;
  }
  /** @returns the number of its pending entries, which now have no owner. */
  forget(consumer: string): number {
    const seenMs = this.#consumers.get(consumer);
    if (seenMs === undefined) return 0;
    this.#track(() => this.#consumers.set(consumer, seenMs));
    this.#consumers.delete(consumer);
    return this.pending.filter((one) => one.consumer === consumer && this.acknowledge(one.id)).length;
  }

  deliver(pending: Pending): void {
    const name = idText(pending.id);
    const old = this.#pending.get(name);
    this.#track(() => (old === undefined ? this.#pending.delete(name) : this.#pending.set(name, old)));
    this.#pending.set(name, pending);
  }
  /** @returns whether the entry was pending. */
  acknowledge(id: StreamId): boolean {
    const name = idText(id);
    const old = this.#pending.get(name);
    if (old === undefined) return false;
    this.#track(() => this.#pending.set(name, old));
    return this.#pending.delete(name);
  }
}

export interface StreamEntry {
  readonly id: StreamId;
  /** Alternating names and values. */
  readonly fields: readonly string[];
}

/** A Redis stream, which exists even when empty. */
export class StreamValue extends Collection {
  #entries: StreamEntry[];
  readonly #groups = new Map<string, ConsumerGroup>();
  lastId: StreamId;

  constructor(track: Track, from?: StreamValue) {
    super(track);
    this.#entries = [...(from?.entries ?? [])];
    this.lastId = from?.lastId ?? FIRST_ID;
    for (const [name, group] of from?.groups ?? [])
      this.#groups.set(name, new ConsumerGroup(track, group.lastId, group));
  }
  get size(): number {
    return this.#entries.length;
  }
  override get isOver(): boolean {
    return false;
  }
  get entries(): readonly StreamEntry[] {
    return this.#entries;
  }
  get groups(): ReadonlyMap<string, ConsumerGroup> {
    return this.#groups;
  }

  add(entry: StreamEntry): void {
    const { lastId } = this;
    this.track(() => {
      this.#entries.pop();
      this.lastId = lastId;
    });
    this.#entries.push(entry);
    this.lastId = entry.id;
  }
  /** Replaces all entries. */
  replace(entries: StreamEntry[]): void {
    const old = this.#entries;
    this.track(() => (this.#entries = old));
    this.#entries = entries;
  }
  setLastId(id: StreamId): void {
    const old = this.lastId;
    this.track(() => (this.lastId = old));
    this.lastId = id;
  }
  addGroup(name: string, lastId: StreamId): ConsumerGroup {
    const group = new ConsumerGroup(this.track, lastId);
    this.track(() => this.#groups.delete(name), "groups");
    this.#groups.set(name, group);
    return group;
  }
  deleteGroup(name: string): boolean {
    const old = this.#groups.get(name);
    if (old === undefined) return false;
    this.track(() => this.#groups.set(name, old), "groups");
    return this.#groups.delete(name);
  }
  copy(track: Track): StreamValue {
    return new StreamValue(track, this);
  }

  /** Entries between two ids, both included. */
  between(first: StreamId, last: StreamId): readonly StreamEntry[] {
    return this.#entries.slice(this.#findIndex(first), this.#findIndex({ ms: last.ms, seq: last.seq + 1 }));
  }
  after(id: StreamId): readonly StreamEntry[] {
    return this.#entries.slice(this.#findIndex({ ms: id.ms, seq: id.seq + 1 }));
  }
  get(id: StreamId): StreamEntry | undefined {
    return this.between(id, id)[0];
  }

  /** Index of the first entry with this id or a later one. */
  #findIndex(id: StreamId): number {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (compareIds((this.#entries[middle] as StreamEntry).id, id) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
