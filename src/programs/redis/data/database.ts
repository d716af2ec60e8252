import type { ChangedPart, Collection, Track } from "./collections.ts";
import { ExpiryQueue, type KeyUntil } from "./expiry-queue.ts";
import { ReplyError, WRONG_TYPE } from "./reply-error.ts";
import { StreamValue } from "./stream.ts";
import { WriteJournal } from "./write-journal.ts";

export type Value = string | Collection;

/** Reason why a key lost its value. `overwrite`: another value replaced it. */
export type KeyEnd = "del" | "expire" | "evict" | "flush" | "overwrite";

/** A key's value and metadata. A write replaces the entry; only the elements of a collection change in place. */
export interface Entry<Mark> {
  readonly value: Value;
  /** Expiry time in wall ms, inclusive; `Infinity` for none. */
  readonly until: number;
  /** Data of the writer about the value. */
  readonly mark?: Mark | undefined;
  /** Sequence number of the key's creation in this database. */
  readonly sequence: number;
  /** When its value was last read, written or loaded, in monotonic ms. */
  usedAtMs: number;
}

/** Receives changes of keys as they happen. */
export interface DatabaseWatcher<Mark> {
  ended(key: string, entry: Entry<Mark>, how: KeyEnd): void;
  /** The key's expiry time was set. */
  timed(key: string, entry: Entry<Mark>, ttlMs: number): void;
  /** Anything about the key changed. */
  changed(key: string, part: ChangedPart): void;
  /** Clients that are blocked on the key must look at it. @param value  That which it has, or had until now. */
  ready(key: string, value: Value): void;
  /** A write is about to change the key. An expiry is no write. */
  writing(key: string): void;
}

/** A key before and after a loss of its last writes. */
export interface Change<Mark> {
  readonly key: string;
  readonly before: Entry<Mark> | undefined;
  readonly after: Entry<Mark> | undefined;
}

export type CollectionType<Kind extends Collection> = new (track: Track) => Kind;

/**
 * A Redis keyspace. A key lives up to and including its expiry time on the server's *wall* clock, as in Redis. A clock
 * step can therefore expire locks early.
 */
export class Database<Mark> {
  readonly #now: () => number;
  readonly #monotonic: () => number;
  readonly #watcher: DatabaseWatcher<Mark>;
  readonly #journal: WriteJournal;
  readonly #expiry = new ExpiryQueue();
  /** In creation order. */
  readonly #entries = new Map<string, Entry<Mark>>();
  #births = 0;

  /** @param options `now`: wall ms; `monotonic`: ms, for the age of a write. */
  constructor(options: { now: () => number; monotonic: () => number; watcher: DatabaseWatcher<Mark> }) {
    this.#now = options.now;
    this.#monotonic = options.monotonic;
    this.#watcher = options.watcher;
    this.#journal = new WriteJournal(options.monotonic);
  }

  /** Wall time, ms. */
  get now(): number {
    return this.#now();
  }
  get size(): number {
    return this.#entries.size;
  }

