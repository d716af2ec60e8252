import { FaultlineError } from "./errors.ts";
import type { SqlFile } from "./sql-file.ts";

/** Value of a column. Read a BLOB as `hex(photo)`, and an integer beyond 2^53 as `CAST(n AS TEXT)`. */
export type SqlValue = string | number | null;

/**
 * Value of a parameter, equal for every engine. An integral number up to 2^53 becomes an INTEGER, any other number a
 * REAL. `true` is 1 and `false` is 0. A `bigint` is an INTEGER of 64 bits, and bytes are a BLOB.
 */
export type SqlParameter = SqlValue | boolean | bigint | Uint8Array;

/** One row, by column name. */
export type SqlRow = Readonly<Record<string, SqlValue>>;

/** Words in the `reason` of a statement that {@link SqlEngine.withoutClock} stopped. */
export const READS_CLOCK = "reads this machine's clock or time zone";

/** A statement that failed. `facts` holds `sql` and the engine's own `reason`. */
export class SqlError extends FaultlineError {
  static override readonly className: string = "SqlError";
  constructor(sql: string, reason: string, options?: ErrorOptions) {
    super("SQL", `${reason}, in: ${sql.trim().replace(/\s+/g, " ").slice(0, 200)}`, { sql, reason }, options);
  }
}

/**
 * An open SQLite database, used by one process.
 *
 * All calls are synchronous, like the engines. A committed statement is durable when the call returns (`WAL`,
 * `synchronous=FULL`). Every failure is a {@link SqlError}.
 */
export interface SqlEngine {
  /** Runs statements without parameters, as many as the text has. */
  exec(sql: string): void;
  /**
   * Runs one statement, to its end. Parameters count from the first, whatever their names; one that is missing is NULL.
   *
   * @returns how many rows it inserted, updated or deleted; 0 for any other statement.
   */
  run(sql: string, parameters?: readonly SqlParameter[]): number;
  /** Runs one statement and gives its rows, in order. */
  all(sql: string, parameters?: readonly SqlParameter[]): readonly SqlRow[];
  /** Runs `work` in `BEGIN IMMEDIATE … COMMIT`; a throw rolls back and goes on. Not nested. */
  transaction<T>(work: () => T): T;
  /**
   * Runs `work`; SQLite's functions of date and time throw in it ({@link READS_CLOCK}) instead of reading clock or time zone, whatever
   * their arguments come from. From the first call on they cost this engine about 10 µs each.
   */
  withoutClock?<T>(work: () => T): T;
  /** Runs `work`, which may write to the tables in which a virtual table (FTS5) keeps its data. */
  withShadowTables?<T>(work: () => T): T;
  /** Its file. A replicated database needs it to take over existing rows, to detect edits and for backups. */
  readonly file?: SqlFile | undefined;
  /** Closes it; any number of calls is one. */
  close(): void;
}
