// Checksums of a SQLite file, from its pages and its write-ahead log (WAL). https://www.sqlite.org/fileformat2.html
import { read, readSync } from "node:fs";
import { promisify } from "node:util";
import { crc32 } from "../ports/crc32.ts";

/** The header has counters and flags that change without the content, so no checksum includes it. */
export const HEADER_BYTES = 100;
/** Bytes read at once: a multiple of every page size. */
export const BLOCK_BYTES = 1 << 20;
export const WAL_HEADER_BYTES = 32;
export const FRAME_HEADER_BYTES = 24;

const readAt = promisify(read);

/** @returns `undefined` for bytes that do not begin a SQLite file. */
export function readPageSize(header: Buffer): number | undefined {
  if (header.length < HEADER_BYTES || header.toString("latin1", 0, 16) !== "SQLite format 3\0") return undefined;
  const size = header.readUInt16BE(16);
  return size === 1 ? 65_536 : size;
}

/** A sum over the CRC-32 of each page, which follows a changed page without reading the others. */
export class PageSum {
  /** By page number − 1, relative to a page of zeros: SQLite never writes some pages. */
  readonly #pages: number[] = [];
  /** Sums of the pages that were set since {@link PageSum.mark}, as they were then. Absent without a mark. */
  #replaced: Map<number, number> | undefined;
  #pageBytes = 0;
  #zeros = 0;
  #markedPages = 0;
  #low = 0;
  #high = 0;

  get checksum(): string {
    const hex = (word: number): string => (word >>> 0).toString(16).padStart(8, "0");
    return `${hex(this.#pages.length)}${hex(this.#high)}${hex(this.#low)}`;
  }

  /** Adds the next whole pages of the file. */
  addBlock(block: Buffer): void {
    const size = this.#pages.length === 0 ? readPageSize(block) : this.#pageBytes;
    if (size === undefined || size < 512) return;
    for (let at = 0; at + size <= block.length; at += size)
      this.set(this.#pages.length + 1, block.subarray(at, at + size));
  }

  /** @param number  From 1. */
  set(number: number, page: Buffer): void {
    if (page.length !== this.#pageBytes) {
      this.#pageBytes = page.length;
      this.#zeros = crc32(Buffer.alloc(page.length));
    }
    this.#put(number, this.#sumOf(number, page));
  }

  /** Remembers from now on what each page was before it is set. */
  mark(): void {
    this.#replaced = new Map();
    this.#markedPages = this.#pages.length;
  }

  /** Undoes {@link mark}. */
  forgetReplaced(): void {
    this.#replaced = undefined;
  }

  /** True if the file still has every page that was set since {@link mark} as it was then. Reads only those. */
  matchesReplaced(file: number): boolean {
    const page = Buffer.alloc(this.#pageBytes);
    for (const [number, sum] of this.#replaced ?? []) {
      const isRead = readSync(file, page, 0, page.length, (number - 1) * page.length) === page.length;
      if (!isRead || this.#sumOf(number, page) !== sum) return false;
    }
    return true;
  }

  resize(count: number): void {
    for (let number = this.#pages.length; number > count; number--) this.#put(number, 0);
    while (this.#pages.length < count) this.#pages.push(0);
    this.#pages.length = count;
  }

  #sumOf(number: number, page: Buffer): number {
    return crc32(number === 1 ? page.subarray(HEADER_BYTES) : page) ^ this.#zeros;
  }

  #put(number: number, crc: number): void {
    while (this.#pages.length < number) this.#pages.push(0);
    const old = this.#pages[number - 1] as number;
    if (number <= this.#markedPages && this.#replaced?.has(number) === false) this.#replaced.set(number, old);
    this.#pages[number - 1] = crc;
    this.#low = (this.#low + mix(crc ^ number) - mix(old ^ number)) | 0;
    this.#high = (this.#high + mix(crc + mix(number)) - mix(old + mix(number))) | 0;
  }
}

/** The finalizer of murmur3. */
function mix(word: number): number {
  const first = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}

/** Reads all pages of an open file. */
export function sumPages(file: number): PageSum {
  const sum = new PageSum();
  const block = Buffer.allocUnsafe(BLOCK_BYTES);
  for (let at = 0; ; at += BLOCK_BYTES) {
    const bytes = readSync(file, block, 0, BLOCK_BYTES, at);
    if (bytes === 0) return sum;
    sum.addBlock(block.subarray(0, bytes));
  }
}

/** Reads a file from its start. A block is valid until the next. @param file  Called before each read. */
export async function* readBlocks(file: () => number): AsyncGenerator<Buffer> {
  const block = Buffer.allocUnsafe(BLOCK_BYTES);
  for (let at = 0; ;) {
    const { bytesRead } = await readAt(file(), block, 0, BLOCK_BYTES, at);
    if (bytesRead === 0) return;
    yield block.subarray(0, bytesRead);
    at += bytesRead;
  }
}

export function formatSalt(salt: bigint): string {
  return salt.toString(16).padStart(16, "0");
}

/** Follows the commits of a WAL. Frames of a transaction that was rolled back have no commit, and are overwritten. */
export class WalReader {
  #salt = 0n;
  /** Frames up to the last commit that was read. */
  #frames = 0;

  get salt(): string {
    return formatSalt(this.#salt);
  }
  get frames(): number {
    return this.#frames;
  }

  /** Adds the new commits to `sum`. @returns its checksum after each. */
  follow(wal: number, sum: PageSum): string[] {
    const head = Buffer.allocUnsafe(WAL_HEADER_BYTES);
    const isEmpty = readSync(wal, head, 0, WAL_HEADER_BYTES, 0) < WAL_HEADER_BYTES;
    const salt = isEmpty ? 0n : head.readBigUInt64BE(16);
    // SQLite changes the salt whenever it starts the log again.
    if (salt !== this.#salt) this.#frames = 0;
    this.#salt = salt;
    const pageBytes = isEmpty ? 0 : head.readUInt32BE(8);
    if (pageBytes < 512 || pageBytes > 65_536) return [];
    const frame = Buffer.allocUnsafe(FRAME_HEADER_BYTES + pageBytes);
    const read = (index: number): boolean =>
      readSync(wal, frame, 0, frame.length, WAL_HEADER_BYTES + index * frame.length) === frame.length &&
      frame.readBigUInt64BE(8) === salt;
    const checksums: string[] = [];
    for (let index = this.#frames; read(index); index++) {
      const pagesAfterCommit = frame.readUInt32BE(4);
      if (pagesAfterCommit === 0) continue;
      for (; this.#frames <= index && read(this.#frames); this.#frames++)
        sum.set(frame.readUInt32BE(0), frame.subarray(FRAME_HEADER_BYTES));
      sum.resize(pagesAfterCommit);
      // Some file systems make SQLite repeat the last frame up to the end of a sector.
      if (sum.checksum !== checksums.at(-1)) checksums.push(sum.checksum);
    }
    return checksums;
  }
}
