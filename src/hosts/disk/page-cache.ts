// The simulator's half of native/disk: the file in which a real process logs its changes. The layouts and numbers are those of disk.h.
import * as fs from "node:fs";
import { basename, join } from "node:path";
import type { ServerUser } from "../server-user.ts";
import { fromText, readAt, removeTree, withFile, writeAt } from "./real-paths.ts";

const HEAD_BYTES = 16_384;
const LOG_BYTES = 512 * 1_024 * 1_024;
/** A process keeps at least this much of unsynced changes. */
export const UNSYNCED_BYTES_MAX = LOG_BYTES / 2;
/** A log that has used more than this is cut after its run, to give the space back. */
const KEPT_BYTES_MAX = 16 * 1_024 * 1_024;
const WORD_BYTES = 8;
const ENTRY_BYTES = 56;
export const UNREADABLE_MAX = 16;
const REFUSALS_MAX = 16;
const REFUSAL_BYTES = 384;
const FILTER_BYTES = 2_048;

/** The words of the head, by their positions. */
const WORDS = {
  clockOffset: 0,
  hasCapacity: 1,
  freeBytes: 2,
  capacityBytes: 3,
  isReadOnly: 4,
  failsSyncs: 5,
  writeBackCount: 6,
  unreadable: 7,
  writtenBack: 23,
  lastCovered: 24,
  entryCount: 25,
  logBytes: 26,
  isIncomplete: 27,
  isSyncAcrossPages: 28,
  refusalCount: 29,
} as const;
type Word = keyof typeof WORDS;
const REFUSALS_AT = 30 * WORD_BYTES;
const OPENED_AT = REFUSALS_AT + REFUSALS_MAX * REFUSAL_BYTES;

const KINDS = [
  "write",
  "resize",
  "create",
  "rename",
  "remove",
  "sync",
  "failed-sync",
  "folder-sync",
  "write-back",
  "write-sync",
  "close",
] as const;
const REFUSED_CALLS = ["read", "write", "rename", "remove", "sync"] as const;

interface Numbered {
  readonly number: number;
  /** On the node's monotonic clock. */
  readonly atUs: number;
  readonly inode: bigint;
}

/** A `resize` has the new size in `offset`. `oldBytes` were there before, and end early where only a hole followed. */
export interface ContentEntry extends Numbered {
  readonly kind: "write" | "resize";
  readonly offset: number;
  readonly length: number;
  readonly sizeBefore: number;
  readonly oldBytes: Buffer;
}

/** Paths are real, and have one character for each byte. `replaced` is the inode that lost the name, or 0. */
export interface NameEntry extends Numbered {
  readonly kind: "create" | "rename" | "remove";
  readonly path: string;
  readonly from: string;
  readonly mode: number;
  readonly replaced: bigint;
}

/** It covers the entries above `after` up to `covered`. A `write-sync` covers only that last one. Only a `folder-sync` has a path. */
export interface SyncEntry extends Numbered {
  readonly kind: "sync" | "failed-sync" | "folder-sync" | "write-back" | "write-sync" | "close";
  readonly covered: number;
  readonly after: number;
  readonly path: string;
}

export type Entry = ContentEntry | NameEntry | SyncEntry;

export interface RefusedCall {
  readonly call: (typeof REFUSED_CALLS)[number];
  readonly errno: number;
  readonly path: string;
}

/** The folder `page-cache` of a fork server. It is used only between the turns of its processes. */
export class PageCache {
  /** It has each removed file under the number of its inode, until the removal is durable. */
  readonly removedFolder: string;
  readonly #logPath: string;

