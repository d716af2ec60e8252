import { SqlError } from "../ports/sql-engine.ts";
import type { FileSeal } from "../ports/sql-file.ts";
import { freeKeptPath, type SqliteFiles } from "./sqlite-files.ts";
import { type Trial, tryWal } from "./sqlite-trial.ts";
import { allOnce, guarded, type SqliteDriver } from "./sqlite-values.ts";

export interface SqliteConnectionOptions {
  /** Prevent all other readers of the file, in this process and others. */
  readonly isExclusive: boolean;
  /** Absent for a database in memory. */
  readonly files?: SqliteFiles | undefined;
  /** Opens the same file again. Absent if the connection is the application's. */
  readonly connect?: () => SqliteDriver;
}

/**
 * The connection of an engine, with WAL and a sync for each commit.
 *
 * SQLite touches a file with the first statement, not when it opens it. If that would change the file, the statement
 * waits for the first use, so that a node can {@link examine} the file and refuse it with every byte in place.
 */
export class SqliteConnection {
  readonly #options: SqliteConnectionOptions;
  #driver: SqliteDriver;
  #isClaimed = false;
  #isExamined = false;
  #trial: (Trial & { readonly wal: string }) | undefined;
  #refusal: string | undefined;

  /** @throws {SqlError} if the database does not support WAL mode (one in memory does not). It is closed then. */
  constructor(driver: SqliteDriver, options: SqliteConnectionOptions) {
    this.#driver = driver;
    this.#options = options;
    try {
      if (options.files?.isChangedByUse !== true) this.claim();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  get files(): SqliteFiles {
    return this.#options.files as SqliteFiles;
  }
  get isClaimed(): boolean {
    return this.#isClaimed;
  }
  get canReconnect(): boolean {
    return this.#options.connect !== undefined;
  }
  /** The connection to the file itself, which this call claims. */
  get driver(): SqliteDriver {
    this.claim();
    return this.#driver;
  }
  /** A connection for reads, which change no byte of an examined file. */
  get reader(): SqliteDriver {
    if (this.#refusal !== undefined) throw new SqlError("read", this.#refusal);
    return this.#trial?.driver ?? this.#driver;
  }

  /** See `SqlFile.examine`. */
  examine(seal: FileSeal | undefined): string | undefined {
    const { files } = this;
    if (this.#isClaimed && files.logs.length > 0) return undefined;
    this.#isExamined = true;
    const judgement = files.judge(seal);
    if (judgement.kind === "refused") this.#refusal = judgement.reason;
    else if (judgement.kind === "plausible") {
      const trial = tryWal(files, judgement, this.#driver);
      if (typeof trial === "string") this.#refusal = trial;
      else this.#trial = { ...trial, wal: judgement.wal };
    }
    // A file in WAL mode cannot be read before the locking mode is set, and its own log does it no harm.
    else if (files.logs.length > 0 || !files.isChangedByUse) this.claim();
    return this.#refusal;
  }

  /** Checksums of a file that is not claimed; see `SqlFile.scan`. */
  checksums(): string[] {
    return this.files.checksums(this.#trial?.wal);
  }

  claim(): void {
    if (this.#isClaimed) return;
    const { files } = this.#options;
    if (this.#refusal !== undefined) throw new SqlError("open", this.#refusal);
    guarded("open", () => {
      const trial = this.#trial;
      if (trial !== undefined && files?.mayHaveRows === true) {
        const kept = freeKeptPath(files.path);
        files.copyTo(kept);
        files.notes.push(`"${trial.wal}" fits its database, and is applied. The file without it is kept as "${kept}".`);
      }
      this.#endTrial();
      if (!this.#isExamined) files?.setStrayWalsAside();
      files?.gatherWal();
      makeDurable(this.#driver, this.#options.isExclusive);
    });
    this.#isClaimed = true;
  }

  /** Closes the connection, runs `work` and connects again. */
  reconnect(work: () => void): void {
    const { connect, isExclusive } = this.#options;
    this.close();
    try {
      work();
    } finally {
      this.#driver = guarded("open", connect as () => SqliteDriver);
      makeDurable(this.#driver, isExclusive);
    }
  }

  close(): void {
    guarded("close", () => {
      try {
        this.#endTrial();
        this.#driver.close();
      } finally {
        this.#options.files?.close();
      }
    });
  }

  #endTrial(): void {
    this.#trial?.end();
    this.#trial = undefined;
  }
}

function makeDurable(driver: SqliteDriver, isExclusive: boolean): void {
  const mode = (sql: string): unknown => guarded(sql, () => allOnce(driver, sql))[0]?.["journal_mode"];
  // The order matters: a shared WAL needs shared memory, which not every engine has.
  if (isExclusive) mode("PRAGMA locking_mode = EXCLUSIVE");
  const sql = "PRAGMA journal_mode = WAL";
  const journal = mode(sql);
  if (journal !== "wal") throw new SqlError(sql, `the journal mode is "${String(journal)}", not WAL`);
  mode("PRAGMA synchronous = FULL");
}
