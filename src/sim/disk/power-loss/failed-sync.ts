// The pages that a failed sync has given up, as on ext4. Simulated files and real ones share this model.
//
// Linux marks a page as clean when its write begins, so no later sync repeats a write that has failed. The page stays in the cache. A later
// change makes it dirty again, and then all of it is written. For example, with pages of 4 bytes:
//
//   append "abcdef", and the sync fails    cache abcd ef     disk 0000 00
//   append "g", and the sync succeeds      cache abcd efg    disk 0000 efg
//
// The file has its new size all the same, because ext4 raises the size on disk when it submits the pages (mpage_map_and_submit_extent).
// Omits: the eviction of a clean page, after which a read would show the loss without a power loss.
//
// @see Rebello et al. 2020 (Can Applications Recover from fsync Failures?).
import type { RngStream } from "../../kernel/rng.ts";
import { PAGE_BYTES, type Extent } from "./changes.ts";

const HALF_PPM = 500_000;

export function findPage(offset: number): number {
  return Math.floor(offset / PAGE_BYTES);
}

export function splitAtPages([start, end]: Extent): Extent[] {
  const parts: Extent[] = [];
  for (let from = start, to; from < end; from = to) {
    to = Math.min(end, (findPage(from) + 1) * PAGE_BYTES);
    parts.push([from, to]);
  }
  return parts;
}

/** True if a write fills up a page and is no write of whole pages. An append after it does not save that page. */
export function crossesPage([start, end]: Extent): boolean {
  return findPage(start) !== findPage(end) && (start % PAGE_BYTES !== 0 || end % PAGE_BYTES !== 0);
}

/** The pages of these writes that a failed sync does not write: all of them in half of the cases, and otherwise any. */
export function chooseFailedPages(writes: readonly Extent[], random: RngStream): Set<number> {
  const dirty = new Set(writes.flatMap(splitAtPages).map(([start]) => findPage(start)));
  if (dirty.size === 0 || random.chance(HALF_PPM)) return dirty;
  return new Set([...dirty].filter(() => random.chance(HALF_PPM)));
}

/** The parts of writes to one file that only the page cache has. Each lies within a page. */
export class AbandonedPages<Part> {
  readonly #pages = new Map<number, Part[]>();

  get isEmpty(): boolean {
    return this.#pages.size === 0;
  }

  list(): Part[] {
    return [...this.#pages.values()].flat();
  }

  add(offset: number, part: Part): void {
    const page = findPage(offset);
    if (this.#pages.get(page)?.push(part) === undefined) this.#pages.set(page, [part]);
  }

  /** Removes the parts that reach the disk together with a later write, and returns them in their order. */
  takeWritten(write: Extent): Part[] {
    return this.isEmpty ? [] : this.#take(splitAtPages(write).map(([start]) => findPage(start)));
  }

  /** The same for a truncation. It drops the pages beyond the size, and writes the last one to clear its tail (ext4_block_truncate_page). */
  takeTruncated(size: number): Part[] {
    return this.#take([...this.#pages.keys()].filter((page) => page >= findPage(size)));
  }

  #take(pages: readonly number[]): Part[] {
    const parts = pages.flatMap((page) => this.#pages.get(page) ?? []);
    for (const page of pages) this.#pages.delete(page);
    return parts;
  }
}