  constructor(forkServerFolder: string, user: ServerUser) {
    const folder = join(forkServerFolder, "page-cache");
    this.removedFolder = join(folder, "removed");
    this.#logPath = join(folder, "log");
    fs.mkdirSync(this.removedFolder, { recursive: true });
    fs.writeFileSync(this.#logPath, "");
    fs.truncateSync(this.#logPath, HEAD_BYTES + LOG_BYTES);
    for (const path of [folder, this.removedFolder, this.#logPath]) {
      fs.chmodSync(path, 0o700);
      if (user !== undefined) fs.chownSync(path, user.uid, user.gid);
    }
  }

  /** Forgets all changes and all faults. */
  clear(): void {
    if (fs.statSync(this.#logPath).blocks * 512 > KEPT_BYTES_MAX) {
      fs.truncateSync(this.#logPath, HEAD_BYTES);
      fs.truncateSync(this.#logPath, HEAD_BYTES + LOG_BYTES);
    }
    this.#write(0, Buffer.alloc(HEAD_BYTES));
    for (const name of fs.readdirSync(this.removedFolder)) removeTree(fromText(join(this.removedFolder, name)));
  }

  get(word: Word): number {
    return Number(this.#read(WORDS[word] * WORD_BYTES, WORD_BYTES).readBigInt64LE());
  }

  /** Sets consecutive words. */
  set(first: Word, values: readonly (number | bigint | boolean)[]): void {
    this.#write(WORDS[first] * WORD_BYTES, new Uint8Array(BigInt64Array.from(values, (value) => BigInt(value)).buffer));
  }

  /** The last refusals after the first `count`. */
  readRefusals(count: number): RefusedCall[] {
    const total = this.get("refusalCount");
    const refusals: RefusedCall[] = [];
    for (let index = Math.max(count, total - REFUSALS_MAX); index < total; index++) {
      const bytes = this.#read(REFUSALS_AT + (index % REFUSALS_MAX) * REFUSAL_BYTES, REFUSAL_BYTES);
      const call = REFUSED_CALLS[bytes.readUInt32LE(0)] ?? "write";
      refusals.push({ call, errno: bytes.readUInt32LE(4), path: bytes.toString("latin1", 8, bytes.indexOf(0, 8)) });
    }
    return refusals;
  }

  forgetOpened(): void {
    this.#write(OPENED_AT, Buffer.alloc(FILTER_BYTES));
  }

  /** A test for the files that were opened for reading. It compares hashes of their last names, so it may also pass others. */
  readOpened(): (path: string) => boolean {
    const filter = this.#read(OPENED_AT, FILTER_BYTES);
    return (path) => {
      let hash = 0x811c9dc5;
      for (const byte of Buffer.from(basename(path), "latin1")) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
      return ((filter.readUInt8((hash >>> 3) % FILTER_BYTES) >> (hash % 8)) & 1) === 1;
    };
  }

  readEntries(): Entry[] {
    const log = this.#read(HEAD_BYTES, this.get("logBytes"));
    const entries: Entry[] = [];
    for (let at = 0; at < log.length;) {
      const payloadBytes = log.readUInt32LE(at + 4);
      entries.push(decodeEntry(log, at, log.subarray(at + ENTRY_BYTES, at + ENTRY_BYTES + payloadBytes)));
      at += ENTRY_BYTES + Math.ceil(payloadBytes / WORD_BYTES) * WORD_BYTES;
    }
    return entries;
  }

  #read(position: number, length: number): Buffer {
    return withFile(fromText(this.#logPath), (fd) => readAt(fd, position, length));
  }

  #write(position: number, bytes: Uint8Array): void {
    withFile(fromText(this.#logPath), (fd) => writeAt(fd, position, bytes));
  }
}

function decodeEntry(log: Buffer, at: number, payload: Buffer): Entry {
  const readWord = (index: number): number => Number(log.readBigInt64LE(at + index * WORD_BYTES));
  const kind = KINDS[log.readUInt32LE(at)] as Entry["kind"];
  const number = readWord(1);
  const atUs = Math.floor(readWord(2) / 1_000);
  const inode = log.readBigUInt64LE(at + 3 * WORD_BYTES);
  if (kind === "write" || kind === "resize")
    return {
      kind,
      number,
      atUs,
      inode,
      offset: readWord(4),
      length: readWord(5),
      sizeBefore: readWord(6),
      oldBytes: payload,
    };
  const [path = "", from = ""] = payload.toString("latin1").split("\0");
  if (kind === "create" || kind === "rename" || kind === "remove")
    return {
      kind,
      number,
      atUs,
      inode,
      path,
      from,
      mode: readWord(4),
      replaced: log.readBigUInt64LE(at + 5 * WORD_BYTES),
    };
  return { kind, number, atUs, inode, path, covered: readWord(4), after: readWord(5) };
}