  find(key: string): Entry<Mark> | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined || entry.until === Infinity || this.#now() <= entry.until) return entry;
    this.#entries.delete(key);
    this.#watcher.changed(key, "value");
    this.#onEnd(key, entry, "expire");
    return undefined;
  }

  /** Like {@link find}, and ends the key's idle time. */
  #use(key: string): Entry<Mark> | undefined {
    const entry = this.find(key);
    if (entry !== undefined) entry.usedAtMs = this.#monotonic();
    return entry;
  }

  /** Also those that are due to expire. */
  get entries(): ReadonlyMap<string, Entry<Mark>> {
    return this.#entries;
  }
  /** Like {@link find}, but expires nothing. */
  peek(key: string): Entry<Mark> | undefined {
    return this.#entries.get(key);
  }

  /** Live keys, in creation order. */
  *keys(): Iterable<readonly [key: string, entry: Entry<Mark>]> {
    for (const key of this.#entries.keys()) {
      const entry = this.find(key);
      if (entry !== undefined) yield [key, entry];
    }
  }

  /** @throws {ReplyError} `WRONGTYPE` */
  text(key: string): string | undefined {
    const value = this.#use(key)?.value;
    if (value === undefined || typeof value === "string") return value;
    throw new ReplyError(WRONG_TYPE);
  }

  /** @throws {ReplyError} `WRONGTYPE` */
  read<Kind extends Collection>(key: string, type: CollectionType<Kind>): Kind | undefined {
    const value = this.#use(key)?.value;
    if (value === undefined || value instanceof type) return value;
    throw new ReplyError(WRONG_TYPE);
  }

  /**
   * Updates a collection. The key is created with the first element and deleted with the last. @throws {ReplyError}
   * `WRONGTYPE`
   */
  update<Kind extends Collection, Result>(
    key: string,
    type: CollectionType<Kind>,
    work: (value: Kind) => Result,
  ): Result {
    const old = this.read(key, type);
    const value = old ?? new type(this.track(key));
    const result = work(value);
    if (old === undefined && !value.isOver) this.put(key, value);
    else if (old !== undefined && value.isOver) this.delete(key);
    return result;
  }

  /** Creates the undo tracker for a collection that will be stored under this key. */
  track(key: string): Track {
    return (undo, part) => this.#note(key, undo, part);
  }

  /** Sets a value, and ends the previous one. @param until  Expiry time in wall ms; default never. */
  put(key: string, value: Value, until = Infinity, mark?: Mark): void {
    const old = this.find(key);
    if (old !== undefined && old.value !== value) this.#onEnd(key, old, "overwrite");
    if (old === undefined) this.#watcher.ready(key, value);
    const kept = mark ?? (old?.value === value ? old.mark : undefined);
    const sequence = old?.sequence ?? ++this.#births;
    this.#set(key, old, { value, until, mark: kept, sequence, usedAtMs: this.#monotonic() });
  }

  /** Lets the clients that are blocked on a key look at it. Its creation does that by itself, and so does the end of a stream. */
  markReady(key: string): void {
    const entry = this.#entries.get(key);
    if (entry !== undefined) this.#watcher.ready(key, entry.value);
  }

  /** Replaces a string, and keeps the key's metadata. */
  amend(key: string, value: string): void {
    const old = this.#use(key);
    if (old === undefined) this.put(key, value);
    else this.#set(key, old, { ...old, value });
  }

  delete(key: string, how: "del" | "evict" | "flush" = "del"): boolean {
    const old = this.find(key);
    if (old === undefined) return false;
    this.#set(key, old, undefined);
    this.#onEnd(key, old, how);
    return true;
  }

  clear(): void {
    for (const key of [...this.#entries.keys()]) this.delete(key, "flush");
    this.#expiry.clear();
  }

  /** Sets the expiry time; a past time deletes the key now. @param until  Wall ms; `Infinity` for never. */
  expire(key: string, until: number): boolean {
    const old = this.find(key);
    if (old === undefined) return false;
    if (until <= this.#now()) return this.delete(key);
    const entry = { ...old, until };
    this.#set(key, old, entry);
    this.#watcher.timed(key, entry, until - this.#now());
    return true;
  }

  /** Attaches a mark to an entry. This does not count as a write. */
  mark(key: string, mark: Mark): void {
    const entry = this.#entries.get(key);
    if (entry !== undefined) this.#entries.set(key, { ...entry, mark });
  }

  /** Deletes expired keys. @returns wall ms until the next expiry; `Infinity` for none. */
  sweep(): number {
    const isValid = ({ key, until }: KeyUntil): boolean => this.#entries.get(key)?.until === until;
    const now = this.#now();
    const over = this.#expiry.takeBefore(now, isValid);
    if (over.length > 1)
      over.sort((a, b) => (this.#entries.get(a)?.sequence ?? 0) - (this.#entries.get(b)?.sequence ?? 0));
    for (const key of over) this.find(key);
    return (this.#expiry.first(isValid)?.until ?? Infinity) + 1 - now;
  }

  /**
   * Restores an earlier state, by the monotonic clock, like a replica that missed the writes since. Expired keys stay
   * deleted.
   *
   * @returns the changed keys, the earliest written first.
   */
  lose(lastMs: number): Change<Mark>[] {
    this.sweep();
    const lost = this.#journal.takeSince(lastMs);
    const before = new Map(lost.toReversed().map(({ key }) => [key, this.#entries.get(key)]));
    for (const { undo } of lost) undo();
    return [...before].flatMap(([key, entry]) => {
      const old = this.#entries.get(key);
      if (old !== undefined && this.#now() > old.until) this.#entries.delete(key);
      const after = this.#entries.get(key);
      if (after !== undefined && after.until !== Infinity) this.#expiry.add(key, after.until);
      return after === entry ? [] : [{ key, before: entry, after }];
    });
  }

  /** Makes all writes so far safe from {@link lose}. */
  clearJournal(): void {
    this.#journal.clear();
  }

  #onEnd(key: string, entry: Entry<Mark>, how: KeyEnd): void {
    this.#watcher.ended(key, entry, how);
    if (entry.value instanceof StreamValue) this.#watcher.ready(key, entry.value);
  }

  #set(key: string, old: Entry<Mark> | undefined, entry: Entry<Mark> | undefined): void {
    this.#note(key, () =>
      this.#place(key, old === undefined || this.#entries.has(key) ? old : { ...old, sequence: ++this.#births }),
    );
    this.#place(key, entry);
    if (entry !== undefined && entry.until !== Infinity && entry.until !== old?.until)
      this.#expiry.add(key, entry.until);
  }

  #place(key: string, entry: Entry<Mark> | undefined): void {
    if (entry === undefined) this.#entries.delete(key);
    else this.#entries.set(key, entry);
  }

  #note(key: string, undo: () => unknown, part: ChangedPart = "value"): void {
    this.#journal.add(key, undo);
    this.#watcher.writing(key);
    this.#watcher.changed(key, part);
  }
}
