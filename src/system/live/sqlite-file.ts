import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  read,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { SqlError } from "../ports/sql-engine.ts";
import type { SqlFile, SqlImage } from "../ports/sql-file.ts";
import { digestDatabase } from "./sqlite-digest.ts";
import { removeSideFiles, SqliteImage } from "./sqlite-image.ts";
import { BLOCK_BYTES, PageSum, sumPages, WalReader } from "./sqlite-pages.ts";
import type { SqliteDriver } from "./sqlite-values.ts";
import { syncFolderNow } from "./sync-folder.ts";

const readAt = promisify(read);
/** Between the database's name and a number, in the names of temporary images. */
const TEMPORARY = ".image-";

/** The connection of a {@link SqliteFile}. */
export interface FileHost {
  driver(): SqliteDriver;
  /** Closes the connection, runs `work` and connects again. Absent if the connection is the application's. */
  readonly reconnect: ((work: () => void) => void) | undefined;
  /** Replaces all tables by those of another database, or of an empty one. */
  copyRowsFrom(other: SqliteDriver): void;
}

/**
 * {@link SqlFile} on this machine.
 *
 * Only checkpoints write to the file of a database in WAL mode. Between two of them it is a consistent image.
 */
export class SqliteFile implements SqlFile {
  readonly path: string;
  readonly #host: FileHost;
  /** Open as long as the connection: closing any descriptor of a file ends this process's POSIX locks on it. */
  #file: number | undefined;
  #wal: number | undefined;
  #sum = new PageSum();
  #log = new WalReader();
  #copying: Promise<unknown> | undefined;
  #isCheckpointed = false;
  #images = 0;
  /** Counts the calls of {@link close}, which end a running copy. */
  #closings = 0;

  constructor(path: string, host: FileHost) {
    this.path = path;
    this.#host = host;
  }

  scan(): readonly string[] {
    if (this.#file === undefined && this.#images === 0) this.#removeTemporaries();
    this.#host.driver().exec("PRAGMA wal_autocheckpoint = 0; SELECT count(*) FROM sqlite_master");
    this.#file ??= openSync(this.path, "r");
    this.#sum = sumPages(this.#file);
    this.#log = new WalReader();
    const checksums = [this.#sum.checksum, ...this.#follow()];
    if (checksums.length === 1) return checksums;
    // SQLite alone knows if the last commit of a killed process is whole.
    this.#runCheckpoint("TRUNCATE");
    this.#sum = sumPages(this.#file);
    this.#log = new WalReader();
    const last = this.checksum();
    return checksums.includes(last) ? checksums.slice(0, checksums.lastIndexOf(last) + 1) : [last];
  }

  checksum(): string {
    this.#follow();
    return this.#sum.checksum;
  }

  get loggedPages(): number {
    return this.#isCheckpointed ? 0 : this.#log.frames;
  }

  checkpoint(): void {
    if (this.#copying !== undefined) return;
    this.#follow();
    if (this.loggedPages > 0) this.#isCheckpointed = this.#runCheckpoint("PASSIVE");
  }

  release(): void {
    if (this.#file !== undefined) this.#host.driver().exec("PRAGMA wal_autocheckpoint = 1000");
  }

  digest(): Promise<string> {
    return digestDatabase(this.#host.driver());
  }

  copy(path?: string): Promise<SqliteImage> | undefined {
    if (this.#copying !== undefined) return undefined;
    this.checkpoint();
    const copying = this.#copy(path, this.#sum.checksum).finally(() => (this.#copying = undefined));
    this.#copying = copying;
    return copying;
  }

  async keep(): Promise<string> {
    while (this.#copying !== undefined) await this.#copying.catch(() => undefined);
    const path = freeKeptPath(this.path);
    const image = await (this.copy(path) as Promise<SqliteImage>);
    await image.publish();
    return path;
  }

  receive(): Promise<SqliteImage> {
    return SqliteImage.create(this.#temporaryPath(), {
      mode: this.#mode,
      connect: (path) => this.#host.driver().open(path),
    });
  }

  replace(image?: SqlImage): void {
    const source = image as SqliteImage | undefined;
    const { reconnect } = this.#host;
    if (reconnect === undefined) this.#copyRows(source);
    else {
      const path = source?.path ?? this.#temporaryPath();
      if (source === undefined) writeFileSync(path, "", { flush: true, mode: this.#mode });
      reconnect(() => {
        this.close();
        removeSideFiles(this.path);
        renameSync(path, this.path);
        syncFolderNow(dirname(this.path));
      });
    }
    void source?.remove();
    this.scan();
  }

  /** Call it after the connection has closed. */
  close(): void {
    this.#closings++;
    for (const file of [this.#file, this.#wal]) if (file !== undefined) closeSync(file);
    this.#file = this.#wal = undefined;
  }

  #copyRows(source: SqliteImage | undefined): void {
    const other = source?.connect() ?? this.#host.driver().open(":memory:");
    try {
      this.#host.copyRowsFrom(other);
    } finally {
      other.close();
    }
  }

  async #copy(path: string | undefined, checksum: string): Promise<SqliteImage> {
    const [file, closings] = [this.#file as number, this.#closings];
    const image = await (path === undefined ? this.receive() : SqliteImage.createFor(path, this.#mode));
    try {
      const block = Buffer.allocUnsafe(BLOCK_BYTES);
      for (;;) {
        if (closings !== this.#closings) throw new SqlError("copy", "the database was closed or replaced");
        const { bytesRead } = await readAt(file, block, 0, BLOCK_BYTES, image.size);
        if (bytesRead === 0) break;
        await image.appendBytes(block.subarray(0, bytesRead));
      }
      await image.finish(checksum);
      return image;
    } catch (error) {
      await image.remove();
      throw error;
    }
  }

  /** Copies are as private as the database. */
  get #mode(): number {
    return this.#file === undefined ? 0o600 : fstatSync(this.#file).mode & 0o777;
  }

  #follow(): string[] {
    if (this.#wal === undefined && existsSync(`${this.path}-wal`)) this.#wal = openSync(`${this.path}-wal`, "r");
    const checksums = this.#wal === undefined ? [] : this.#log.follow(this.#wal, this.#sum);
    if (checksums.length > 0) this.#isCheckpointed = false;
    return checksums;
  }

  /** @returns true if the file has every commit. Those that it lacks are still safe in the log. */
  #runCheckpoint(mode: "PASSIVE" | "TRUNCATE"): boolean {
    const statement = this.#host.driver().prepare(`PRAGMA wal_checkpoint(${mode})`, false);
    try {
      const [{ busy, log, checkpointed } = {}] = statement.all([]);
      return Number(busy) === 0 && log === checkpointed;
    } catch {
      return false;
    } finally {
      statement.close();
    }
  }

  #temporaryPath(): string {
    return `${this.path}${TEMPORARY}${++this.#images}`;
  }

  /** Removes the images of a killed process. */
  #removeTemporaries(): void {
    const [folder, prefix] = [dirname(this.path), basename(this.path) + TEMPORARY];
    for (const name of readdirSync(folder))
      if (name.startsWith(prefix) && /^\d+(?:-wal|-shm|\.lock)?$/.test(name.slice(prefix.length)))
        rmSync(join(folder, name), { force: true, recursive: true });
  }
}

/** The first of `PATH.kept-1`, `PATH.kept-2`, … that does not exist. */
export function freeKeptPath(path: string): string {
  let number = 1;
  while (existsSync(`${path}.kept-${number}`)) number++;
  return `${path}.kept-${number}`;
}
