// Reads a write-ahead log (WAL) as SQLite's recovery does. https://www.sqlite.org/fileformat2.html#walformat
import { readSync } from "node:fs";
import { FRAME_HEADER_BYTES, formatSalt, type PageSum, WAL_HEADER_BYTES } from "./sqlite-pages.ts";

/** The lowest bit is set if the checksums read big-endian words. */
const MAGIC = 0x377f0682;

export interface WalFrame {
  /** From 1. */
  readonly page: number;
  /** Pages of the database after this frame's commit; 0 if the frame ends no transaction. */
  readonly pagesAfterCommit: number;
  /** Reads the page from the log, which must still be open. */
  read(): Buffer;
}

export interface Wal {
  /** Names this generation of the log: SQLite changes it whenever it starts the log again. */
  readonly salt: string;
  readonly pageBytes: number;
  /** Up to the last whole commit; at least one. */
  readonly frames: readonly WalFrame[];
}

/** @returns `undefined` for a log without a whole commit, which SQLite ignores. */
export function readWal(file: number): Wal | undefined {
  const header = readBytes(file, 0, WAL_HEADER_BYTES);
  if (header.length < WAL_HEADER_BYTES || (header.readUInt32BE(0) & ~1) !== MAGIC) return undefined;
  const pageBytes = header.readUInt32BE(8);
  const checksum = new WalChecksum((header.readUInt32BE(0) & 1) === 0);
  if (pageBytes < 512 || pageBytes > 65_536 || pageBytes % 8 !== 0) return undefined;
  if (!checksum.add(header.subarray(0, 24)).isAt(header, 24)) return undefined;
  const frames: WalFrame[] = [];
  const frame = Buffer.alloc(FRAME_HEADER_BYTES + pageBytes);
  for (let at = WAL_HEADER_BYTES; readSync(file, frame, 0, frame.length, at) === frame.length; at += frame.length) {
    checksum.add(frame.subarray(0, 8)).add(frame.subarray(FRAME_HEADER_BYTES));
    const page = frame.readUInt32BE(0);
    if (page === 0 || header.compare(frame, 8, 16, 16, 24) !== 0 || !checksum.isAt(frame, 16)) break;
    const read = (): Buffer => readBytes(file, at + FRAME_HEADER_BYTES, pageBytes);
    frames.push({ page, pagesAfterCommit: frame.readUInt32BE(4), read });
  }
  frames.length = frames.findLastIndex(({ pagesAfterCommit }) => pagesAfterCommit > 0) + 1;
  return frames.length === 0 ? undefined : { salt: formatSalt(header.readBigUInt64BE(16)), pageBytes, frames };
}

/** Adds the commits of a log to the sum of its database. @returns the checksum before them, and after each. */
export function addCommits(sum: PageSum, wal: Wal | undefined): string[] {
  const checksums = [sum.checksum];
  for (const frame of wal?.frames ?? []) {
    sum.set(frame.page, frame.read());
    if (frame.pagesAfterCommit === 0) continue;
    sum.resize(frame.pagesAfterCommit);
    if (sum.checksum !== checksums.at(-1)) checksums.push(sum.checksum);
  }
  return checksums;
}

/** Shorter at the end of the file. */
export function readBytes(file: number, at: number, count: number): Buffer {
  const bytes = Buffer.alloc(count);
  return bytes.subarray(0, readSync(file, bytes, 0, count, at));
}

/** Runs from the log's header through all of its frames. */
class WalChecksum {
  readonly #isLittleEndian: boolean;
  #first = 0;
  #second = 0;

  constructor(isLittleEndian: boolean) {
    this.#isLittleEndian = isLittleEndian;
  }

  add(bytes: Buffer): this {
    const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    for (let at = 0; at < bytes.length; at += 8) {
      this.#first = (this.#first + words.getInt32(at, this.#isLittleEndian) + this.#second) | 0;
      this.#second = (this.#second + words.getInt32(at + 4, this.#isLittleEndian) + this.#first) | 0;
    }
    return this;
  }

  isAt(bytes: Buffer, at: number): boolean {
    return bytes.readInt32BE(at) === this.#first && bytes.readInt32BE(at + 4) === this.#second;
  }
}
