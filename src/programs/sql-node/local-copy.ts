import { isSamePosition, START, type Position } from "../../components/replication/position.ts";
import { POSITION_TABLE, quote } from "../../components/replication/sql-tables.ts";
import { readStoredPosition, SqliteStateMachine } from "../../components/replication/sqlite-state-machine.ts";
import type { Transaction } from "../../components/replication/transaction.ts";
import type { DataFolder } from "../../ports/data-folder.ts";
import { assert } from "../../ports/errors.ts";
import { SqlError, type SqlEngine } from "../../ports/sql-engine.ts";
import type { SqlFile, SqlImage } from "../../ports/sql-file.ts";
import type { Plain } from "../../ports/transport.ts";
import { type NodeRecord, readRecord, writeRecord } from "./node-record.ts";
import { CONTENT, type Content } from "./origin.ts";
import { checkSeal, formatSeal, type FoundFile, readSeal, REPLACING, SEAL, type Seal, type Verdict } from "./seal.ts";

/** SQLite's own interval between two checkpoints, in pages. */
const CHECKPOINT_PAGES = 1_000;

/**
 * A node's database file with its record and its seal. Every change of the file goes through here and renews the
 * seal, so the next start recognises any other change.
 */
export class LocalCopy {
  readonly file: SqlFile;
  readonly found: FoundFile;
  /** `undefined` for a node without a history. */
  readonly verdict: Verdict | undefined;
  /** Reason not to use the file, because the logs beside it may be another file's. */
  readonly refusal: string | undefined;
  readonly #engine: SqlEngine;
  readonly #folder: DataFolder;
  #record: NodeRecord;
  /** Absent until the file is accepted, because its constructor writes. */
  #machine: SqliteStateMachine | undefined;
  /** As it stands in the data folder. */
  #seal: Seal | undefined;
  #isSealed = false;
  #otherWrites = 0;
  #isChanged = false;
  #isClosed = false;

