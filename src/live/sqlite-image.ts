import { randomBytes } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { FaultlineError } from "../ports/errors.ts";
import type { SqlImage } from "../ports/sql-file.ts";
import { digestDatabase } from "./sqlite-digest.ts";
import { followLinks } from "./sqlite-files.ts";
import { BLOCK_BYTES, HEADER_BYTES, PageSum, readPageSize } from "./sqlite-pages.ts";
import { connectAlone, type SqliteDriver } from "./sqlite-values.ts";
import { syncFolder } from "../ports/defaults/sync-folder.ts";

/** Bytes 18 and 19 of the header choose the journal. */
const JOURNAL_AT = 18;
const ROLLBACK_JOURNAL = 1;
const UNFINISHED = /\.[\da-f]{8}\.part$/;

/** {@link SqlImage} on this machine. */
export class SqliteImage implements SqlImage {
  readonly path: string;
  readonly #handle: FileHandle;
  readonly #engine: (() => SqliteDriver) | undefined;
  #size = 0;
  #checksum = "";

  private constructor(path: string, handle: FileHandle, engine?: () => SqliteDriver) {
    this.path = path;
    this.#handle = handle;
    this.#engine = engine;
  }

  /** @param options.mode  Permissions of the file. @param options.engine  {@link digest} needs it. */
  static async create(
    path: string,
    options: { readonly mode?: number; readonly engine?: () => SqliteDriver } = {},
  ): Promise<SqliteImage> {
    return new SqliteImage(path, await open(path, "w+", options.mode), options.engine);
  }

  /** Creates an image that {@link publish} moves to `path`. @throws {FaultlineError} `DATABASE_BACKUP` */
  static async createFor(path: string, mode: number): Promise<SqliteImage> {
    // SQLite would apply such a file to the new database.
    const side = [path, followLinks(path)].flatMap((name) => [`${name}-wal`, `${name}-journal`]).find(existsSync);
    if (side !== undefined) throw notWritten(path, `"${side}" shows that it is in use. Choose another name`);
    return SqliteImage.create(`${path}.${randomBytes(4).toString("hex")}.part`, { mode }).catch((error: unknown) => {
      throw notWritten(path, (error as Error).message, error);
    });
  }

  get size(): number {
    return this.#size;
  }
  get checksum(): string {
    return this.#checksum;
  }

  async read(at: number, bytes: number): Promise<string> {
    const { buffer, bytesRead } = await this.#handle.read(Buffer.allocUnsafe(bytes), 0, bytes, at);
    return buffer.toString("base64", 0, bytesRead);
  }

  append(base64: string): Promise<void> {
    return this.appendBytes(Buffer.from(base64, "base64"));
  }

  async appendBytes(bytes: Buffer): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      const { bytesWritten } = await this.#handle.write(bytes, at, bytes.length - at, this.#size);
      at += bytesWritten;
      this.#size += bytesWritten;
      // One sync of a whole large image would delay the syncs of the logs on the same disk.
      if (this.#size % (16 * BLOCK_BYTES) < bytesWritten) await this.#handle.datasync();
    }
  }

  async finish(checksum: string): Promise<void> {
    await this.#handle.sync();
    const sum = new PageSum();
    const block = Buffer.allocUnsafe(BLOCK_BYTES);
    for (let at = 0; at < this.#size; at += BLOCK_BYTES)
      sum.addBlock(block.subarray(0, (await this.#handle.read(block, 0, BLOCK_BYTES, at)).bytesRead));
    if (sum.checksum !== checksum)
      throw new FaultlineError(
        "DATABASE_IMAGE",
        `The copy "${this.path}" has the checksum ${sum.checksum}; expected ${checksum}. Check the disk, and that no other program writes to the database.`,
        { path: this.path },
      );
    this.#checksum = checksum;
  }

  async digest(): Promise<string> {
    const driver = this.connect();
    try {
      return await digestDatabase(driver);
    } finally {
      driver.close();
    }
  }

  /** Opens a connection that only reads. The caller closes it. */
  connect(): SqliteDriver {
    if (this.#engine === undefined) throw new FaultlineError("DATABASE_IMAGE", "This image has no engine.");
    return connectAlone(this.#engine(), this.path);
  }

  async publish(): Promise<void> {
    const path = this.path.replace(UNFINISHED, "");
    try {
      // Readers of a file with a rollback journal create no other file beside it.
      const { buffer } = await this.#handle.read(Buffer.alloc(HEADER_BYTES), 0, HEADER_BYTES, 0);
      if (readPageSize(buffer) !== undefined)
        await this.#handle.write(Buffer.alloc(2, ROLLBACK_JOURNAL), 0, 2, JOURNAL_AT);
      await this.#handle.sync();
      await this.#handle.close();
      await rename(this.path, path);
      await syncFolder(dirname(path));
    } catch (error) {
      await this.remove();
      throw notWritten(path, (error as Error).message, error);
    }
  }

  async remove(): Promise<void> {
    await Promise.allSettled([rm(this.path, { force: true }), this.#handle.close()]);
  }
}

/** Removes the files that SQLite and its engines keep beside a database that is closed. */
export function removeSideFiles(path: string): void {
  for (const suffix of ["-wal", "-shm", "-journal"]) rmSync(path + suffix, { force: true });
}

function notWritten(path: string, reason: string, cause?: unknown): FaultlineError {
  return new FaultlineError("DATABASE_BACKUP", `"${path}" cannot be written: ${reason}.`, { path }, { cause });
}
