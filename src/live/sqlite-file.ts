import { closeSync, existsSync, fstatSync, openSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { FailStopError } from "../ports/errors.ts";
import { SqlError } from "../ports/sql-engine.ts";
import type { FileOwner, FileSeal, SqlFile, SqlImage } from "../ports/sql-file.ts";
import type { SqliteConnection } from "./sqlite-connection.ts";
import { digestDatabase } from "./sqlite-digest.ts";
import { freeKeptPath } from "./sqlite-files.ts";
import { removeSideFiles, SqliteImage } from "./sqlite-image.ts";
import { PageSum, readBlocks, sumPages, WalReader } from "./sqlite-pages.ts";
import { removeTemporaries, TEMPORARY } from "./sqlite-trial.ts";
import { allOnce, type SqliteDriver } from "./sqlite-values.ts";
import { syncFolderNow } from "../ports/defaults/sync-folder.ts";

/** The engine of a {@link SqliteFile}. */
export interface FileHost {
  /** @throws {SqlError} once the engine is closed. */
  connection(): SqliteConnection;
  /** Runs `work`, in which the engine uses the connection's reader. */
  read<T>(work: () => T): T;
  /** Closes the connection, runs `work` and connects again. */
  reconnect(work: () => void): void;
  /** Replaces all tables by those of another database, or of an empty one. */
  copyRowsFrom(other: SqliteDriver): void;
}

/**
 * {@link SqlFile} on this machine.
 *
 * Only checkpoints write to the file of a database in WAL mode. Between two of them it is a consistent image, and
 * any other change of it comes from another program.
 */
export class SqliteFile implements SqlFile {
  readonly path: string;
  readonly #host: FileHost;
  /** True if the connection is the application's, and others may use the file too. */
  readonly #isShared: boolean;
  #owner: FileOwner | undefined;
  /** Open as long as the connection: closing any descriptor of a file ends this process's POSIX locks on it. */
  #file: number | undefined;
  #wal: number | undefined;
  #sum = new PageSum();
  #log = new WalReader();
  /** Checksum of the file without its log, and after each commit that it lacks. */
  #states: string[] = [];
  /** Size and times of the file when it last had one of these states. */
  #stamp = "";
  /** A copy or a check, during which no checkpoint runs. */
  #reading: Promise<unknown> | undefined;
  /** True from the start of a checkpoint until one is complete: the file may be between two states. */
  #isCheckpointing = false;
  /** True if the application may have made commits and emptied the log, before this object has read them. */
  #mayLackCommits = false;
  #images = 0;
  /** Counts the calls of {@link close}, which end a running copy. */
  #closings = 0;

  constructor(host: FileHost) {
    this.path = host.connection().files.path;
    this.#host = host;
    this.#isShared = !host.connection().canReconnect;
  }

  examine(owner: FileOwner): string | undefined {
    this.#owner = owner;
    return this.#host.connection().examine(owner.seal);
  }

  takeNotes(): readonly string[] {
    return this.#host.connection().files.notes.splice(0);
  }

  read<T>(work: () => T): T {
    return this.#host.read(work);
  }

  scan(): readonly string[] {
    const connection = this.#host.connection();
    if (!connection.isClaimed) return connection.checksums();
    if (this.#file === undefined && this.#images === 0) removeTemporaries(this.path);
    connection.driver.exec("PRAGMA wal_autocheckpoint = 0; SELECT count(*) FROM sqlite_master");
    const checksums = this.#sumAll();
    if (checksums.length === 1) return checksums;
    // SQLite alone knows if the last commit of a killed process is whole.
    this.#runCheckpoint("TRUNCATE");
    const last = this.#sumAll().at(-1) as string;
    return checksums.includes(last) ? checksums.slice(0, checksums.lastIndexOf(last) + 1) : [last];
  }

  claim(): void {
    this.#host.connection().claim();
    if (this.#file === undefined) this.scan();
  }

  checksum(): string {
    this.#follow();
    return this.#sum.checksum;
  }

  get logSeal(): FileSeal["log"] {
    return this.#isCheckpointing ? undefined : { salt: this.#log.salt, checksum: this.#states[0] as string };
  }
  get loggedPages(): number {
    return this.#states.length > 1 ? this.#log.frames : 0;
  }
  get isTouched(): boolean {
    return this.#readStamp() !== this.#stamp;
  }

  checkpoint(): void {
    if (this.#reading !== undefined) return;
    this.#follow();
    if (this.loggedPages === 0) return;
    this.#checkReplacedPages();
    if (!this.isTouched) this.#runCheckpoint("PASSIVE");
  }

  release(): void {
    if (this.#file === undefined) return;
    if (this.#mayLackCommits && this.isTouched && !this.#isMoved) this.#sumAll();
    if (this.#reading === undefined && !this.isTouched) this.#runCheckpoint("TRUNCATE");
    this.#isCheckpointing = true;
    this.#owner?.onCheckpoint();
    this.#host.connection().driver.exec("PRAGMA wal_autocheckpoint = 1000");
  }

  digest(): Promise<string> {
    return digestDatabase(this.#host.connection().reader);
  }

  hashBytes(): Promise<string> {
    return this.#host.connection().files.hash();
  }

  verify(): Promise<boolean | undefined> | undefined {
    return this.#reading === undefined ? this.#whileReading(this.#verify()) : undefined;
  }

  copy(path?: string): Promise<SqliteImage> | undefined {
    this.checkpoint();
    if (this.#reading !== undefined || this.isTouched) return undefined;
    return this.#whileReading(this.#copy(path, this.#file as number, this.#sum.checksum));
  }

  async keep(): Promise<string | undefined> {
    while (this.#reading !== undefined) await this.#reading.catch(() => undefined);
    if (!existsSync(this.path)) return undefined;
    this.checkpoint();
    const path = freeKeptPath(this.path);
    // Another program may have put a file of its own under the name.
    const moved = this.#isMoved ? openSync(this.path, "r") : undefined;
    try {
      const isWhole = !this.isTouched;
      const checksum = isWhole ? this.#sum.checksum : undefined;
      await (await this.#whileReading(this.#copy(path, moved ?? (this.#file as number), checksum))).publish();
    } finally {
      if (moved !== undefined) closeSync(moved);
    }
    return path;
  }

  receive(): Promise<SqliteImage> {
    return SqliteImage.create(this.#temporaryPath(), {
      mode: this.#mode,
      engine: () => this.#host.connection().reader,
    });
  }

  replace(image?: SqlImage): void {
    const source = image as SqliteImage | undefined;
    if (!this.#isShared) {
      const path = source?.path ?? this.#temporaryPath();
      if (source === undefined) writeFileSync(path, "", { flush: true, mode: this.#mode });
      this.#host.reconnect(() => {
        this.close();
        removeSideFiles(this.path);
        renameSync(path, this.path);
        syncFolderNow(dirname(this.path));
      });
    } else this.#copyRows(source);
    void source?.remove();
    this.scan();
  }

  /** The application has run a checkpoint on the engine. */
  onForeignCheckpoint(): void {
    this.#mayLackCommits = true;
  }

  /** Call it after the connection has closed. */
  close(): void {
    this.#closings++;
    for (const file of [this.#file, this.#wal]) if (file !== undefined) closeSync(file);
    this.#file = this.#wal = undefined;
  }

  /**
   * A write to a page that the disk has damaged gives the damage a valid checksum. The old page in the file is the only evidence, and a
   * checkpoint overwrites it. A mismatch may also come from the application's checkpoint, so {@link verify} decides.
   */
  #checkReplacedPages(): void {
    if (this.isTouched || this.#sum.matchesReplaced(this.#file as number)) return;
    this.#stamp = "";
    this.#sum.forgetReplaced();
  }

  #copyRows(source: SqliteImage | undefined): void {
    if (this.#isMoved)
      throw new FailStopError(`The database "${this.path}" was moved or deleted while it was open. Restart the node.`);
    const other = source?.connect() ?? this.#host.connection().driver.open(":memory:");
    try {
      this.#host.copyRowsFrom(other);
    } finally {
      other.close();
    }
  }

  #whileReading<T>(work: Promise<T>): Promise<T> {
    const reading = work.finally(() => (this.#reading = undefined));
    this.#reading = reading;
    return reading;
  }

  async #verify(): Promise<boolean | undefined> {
    const stamp = this.#readStamp();
    if (this.#isMoved) return false;
    const sum = new PageSum();
    for await (const block of this.#blocks(this.#file as number)) sum.addBlock(block);
    if (stamp !== this.#readStamp()) return undefined;
    this.#follow();
    let isIntact = this.#states.includes(sum.checksum);
    // Readers on other connections can stop a checkpoint between two states.
    if (!isIntact && this.loggedPages > 0 && (this.#isCheckpointing || this.#isShared))
      isIntact = new WalReader().follow(this.#wal as number, sum).at(-1) === this.#sum.checksum;
    if (isIntact) this.#trust(stamp);
    else if (this.#mayLackCommits) this.#sumAll();
    else this.#stamp = "";
    return this.#stamp !== "";
  }

  /** @param checksum  `undefined` copies the bytes whatever they are. */
  async #copy(path: string | undefined, file: number, checksum: string | undefined): Promise<SqliteImage> {
    const blocks = this.#blocks(file);
    const image = await (path === undefined ? this.receive() : SqliteImage.createFor(path, this.#mode));
    try {
      for await (const block of blocks) await image.appendBytes(block);
      if (checksum !== undefined)
        await image.finish(checksum).catch((error: unknown) => {
          // Unless a checkpoint has failed, the file is not what it should be.
          if (this.loggedPages === 0) this.#stamp = "";
          throw error;
        });
      return image;
    } catch (error) {
      await image.remove();
      throw error;
    }
  }

  #blocks(file: number): AsyncIterable<Buffer> {
    const closings = this.#closings;
    return readBlocks(() => {
      if (closings !== this.#closings) throw new SqlError("copy", "the database was closed or replaced");
      return file;
    });
  }

  /** Copies are as private as the database. */
  get #mode(): number {
    return this.#file === undefined ? 0o600 : fstatSync(this.#file).mode & 0o777;
  }
  get #isMoved(): boolean {
    const named = statSync(this.path, { bigint: true, throwIfNoEntry: false });
    return named?.ino !== fstatSync(this.#file as number, { bigint: true }).ino;
  }

  #trust(stamp: string): void {
    this.#stamp = stamp;
    this.#mayLackCommits = false;
  }

  #readStamp(): string {
    const { ino, size, mtimeNs, ctimeNs } = statSync(this.path, { bigint: true, throwIfNoEntry: false }) ?? {};
    return [ino, size, mtimeNs, ctimeNs].join();
  }

  #sumAll(): string[] {
    this.#file ??= openSync(this.path, "r");
    const stamp = this.#readStamp();
    this.#sum = sumPages(this.#file);
    this.#sum.mark();
    this.#log = new WalReader();
    this.#states = [this.#sum.checksum];
    this.#follow();
    this.#trust(stamp);
    return [...this.#states];
  }

  #follow(): void {
    if (this.#wal === undefined && existsSync(`${this.path}-wal`)) this.#wal = openSync(`${this.path}-wal`, "r");
    if (this.#wal === undefined) return;
    const { salt } = this.#log;
    const { checksum } = this.#sum;
    const checksums = this.#log.follow(this.#wal, this.#sum);
    // SQLite starts the log again only when the file has all of it.
    if (salt !== this.#log.salt) {
      this.#states = [checksum];
      this.#isCheckpointing = false;
      if (this.#isShared) this.#mayLackCommits = true;
    }
    for (const one of checksums) this.#states.push(one);
  }

  /** Commits that the file lacks after a failure are still safe in the log. */
  #runCheckpoint(mode: "PASSIVE" | "TRUNCATE"): void {
    this.#isCheckpointing = true;
    this.#owner?.onCheckpoint();
    try {
      const [{ busy, log, checkpointed } = {}] = allOnce(
        this.#host.connection().driver,
        `PRAGMA wal_checkpoint(${mode})`,
      );
      if (Number(busy) === 0 && log === checkpointed) {
        this.#states = [this.#sum.checksum];
        this.#sum.mark();
        this.#isCheckpointing = false;
      }
    } catch {
      // The disk may be full.
    }
    this.#trust(this.#readStamp());
    this.#owner?.onCheckpoint();
  }

  #temporaryPath(): string {
    return `${this.path}${TEMPORARY}${++this.#images}`;
  }
}