  /** Reads the whole file of a member, and changes no byte of one that the seal does not describe. */
  constructor(options: { readonly engine: SqlEngine; readonly file: SqlFile; readonly folder: DataFolder }) {
    const { engine, file, folder } = options;
    this.#engine = engine;
    this.file = file;
    this.#folder = folder;
    this.#record = readRecord(folder);
    const seal = readSeal(folder);
    this.#seal = typeof seal === "object" ? seal : undefined;
    this.refusal = file.examine({ seal: this.#seal, onCheckpoint: () => this.#sealLog() });
    this.found = { checksums: [], content: CONTENT.nothing, stored: undefined };
    if (this.refusal !== undefined) return;
    this.found = { checksums: [], content: this.content, stored: file.read(() => readStoredPosition(engine)) };
    if (this.#isOfferedAnew) this.#record = {};
    const { origin } = this.#record;
    // A node without a history first reports that it has a database.
    if (origin !== undefined) this.found = { ...this.found, checksums: file.scan() };
    // Its first use compiles an engine in WebAssembly, which should not delay the founding.
    else if (this.found.content === CONTENT.nothing) this.#machine = new SqliteStateMachine(engine);
    this.verdict = origin && checkSeal(this.found, seal, origin.id);
    // The transaction that ended with the process may have been the first with rows.
    const isAhead = typeof seal === "object" && this.position.txid > seal.position.txid;
    if (origin !== undefined && isAhead && this.#record.isWritten !== true) this.update({ isWritten: true });
  }

  get record(): NodeRecord {
    return this.#record;
  }
  /** True if the file is accepted as the content of its position. */
  get isSealed(): boolean {
    return this.#isSealed;
  }
  get position(): Position {
    return this.#machine?.position ?? this.found.stored?.position ?? START;
  }
  get content(): Content {
    return this.file.read(() => readContent(this.#engine));
  }
  /** Counts the changes of the file that were no transactions. */
  get otherWrites(): number {
    return this.#otherWrites;
  }
  /** Of the file at {@link position}; `""` without a valid file. */
  get checksum(): string {
    return this.#isSealed ? (this.#seal?.checksum ?? "") : "";
  }
  get machine(): SqliteStateMachine {
    return (this.#machine ??= new SqliteStateMachine(this.#engine));
  }

  /** Reads every table. @returns `undefined` for a file that cannot be read. */
  countRows(): number | undefined {
    const count = (table: string): number =>
      Number(this.#engine.all(`SELECT count(*) AS n FROM ${quote(table)}`)[0]?.["n"]);
    try {
      return this.file.read(() => listObjects(this.#engine).tables.reduce((sum, table) => sum + count(table), 0));
    } catch (error) {
      if (error instanceof SqlError) return undefined;
      throw error;
    }
  }

  /** Replaces the record, durably. */
  save(record: NodeRecord): void {
    this.#requireOpen();
    writeRecord(this.#folder, record);
    this.#record = record;
  }
  update(change: NodeRecord): void {
    this.save({ ...this.#record, ...change });
  }

  /** Declares that the file has the content of `position`, and seals it durably. */
  accept(position: Position, origin: string): void {
    this.#requireOpen();
    const stored = readStoredPosition(this.#engine);
    const { machine } = this;
    if (stored?.origin !== origin || !isSamePosition(stored.position, position)) {
      // A process that dies before the next seal must not take its own write for an edit.
      this.#folder.remove(SEAL);
      this.#seal = undefined;
      machine.begin(position, origin);
    }
    this.#seal = this.#createSeal();
    this.#isSealed = true;
    const text = formatSeal(this.#seal);
    if (this.#folder.read(SEAL) !== text) this.#folder.write(SEAL, text);
  }

  /** Replaces the file; call {@link accept} next. */
  replace(image?: SqlImage): void {
    this.#requireOpen();
    this.#markReplacing();
    this.#isSealed = false;
    this.file.replace(image);
    this.#machine = new SqliteStateMachine(this.#engine);
  }

  apply(transaction: Transaction): Plain {
    this.#noteOtherWrites();
    const result = this.machine.apply(transaction);
    const { rows = 0 } = result as { readonly rows?: number };
    if (rows > 0 && this.#record.isWritten !== true) this.update({ isWritten: true });
    this.#renewSeal();
    if (this.file.loggedPages >= CHECKPOINT_PAGES) this.file.checkpoint();
    return result;
  }

  /** Restores a snapshot of an earlier release. */
  restore(snapshot: Plain, position: Position): void {
    this.#markReplacing();
    this.machine.restore(snapshot, position);
    this.update({ isWritten: true, isUnverified: true });
    this.#renewSeal();
  }

  /** Moves the commits into the file once writes pause, where other programs look for them. Call it at intervals. */
  tick(): void {
    if (!this.#isSealed) return;
    this.#noteOtherWrites();
    if (!this.#isChanged) this.file.checkpoint();
    this.#isChanged = false;
  }

  /** See {@link SqlFile.copy}. */
  takeImage(path?: string): Promise<SqlImage> | undefined {
    this.#requireOpen();
    this.#noteOtherWrites();
    return this.file.copy(path);
  }

  /** Notes that a comparison has found the content right. */
  verify(): void {
    if (this.#record.isUnverified === true) this.update({ isUnverified: false, isBorrowed: undefined });
  }

  /** Stops using a file whose content is wrong. A later process compares it again. */
  distrust(): void {
    this.update({ isUnverified: true });
    this.#isSealed = false;
  }

  /** The application may run `VACUUM` or `ANALYZE` on the engine. A comparison shows if it did more. */
  #noteOtherWrites(): void {
    if (this.file.checksum() === this.#seal?.checksum) return;
    this.#otherWrites++;
    if (this.#record.isUnverified !== true) this.update({ isUnverified: true });
    this.#renewSeal();
  }

  close(): void {
    if (this.#isSealed && !this.#isClosed) {
      this.#noteOtherWrites();
      this.file.release();
      // The release may have found more of them.
      this.#noteOtherWrites();
    }
    this.#isClosed = true;
  }

  /** True if an operator has brought a database to a member whose history has no rows. */
  get #isOfferedAnew(): boolean {
    const { origin, isWritten } = this.#record;
    if (origin === undefined || isWritten === true || origin.content === CONTENT.rows) return false;
    const { content, stored } = this.found;
    return origin.restoredAtMs === 0 && content === CONTENT.rows && ![origin.id, ""].includes(stored?.origin ?? "none");
  }

  #requireOpen(): void {
    assert(!this.#isClosed, "a stopped node changes neither its history nor its file");
  }

  #markReplacing(): void {
    this.#folder.write(SEAL, REPLACING);
    this.#seal = undefined;
  }

  #createSeal(): Seal {
    return { position: this.position, checksum: this.file.checksum(), log: this.file.logSeal };
  }

  #renewSeal(): void {
    this.#isChanged = true;
    this.#seal = this.#createSeal();
    this.#folder.overwrite(SEAL, formatSeal(this.#seal));
  }

  /**
   * After a power loss, a seal that lags is checked by the write-ahead log, and one that names the log rules out any
   * other state of the file. So the seal is durable, and names no log, before a checkpoint changes either.
   */
  #sealLog(): void {
    if (this.#seal === undefined || this.#isClosed) return;
    this.#seal = { ...this.#seal, log: this.file.logSeal };
    this.#folder.overwrite(SEAL, formatSeal(this.#seal));
    if (this.#seal.log === undefined) this.#folder.sync(SEAL);
  }
}

export function readContent(engine: SqlEngine): Content {
  const { tables, isEmpty } = listObjects(engine);
  if (tables.some((table) => engine.all(`SELECT 1 FROM ${quote(table)} LIMIT 1`).length > 0)) return CONTENT.rows;
  return isEmpty ? CONTENT.nothing : CONTENT.tables;
}

/** The tables that hold the application's rows, and whether its schema is empty. */
function listObjects(engine: SqlEngine): { readonly tables: readonly string[]; readonly isEmpty: boolean } {
  const objects = engine.all(
    "SELECT name, type = 'table' AND rootpage > 0 AS isTable FROM sqlite_master WHERE name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name <> ?",
    [POSITION_TABLE],
  );
  // A new FTS5 table has rows of its own in these two.
  const own = engine.all(
    "SELECT name FROM pragma_table_list WHERE type = 'shadow' AND (name GLOB '*_config' OR name GLOB '*_data')",
  );
  const tables = objects.filter(({ name, isTable }) => isTable === 1 && !own.some((one) => one["name"] === name));
  return { tables: tables.map(({ name }) => String(name)), isEmpty: objects.length === 0 };
}
