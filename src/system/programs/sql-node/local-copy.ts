import { isSamePosition, START, type Position } from "../../components/replication/position.ts";
import { POSITION_TABLE, quote } from "../../components/replication/sql-tables.ts";
import { readStoredPosition, SqliteStateMachine } from "../../components/replication/sqlite-state-machine.ts";
import type { Transaction } from "../../components/replication/transaction.ts";
import type { DataFolder } from "../../ports/data-folder.ts";
import { assert } from "../../ports/errors.ts";
import type { SqlEngine } from "../../ports/sql-engine.ts";
import type { SqlFile, SqlImage } from "../../ports/sql-file.ts";
import type { Plain } from "../../ports/transport.ts";
import { type NodeRecord, readRecord, writeRecord } from "./node-record.ts";
import { CONTENT, type Content } from "./origin.ts";
import { checkSeal, formatSeal, type FoundFile, readSeal, REPLACING, SEAL, type Verdict } from "./seal.ts";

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
  readonly #engine: SqlEngine;
  readonly #folder: DataFolder;
  #record: NodeRecord;
  /** Absent until the file is accepted, because its constructor writes. */
  #machine: SqliteStateMachine | undefined;
  #sealed = "";
  #isScanned: boolean;
  #isChanged = false;
  #isClosed = false;

  /** Reads the whole file of a member, and changes no content. */
  constructor(options: { readonly engine: SqlEngine; readonly file: SqlFile; readonly folder: DataFolder }) {
    const { engine, file, folder } = options;
    this.#engine = engine;
    this.file = file;
    this.#folder = folder;
    this.#record = readRecord(folder);
    const { origin } = this.#record;
    // A node without a history first reports that it has a database.
    const checksums = origin === undefined ? [] : file.scan();
    this.#isScanned = origin !== undefined;
    this.found = { checksums, content: readContent(engine), stored: readStoredPosition(engine) };
    // Its first use compiles an engine in WebAssembly, which should not delay the founding.
    if (origin === undefined && this.found.content === CONTENT.nothing) this.#machine = new SqliteStateMachine(engine);
    const seal = readSeal(folder);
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
    return this.#sealed !== "";
  }
  get position(): Position {
    return this.#machine?.position ?? this.found.stored?.position ?? START;
  }
  get content(): Content {
    return readContent(this.#engine);
  }
  get machine(): SqliteStateMachine {
    return (this.#machine ??= new SqliteStateMachine(this.#engine));
  }

  /** Call it before the first change or copy of the file. */
  scan(): void {
    if (!this.#isScanned) this.file.scan();
    this.#isScanned = true;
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
      machine.begin(position, origin);
    }
    this.#sealed = this.file.checksum();
    const seal = formatSeal(position, this.#sealed);
    if (this.#folder.read(SEAL) !== seal) this.#folder.write(SEAL, seal);
  }

  /** Replaces the file; call {@link accept} next. */
  replace(image?: SqlImage): void {
    this.#requireOpen();
    this.#folder.write(SEAL, REPLACING);
    this.#sealed = "";
    this.file.replace(image);
    this.#machine = new SqliteStateMachine(this.#engine);
  }

  apply(transaction: Transaction): Plain {
    this.#noteOtherWrites();
    const result = this.machine.apply(transaction);
    const { rows = 0 } = result as { readonly rows?: number };
    if (rows > 0 && this.#record.isWritten !== true) this.update({ isWritten: true });
    this.#seal();
    if (this.file.loggedPages >= CHECKPOINT_PAGES) this.#checkpoint();
    return result;
  }

  /** Restores a snapshot of an earlier release. */
  restore(snapshot: Plain, position: Position): void {
    this.#folder.write(SEAL, REPLACING);
    this.machine.restore(snapshot, position);
    this.update({ isWritten: true, isUnverified: true });
    this.#seal();
  }

  /** Moves the commits into the file once writes pause, where other programs look for them. Call it at intervals. */
  tick(): void {
    if (this.#sealed === "") return;
    this.#noteOtherWrites();
    if (!this.#isChanged && this.file.loggedPages > 0) this.#checkpoint();
    this.#isChanged = false;
  }

  /** After a power loss, a seal that lags is checked by the write-ahead log; so it is durable before that log ends. */
  #checkpoint(): void {
    this.#folder.sync(SEAL);
    this.file.checkpoint();
  }

  /** See {@link SqlFile.copy}. */
  takeImage(path?: string): Promise<SqlImage> | undefined {
    this.#requireOpen();
    this.#noteOtherWrites();
    this.#folder.sync(SEAL);
    return this.file.copy(path);
  }

  /** Makes the next start refuse the file. */
  breakSeal(): void {
    this.#folder.write(SEAL, formatSeal(this.position, "0".repeat(this.#sealed.length)));
    this.#sealed = "";
  }

  close(): void {
    if (this.#sealed !== "" && !this.#isClosed) {
      this.#noteOtherWrites();
      this.#folder.sync(SEAL);
      this.file.release();
    }
    this.#isClosed = true;
  }

  #requireOpen(): void {
    assert(!this.#isClosed, "a stopped node changes neither its history nor its file");
  }

  /** The application may run `VACUUM` or `ANALYZE` on the engine. A comparison shows if it did more. */
  #noteOtherWrites(): void {
    if (this.file.checksum() === this.#sealed) return;
    if (this.#record.isUnverified !== true) this.update({ isUnverified: true });
    this.#seal();
  }

  #seal(): void {
    this.#isChanged = true;
    this.#sealed = this.file.checksum();
    this.#folder.overwrite(SEAL, formatSeal(this.machine.position, this.#sealed));
  }
}

export function readContent(engine: SqlEngine): Content {
  const objects = engine.all(
    "SELECT name, type = 'table' AND rootpage > 0 AS isTable FROM sqlite_master WHERE name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name <> ?",
    [POSITION_TABLE],
  );
  // A new FTS5 table has rows of its own in these two.
  const own = engine.all(
    "SELECT name FROM pragma_table_list WHERE type = 'shadow' AND (name GLOB '*_config' OR name GLOB '*_data')",
  );
  const hasRows = objects.some(
    ({ name, isTable }) =>
      isTable === 1 &&
      !own.some((one) => one["name"] === name) &&
      engine.all(`SELECT 1 FROM ${quote(String(name))} LIMIT 1`).length > 0,
  );
  if (hasRows) return CONTENT.rows;
  return objects.length > 0 ? CONTENT.tables : CONTENT.nothing;
}
