import type { Micros } from "../../trace/record.ts";
import type { RngStream } from "../kernel/rng.ts";
import type { Attributes } from "./attributes.ts";
import { GrowableBytes } from "./growable-bytes.ts";
import { WRITE_BACK_US, type Extent } from "./power-loss/changes.ts";
import type { ChangeCounter, Stamp } from "./power-loss/change-counter.ts";
import { AbandonedPages, chooseFailedPages, crossesPage, findPage, splitAtPages } from "./power-loss/failed-sync.ts";

/** The facts about a change that a model needs. `power-loss/changes.ts` explains them. */
interface ModelFacts {
  readonly stamp: Stamp;
  readonly sizeBefore: number;
  closedAt?: number;
  isSynced?: boolean;
  flushIgnoredFor?: string;
}

/** A change of a file's bytes. An append may also overwrite. */
export type Mutation =
  | { readonly kind: "append"; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly kind: "truncate"; readonly length: number };
type Append = Extract<Mutation, { kind: "append" }>;

/** A change that is in the page cache and not yet durable. */
export type UnsyncedMutation = Mutation & ModelFacts;

/**
 * Bytes of one file, independent of its names: the durable bytes, the page cache, and the ordered changes between
 * them. Invariant: durable bytes plus all unsynced changes, in order, give the cached bytes, unless a sync failed or
 * a bit changed.
 *
 * Most files are only appended to and synced. Their durable bytes are the beginning of the cached ones, so only the
 * end of each append is stored. Any other operation first gives the device its own copy.
 *
 * `power-loss/failed-sync.ts` describes what a failed sync leaves.
 */
export class SimFile {
  /** When the last operation issued on this file completes; operations on one file complete in call order. */
  busyUntil: Micros = 0;
  /** The one name under which it is known durably; `undefined` for none. Owned by the name table. */
  durableName: string | undefined;
  /** Number of its visible names. Owned by the name table. */
  links = 0;
  /** True once it had several names; {@link SimFile.durableName} then means nothing. */
  isLinked = false;
  /** Absent for a file that only the port has seen. */
  attributes: Attributes | undefined;
  #cache = new GrowableBytes();
  /** Durable bytes, if they are not the first {@link SimFile.#durableLength} of the cached ones. */
  #device: GrowableBytes | undefined;
  #durableLength = 0;
  /** The unsynced appends, while there is no separate device copy. Their bytes are in the cache. */
  #appends: (ModelFacts & { readonly end: number })[] = [];
  /** All unsynced changes, while there is a separate device copy. */
  #unsynced: UnsyncedMutation[] = [];
  /** Changes that only the page cache holds after a failed sync. */
  #abandoned: AbandonedPages<Append> | undefined;
  /** True if the cache may differ from the durable bytes plus all changes; reset by a power loss. */
  #mayDiffer = false;
  /** True for a file that is changed in place. It keeps its device copy, which each change would otherwise make again. */
  #isOverwritten = false;
  /** The caller whose sync failed. Its later syncs must fail, too. */
  #failedFor: unknown;
  /** Number of changes that have left the unsynced list. */
  #synced = 0;
  /** Number of its syncs that have failed. */
  failureCount = 0;
  /** True if a write since the last sync {@link crossesPage}. */
  hasCrossedPage = false;
  readonly #counter: ChangeCounter;

  /** @param counter  Stamps each change. */
  constructor(counter: ChangeCounter) {
    this.#counter = counter;
  }

  /** All unsynced changes, in order. */
  listUnsynced(): readonly UnsyncedMutation[] {
    if (this.#appends.length > 0) this.#splitDevice();
    return this.#unsynced;
  }

  /** The unsynced changes, in whichever form they are kept. */
  get #pending(): readonly ModelFacts[] {
    return this.#device === undefined ? this.#appends : this.#unsynced;
  }

  get size(): number {
    return this.#cache.length;
  }
  /** Number of the last change; hand it to {@link makeDurable} later. */
  get version(): number {
    return this.#synced + this.#pending.length;
  }

  /** False for directories, links and other names without bytes. */
  get isRegular(): boolean {
    return this.attributes === undefined || this.attributes.kind === "file";
  }

  read(start = 0, end = Infinity): Uint8Array {
    return this.#cache.copy(start, Math.min(end, this.size));
  }
  readDurable(): Uint8Array {
    return this.#device === undefined ? this.#cache.copy(0, this.#durableLength) : this.#device.copy();
  }

