import { SqlError, type SqlParameter, type SqlRow, type SqlValue } from "../ports/sql-engine.ts";

/** A value as the packages take and give it. A `number` is a REAL, but where a package gives small integers as numbers. */
export type StoredValue = string | number | bigint | Uint8Array | null;

/** A parameter in the one type that every package binds alike. @throws {SqlError} for what SQLite has no type for. */
export function storedValue(sql: string, value: SqlParameter): StoredValue {
  switch (typeof value) {
    case "string":
      // One package would cut it there, and SQLite itself calls the result undefined.
      if (value.includes("\0"))
        throw new SqlError(sql, "text with the character U+0000 is not supported; pass it as bytes");
      return value.replaceAll(/\p{Surrogate}/gu, "\ufffd");
    case "number":
      if (Number.isNaN(value)) return null;
      return Number.isSafeInteger(value) ? BigInt(value) : value;
    case "boolean":
      return value ? 1n : 0n;
    case "bigint":
      if (BigInt.asIntN(64, value) !== value) throw new SqlError(sql, `${String(value)} does not fit into 64 bits`);
      return value;
    default:
      if (value === null || value instanceof Uint8Array) return value;
      throw new SqlError(
        sql,
        `invalid parameter of type ${typeof value}; expected text, a number, a bigint, a boolean, bytes or null`,
      );
  }
}

/** A row without what a {@link SqlValue} cannot say. @throws {SqlError} */
export function plainRow(sql: string, row: Readonly<Record<string, StoredValue>>): SqlRow {
  const plain: Record<string, SqlValue> = {};
  for (const [column, value] of Object.entries(row)) plain[column] = plainValue(sql, column, value);
  return plain;
}

function plainValue(sql: string, column: string, value: StoredValue): SqlValue {
  if (typeof value === "bigint") {
    if (Number.isSafeInteger(Number(value))) return Number(value);
    throw new SqlError(sql, `column "${column}" holds an integer beyond 2^53; select CAST(… AS TEXT)`);
  }
  if (value === null || typeof value === "string" || typeof value === "number") return value;
  throw new SqlError(sql, `column "${column}" holds bytes; select hex(…)`);
}

export interface SqliteStatement {
  /** Runs it to its end. */
  all(values: readonly StoredValue[]): readonly Readonly<Record<string, StoredValue>>[];
  /** Runs it without parameters, a row at a time. Absent in older packages. */
  readonly iterate?: (() => Iterable<Readonly<Record<string, StoredValue>>> | undefined) | undefined;
  close(): void;
}

/** Common functions of all SQLite packages. Their errors are the packages' own. */
export interface SqliteDriver {
  exec(sql: string): void;
  /** @param isNumbered  True for parameters `?1`, `?2`, false for `?`. */
  prepare(sql: string, isNumbered: boolean): SqliteStatement;
  /** Puts a deterministic function in the place of SQLite's, for any number of values. Integers may come as `bigint`. */
  define(name: string, work: (values: readonly StoredValue[]) => StoredValue): void;
  /** Lets statements write to the shadow tables of virtual ones, or not. Absent where they always may. */
  allowShadowWrites?(isAllowed: boolean): void;
  /** Another connection of the same package, with functions of its own; `:memory:` for a new database in memory. */
  open(path: string): SqliteDriver;
  close(): void;
}

/** Connects to a file that nothing else uses. */
export function connectAlone(engine: SqliteDriver, path: string): SqliteDriver {
  const driver = engine.open(path);
  // Not every engine has the shared memory that a WAL needs otherwise.
  driver.exec("PRAGMA locking_mode = EXCLUSIVE");
  return driver;
}

export function allOnce(
  driver: SqliteDriver,
  sql: string,
  values: readonly StoredValue[] = [],
  isNumbered = false,
): ReturnType<SqliteStatement["all"]> {
  const statement = driver.prepare(sql, isNumbered);
  try {
    return statement.all(values);
  } finally {
    statement.close();
  }
}

/** Turns the errors of a package into a {@link SqlError}. */
export function guarded<T>(sql: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof SqlError) throw error;
    throw new SqlError(sql, error instanceof Error ? error.message : String(error), { cause: error });
  }
}
