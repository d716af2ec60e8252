import { assert } from "../../ports/errors.ts";
import type { Plain } from "../../ports/transport.ts";

/** One entry of the replicated log. Immutable from the moment it exists; followers keep the leader's object. */
export interface LogEntry {
  /** Position, from 1, without gaps. */
  readonly index: number;
  /** Term of the leader that made it. */
  readonly term: number;
  /** `noop` opens a term (§8 of the Raft paper, thesis §6.4); `command` is for the state machine; `config` holds a {@link GroupConfig}. */
  readonly type: "noop" | "command" | "config";
  readonly command: Plain;
  /** Session of the client, `""` for none, and its number there, from 1; 0 for none. */
  readonly client: string;
  readonly seq: number;
  /** In the log of a witness, whose commands have no payload: the CRC-32 of the entry as full members store it, a signed integer. */
  readonly mark?: number;
}

/** Where a log begins: the last entry before it, which a snapshot holds with all before; zeros for a log from the start. */
export interface LogBase {
  readonly index: number;
  readonly term: number;
}

/** An entry, and its CRC-32 as stored. */
export interface HashedEntry {
  readonly entry: LogEntry;
  readonly hash: number;
}

/** Slices remembered of each kind: full ones, and those that end with the log. */
const SLICES = 4;

/** Bytes from which an entry is counted: fewer than a slice holds, shared by as many entries as one message usually has. */
const LARGE_BYTES = 16_384;
/** Bytes of large entries that one slice holds, unless its first alone has more: transports refuse messages that are too long. */
const SLICE_BYTES_MAX = 1_048_576;

/** The log in memory, from its base on. Durability is {@link RaftStorage}'s. */
export class RaftLog {
  #base: LogBase = { index: 0, term: 0 };
  readonly #entries: HashedEntry[] = [];
  /**
   * Recent slices, by the low bits of their first index. Most followers receive the same one. A silent one receives a
   * full one repeatedly, so those have places of their own, where new entries do not replace them.
   */
  #slices: (readonly LogEntry[])[] = [];
  /** Bytes of the large entries, by index: few or none in most logs. */
  readonly #large = new Map<number, number>();

  /** Position before the first entry. Everything up to it is committed. */
  get base(): LogBase {
    return this.#base;
  }
  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }
  /** 0 for an empty log. */
  get lastTerm(): number {
    return this.termAt(this.lastIndex);
  }
  entry(index: number): LogEntry | undefined {
    return this.#at(index)?.entry;
  }
  /** Term of the entry at `index`, that of the base included; 0 at index 0, −1 where there is none. */
  termAt(index: number): number {
    return index === this.#base.index ? this.#base.term : (this.#at(index)?.entry.term ?? -1);
  }
  /** CRC-32 of the entry at `index` as stored. */
  hashAt(index: number): number {
    return (this.#at(index) as HashedEntry).hash;
  }
  /** @param hash CRC-32 of the entry as stored. @param bytes  Its length there. */
  append(entry: LogEntry, hash: number, bytes = 0): void {
    const { lastIndex, lastTerm } = this;
    assert(entry.index === lastIndex + 1, "an append leaves no gap", { index: entry.index, lastIndex });
    assert(entry.term >= lastTerm, "terms never decrease along the log", { term: entry.term, lastTerm });
    this.#entries.push({ entry, hash });
    if (bytes > LARGE_BYTES) this.#large.set(entry.index, bytes);
  }
  /** Removes the entries from `index` on. */
  truncate(index: number): void {
    this.#entries.length = index - 1 - this.#base.index;
    this.#slices = [];
    for (const large of this.#large.keys()) if (large >= index) this.#large.delete(large);
  }
  /**
   * Lets the log begin after this entry. If the log holds this exact entry, the later ones are kept; otherwise they
   * never followed it and are dropped.
   *
   * @returns true if they were kept.
   */
  rebase({ index, term }: LogBase): boolean {
    const isHeld = this.termAt(index) === term;
    this.#entries.splice(0, isHeld ? index - this.#base.index : this.#entries.length);
    this.#base = { index, term };
    this.#slices = [];
    for (const large of this.#large.keys()) if (large <= index || !isHeld) this.#large.delete(large);
    return isHeld;
  }
  /** Entries from `index` on, at most `max`, and fewer where they are large. */
  slice(index: number, max: number): readonly LogEntry[] {
    const count = this.#large.size === 0 ? max : this.#fitting(index, max);
    const place = (index % SLICES) + (index + count <= this.lastIndex ? SLICES : 0);
    const known = this.#slices[place];
    if (known?.length === Math.min(count, this.lastIndex - index + 1) && known[0]?.index === index) return known;
    return (this.#slices[place] = this.#copy(index, count));
  }
  /** Every entry after `index`. */
  after(index: number): readonly LogEntry[] {
    return this.#copy(index + 1, this.#entries.length);
  }
  /**
   * Last index whose term is at most `term`, at or before `index`: where a rejecting follower's hint lets the leader go on. Below the
   * base of the log when there is none in it.
   */
  lastIndexNotAfter(term: number, index: number): number {
    let at = index < this.lastIndex ? index : this.lastIndex;
    while (at >= this.#base.index && at > 0 && this.termAt(at) > term) at--;
    return at;
  }
  /** §5.4.1: whether a log that ends in (`lastTerm`, `lastIndex`) is at least as up to date as this one. */
  isUpToDate(lastTerm: number, lastIndex: number): boolean {
    return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);
  }

  #fitting(index: number, max: number): number {
    let bytes = this.#large.get(index) ?? 0;
    for (let count = 1; count < max; count++) {
      bytes += this.#large.get(index + count) ?? 0;
      if (bytes > SLICE_BYTES_MAX) return count;
    }
    return max;
  }
  #copy(index: number, count: number): readonly LogEntry[] {
    const from = index - 1 - this.#base.index;
    const entries = new Array<LogEntry>(Math.max(0, Math.min(count, this.#entries.length - from)));
    for (let i = 0; i < entries.length; i++) entries[i] = (this.#entries[from + i] as HashedEntry).entry;
    return entries;
  }
  #at(index: number): HashedEntry | undefined {
    return this.#entries[index - 1 - this.#base.index];
  }
}