  /** Empties the file and writes it again. A power loss can take the two steps separately. */
  write(bytes: Uint8Array): void {
    this.#failedFor = undefined;
    if (this.size > 0) this.truncate(0);
    if (bytes.length > 0) this.append(bytes);
  }
  append(bytes: Uint8Array): void {
    this.writeAt(this.#cache.length, bytes);
  }
  /** A hole between the end and the offset reads as zeros. */
  writeAt(offset: number, bytes: Uint8Array): void {
    this.hasCrossedPage ||= crossesPage([offset, offset + bytes.length]);
    this.#isOverwritten ||= offset < this.#cache.length;
    this.#freeOldChanges();
    if (this.#device !== undefined || offset !== this.#cache.length)
      return this.#change({ kind: "append", offset, bytes: new Uint8Array(bytes) });
    this.#appends.push({ stamp: this.#counter.stamp(), sizeBefore: offset, end: offset + bytes.length });
    this.#cache.writeAt(offset, bytes);
  }
  truncate(length: number): void {
    this.#isOverwritten = true;
    this.#freeOldChanges();
    this.#change({ kind: "truncate", length });
  }

  /** Notes that a descriptor for writing was closed. */
  close(): void {
    const pending = this.#pending;
    const first = pending.findLastIndex(({ closedAt }) => closedAt !== undefined) + 1;
    for (const facts of pending.slice(first)) facts.closedAt = this.#counter.count;
  }

  /** Notes that the program asked for a sync of its last write, which Node.js does not make. */
  noteIgnoredFlush(flushIgnoredFor: string): void {
    const last = this.#pending.at(-1);
    if (last !== undefined) last.flushIgnoredFor = flushIgnoredFor;
  }

  /** Ends the last change early, which must be an unsynced append. Its bytes from this offset on were never written. */
  cutLastAppend(size: number): void {
    this.#splitDevice();
    const last = this.#unsynced.pop() as Append & ModelFacts;
    this.#unsynced.push({ ...last, bytes: last.bytes.subarray(0, size - last.offset) });
    this.#cache.truncate(size);
  }

  #change(mutation: Mutation): void {
    this.#splitDevice();
    this.#unsynced.push({ ...mutation, stamp: this.#counter.stamp(), sizeBefore: this.size });
    apply(this.#cache, mutation);
  }

  /** Old changes survive every power loss. They are written back in batches, only to free their memory. */
  #freeOldChanges(): void {
    this.#writeBackIfOlderThan(2 * WRITE_BACK_US);
  }

  #writeBackIfOlderThan(ageUs: Micros): void {
    const oldest = this.#pending[0];
    const now = this.#counter.now();
    if (oldest === undefined || now - oldest.stamp.atUs <= ageUs) return;
    const last = this.#pending.findLastIndex(({ stamp }) => now - stamp.atUs > WRITE_BACK_US);
    this.makeDurable(this.#synced + last + 1);
  }

  /** Creates a separate device copy, and turns each unsynced append into a {@link Mutation}. */
  #splitDevice(): GrowableBytes {
    if (this.#device !== undefined) return this.#device;
    for (const { end, ...facts } of this.#appends.splice(0)) {
      const offset = facts.sizeBefore;
      this.#unsynced.push({ kind: "append", offset, bytes: this.#cache.copy(offset, end), ...facts });
    }
    return (this.#device = this.#cache.clone(this.#durableLength));
  }

  #mergeDevice(): void {
    this.#device = undefined;
    this.#durableLength = this.#cache.length;
    this.#mayDiffer = false;
  }

  /** Makes every change up to `version` durable; later ones stay unsynced. */
  makeDurable(version: number): void {
    const count = version - this.#synced;
    if (count <= 0) return;
    this.hasCrossedPage = false;
    this.#synced += count;
    const device = this.#device;
    if (device === undefined) {
      this.#durableLength = (this.#appends[count - 1] as { end: number }).end;
      // The common case is one append before each sync.
      if (this.#appends.length === 1) this.#appends.pop();
      else this.#appends.splice(0, count);
      return;
    }
    for (const mutation of this.#unsynced.splice(0, count)) this.#persist(device, mutation);
    if (this.#unsynced.length === 0 && !this.#mayDiffer && !this.#isOverwritten) this.#mergeDevice();
  }

  /** Completes the write with O_DSYNC that has this number. */
  makeWriteDurable(version: number): void {
    const index = version - this.#synced - 1;
    if (index <= 0) this.makeDurable(version);
    else (this.#pending[index] as ModelFacts).isSynced = true;
  }

  /** True if a sync by `caller` failed and the whole file was not written since. All its later syncs fail, too. */
  hasFailedFor(caller: unknown): boolean {
    return this.#failedFor === caller;
  }

  /** Fails a sync of the changes up to `version`. Their sizes become durable, and a random part of their pages. */
  failSync(version: number, caller: unknown, random: RngStream): void {
    this.#failedFor = caller;
    this.failureCount++;
    this.#writeBackIfOlderThan(WRITE_BACK_US);
    const count = version - this.#synced;
    if (count <= 0) return;
    this.#mayDiffer = true;
    const device = this.#splitDevice();
    const covered = this.#unsynced.splice(0, count);
    const writes = covered.filter((mutation) => mutation.kind === "append");
    const failedPages = chooseFailedPages(writes.map(measureExtent), random);
    for (const mutation of covered) {
      if (mutation.kind === "append" && mutation.isSynced !== true) this.#persistPages(device, mutation, failedPages);
      else this.#persist(device, mutation);
    }
    this.hasCrossedPage = false;
    this.#synced += count;
  }

  #persistPages(device: GrowableBytes, write: Append, failedPages: ReadonlySet<number>): void {
    const { offset, bytes } = write;
    device.writeAt(offset + bytes.length, new Uint8Array(0));
    for (const [start, end] of splitAtPages(measureExtent(write))) {
      const part: Append = { kind: "append", offset: start, bytes: bytes.subarray(start - offset, end - offset) };
      if (failedPages.has(findPage(start))) (this.#abandoned ??= new AbandonedPages()).add(start, part);
      else this.#persist(device, part);
    }
  }

  /** Inverts one bit where it is stored: on the device, and in the page cache, which is read from there. */
  flip(byte: number, bit: number): void {
    if (this.#device !== undefined || byte >= this.#durableLength) {
      // Data on its way to the device arrives unchanged.
      this.#splitDevice().flip(byte, bit);
      this.#mayDiffer = true;
    }
    this.#cache.flip(byte, bit);
  }

  #persist(device: GrowableBytes, mutation: Mutation): void {
    if (this.#abandoned !== undefined) {
      const saved =
        mutation.kind === "append"
          ? this.#abandoned.takeWritten(measureExtent(mutation))
          : this.#abandoned.takeTruncated(mutation.length);
      for (const part of saved) apply(device, part);
      if (this.#abandoned.isEmpty) this.#abandoned = undefined;
    }
    apply(device, mutation);
  }

  /**
   * Applies a power loss: afterwards page cache and durable bytes are the same.
   *
   * @param choose  Returns the changes that survive. It is not called for a file that has nothing to lose.
   * @returns the number of lost bytes that a failed sync had given up.
   */
  powerLoss(choose: (unsynced: readonly UnsyncedMutation[]) => readonly Mutation[]): {
    readonly abandonedBytes: number;
  } {
    this.busyUntil = 0;
    this.#failedFor = undefined;
    this.hasCrossedPage = false;
    const hasNothingToLose = this.#pending.length === 0 && this.#abandoned === undefined;
    if (hasNothingToLose) return { abandonedBytes: 0 };
    const device = this.#splitDevice();
    for (const mutation of choose(this.#unsynced)) this.#persist(device, mutation);
    const abandonedBytes = (this.#abandoned?.list() ?? []).reduce((sum, { bytes }) => sum + bytes.length, 0);
    this.#synced += this.#unsynced.length;
    this.#unsynced = [];
    this.#abandoned = undefined;
    this.#cache = device;
    this.#mergeDevice();
    return { abandonedBytes };
  }
}

function apply(bytes: GrowableBytes, mutation: Mutation): void {
  switch (mutation.kind) {
    case "append":
      return bytes.writeAt(mutation.offset, mutation.bytes);
    case "truncate":
      return bytes.truncate(mutation.length);
  }
}

function measureExtent({ offset, bytes }: Append): Extent {
  return [offset, offset + bytes.length];
}
