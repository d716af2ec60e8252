import { locate } from "../../ports/defaults/disk.ts";
import { splitPath, updateFile } from "../../ports/defaults/replace-file.ts";
import { warnOnce } from "../../ports/defaults/warn.ts";
import { crc32 } from "../../ports/crc32.ts";
import type { Disk } from "../../ports/disk.ts";
import { assert, DiskError, FailStopError, FaultlineError } from "../../ports/errors.ts";
import { OptionChecks } from "../../ports/option-checks.ts";

/** Servers remembered. One that was forgotten counts as new, which is safe: its epoch grows. */
const SERVERS_MAX = 256;
/** Fencing tokens are signed 64-bit integers, and an epoch takes 2^32 of them. */
const EPOCH_MAX = 2_147_483_646;
const LINE = /^([1-9][0-9]{0,9}) (\S{1,256})$/;

/**
 * Numbers the lives of a lock's server, which end at a restart, a promotion or a flush. The first life gets the epoch
 * 1, and each new one the next.
 *
 * A pure step function of the ids it was asked for, in order: what a replicated state machine applies, and what
 * {@link DiskEpochBook} keeps.
 */
export class EpochBook {
  readonly #epochs = new Map<string, number>();
  #last = 0;

  /**
   * Parses the text that {@link EpochBook.toText} returned. @throws {FaultlineError} `EPOCH_BOOK_DAMAGED` for any other text.
   */
  static fromText(text: string): EpochBook {
    const book = new EpochBook();
    for (const line of text.split("\n").slice(0, -1)) {
      const match = LINE.exec(line);
      const epoch = Number(match?.[1]);
      if (match === null || epoch <= book.#last) throw damaged(line);
      book.#last = epoch;
      book.#epochs.set(match[2] as string, epoch);
    }
    if (book.toText() !== text) throw damaged(text);
    return book;
  }

  /** The epoch of a known server, or `undefined`. */
  get(serverId: string): number | undefined {
    return this.#epochs.get(serverId);
  }

  /**
   * The epoch of a server. An unknown server gets the next one.
   *
   * @param serverId 1…256 units without white space: the replication id of a Redis.
   * @returns 1…2^31 − 2.
   */
  epochOf(serverId: string): number {
    assert(/^\S{1,256}$/.test(serverId), "a server id has 1…256 units and no white space", { serverId });
    const known = this.#epochs.get(serverId);
    if (known !== undefined) return known;
    assert(this.#last < EPOCH_MAX, "a lock's server has fewer than 2^31 lives");
    this.#last++;
    this.#epochs.set(serverId, this.#last);
    for (const oldest of this.#epochs.keys()) {
      if (this.#epochs.size <= SERVERS_MAX) break;
      this.#epochs.delete(oldest);
    }
    return this.#last;
  }

  /** One line `EPOCH ID` for each server, oldest first. Equal books give equal texts. */
  toText(): string {
    let text = "";
    for (const [id, epoch] of this.#epochs) text += `${String(epoch)} ${id}\n`;
    return text;
  }
}

function damaged(text: string): FaultlineError {
  return new FaultlineError("EPOCH_BOOK_DAMAGED", `an epoch book has lines "EPOCH ID"; got "${text.slice(0, 80)}".`);
}

export interface DiskEpochBookOptions {
  /** Default: the file system. */
  readonly disk?: Disk;
  /** Its file, on `disk` or else in the file system. Default `lock/epochs`. */
  readonly path?: string;
}

const CHECKSUM = /^([0-9a-f]{8})\n/;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/**
 * An {@link EpochBook} that is stored in one file. Use it as the `epochOf` of a lock that only processes of one machine
 * take.
 *
 * @remarks Do not use it on several machines. Each would count for itself, and the one that has seen fewer servers
 * would give tokens that are too low. They need a shared book, such as a `SqlEpochBook`.
 * @example
 * const book = await DiskEpochBook.open();
 * const lock = new RedisLock({ redis, epochOf: (serverId) => book.epochOf(serverId) });
 */
export class DiskEpochBook {
  readonly #disk: Disk;
  readonly #path: string;
  #book: EpochBook;
  #queue: Promise<unknown> = Promise.resolve();

  private constructor(disk: Disk, path: string, book: EpochBook) {
    this.#disk = disk;
    this.#path = path;
    this.#book = book;
  }

  /**
   * A book that exists and cannot be written opens with a warning of the process, and gives the epochs that it has.
   *
   * @throws {FailStopError} when the file is damaged: which epochs were given out is then unknown.
   * @throws {DiskError} if it cannot be read, or if there is none and the directory is read-only.
   */
  static async open(options: DiskEpochBookOptions = {}): Promise<DiskEpochBook> {
    const check = new OptionChecks("DiskEpochBook");
    check.known(options, ["disk", "path"]);
    check.type("options", options, "object");
    check.type("path", options.path ?? undefined, "string");
    check.ports(options, ["disk"]);
    const { disk, path } = locate(options.disk, options.path ?? "lock/epochs");
    const bytes = await disk.read(path);
    const book = bytes === undefined ? new EpochBook() : read(decoder.decode(bytes), path);
    const opened = new DiskEpochBook(disk, path, book);
    if (disk.isShared !== true) return opened;
    try {
      // Another process may not have synced what was read.
      await opened.#update(() => undefined);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      // Such a book can give no epoch at all. It fails now, and not at each attempt to take the lock.
      if (bytes === undefined && (error.code === "DISK_READ_ONLY" || error.code === "DISK_PATH")) throw error;
      warnOnce(new Error(`The book of epochs "${path}" cannot enter a new server (${error.code}).`));
      // An epoch that may not be durable is given only after a write has succeeded.
      await disk.syncDirectory(splitPath(path).directory).catch(() => (opened.#book = new EpochBook()));
    }
    return opened;
  }

  /**
   * The epoch of a server, durable before it is given.
   *
   * @throws {DiskError} when the disk refuses; nothing was given out then, and asking again is safe.
   */
  epochOf(serverId: string): Promise<number> {
    const asked = this.#queue.then(() => this.#enter(serverId));
    this.#queue = asked.catch(() => undefined);
    return asked;
  }

  async #enter(serverId: string): Promise<number> {
    const known = this.#book.get(serverId);
    if (known !== undefined) return known;
    await this.#update((book) => book.epochOf(serverId));
    return this.#book.epochOf(serverId);
  }

  async #update(change: (book: EpochBook) => void): Promise<void> {
    let next = this.#book;
    await updateFile({ disk: this.#disk, path: this.#path }, (found) => {
      next = found === undefined ? EpochBook.fromText(this.#book.toText()) : read(decoder.decode(found), this.#path);
      change(next);
      return encoder.encode(write(next));
    });
    this.#book = next;
  }
}

function write(book: EpochBook): string {
  const text = book.toText();
  return `${checksum(text)}\n${text}`;
}

function read(content: string, path: string): EpochBook {
  const match = CHECKSUM.exec(content);
  const text = content.slice(9);
  try {
    if (match?.[1] === checksum(text)) return EpochBook.fromText(text);
  } catch (error) {
    if (!(error instanceof FaultlineError)) throw error;
  }
  throw new FailStopError(`The epoch book "${path}" is damaged; which epochs were given out is not known.`, { path });
}

function checksum(text: string): string {
  return crc32(encoder.encode(text)).toString(16).padStart(8, "0");
}
