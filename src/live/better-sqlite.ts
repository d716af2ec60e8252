import { existsSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import type { SqlEngine } from "../ports/sql-engine.ts";
import { sqliteEngine } from "./sqlite-driver.ts";
import { SqliteFiles } from "./sqlite-files.ts";
import { allOnce, guarded, type SqliteDriver, type StoredValue } from "./sqlite-values.ts";

/** Part of the `Database` of better-sqlite3 that is used. */
export interface BetterSqliteLike {
  readonly name?: string;
  readonly readonly?: boolean;
  exec(sql: string): unknown;
  prepare(sql: string): {
    /** True if it returns rows. */
    readonly reader: boolean;
    run(...parameters: BetterValue[]): { readonly changes: number };
    all(...parameters: BetterValue[]): unknown[];
    iterate?(): Iterable<unknown>;
    /** Gives integers as `bigint`. */
    safeIntegers?(): unknown;
  };
  /** A replicated database needs it. */
  function?(
    name: string,
    options: { readonly varargs: true; readonly deterministic: true; readonly safeIntegers: true },
    work: (...values: StoredValue[]) => StoredValue,
  ): unknown;
  unsafeMode?(isOn: boolean): unknown;
  close(): unknown;
}

type BetterValue = StoredValue | Readonly<Record<string, StoredValue>>;

/**
 * {@link SqlEngine} on a caller's open better-sqlite3 database, which is put into WAL and `synchronous=FULL`. `close` closes it.
 *
 * For a replicated database, run no statement before this call: the first one applies any log that lies beside the file.
 *
 * @throws {SqlError} when it cannot be in WAL mode: one in memory, or one that is only read.
 * @example
 * const engine = betterSqliteEngine(new Database("/var/lib/pos/receipts.db"));
 */
export function betterSqliteEngine(database: BetterSqliteLike): SqlEngine {
  const driver = betterDriver(database);
  // This statement does not read the file.
  const path = String(guarded("open", () => allOnce(driver, "PRAGMA database_list"))[0]?.["file"] ?? "");
  if (path === "" || database.readonly === true) return sqliteEngine(driver, { isExclusive: false });
  const named = resolve(database.name ?? path);
  const files = new SqliteFiles(existsSync(named) && realpathSync(named) === realpathSync(path) ? named : path);
  guarded("open", () => files.setStraysAside());
  return sqliteEngine(driver, { isExclusive: false, files });
}

function betterDriver(database: BetterSqliteLike): SqliteDriver {
  return {
    exec: (sql) => {
      database.exec(sql);
    },
    prepare: (sql, isNumbered) => {
      const statement = database.prepare(sql);
      if (statement.reader) statement.safeIntegers?.();
      return {
        all: (values) => {
          // For this package `?1` is a name.
          const bound = isNumbered ? [Object.fromEntries(values.map((value, i) => [String(i + 1), value]))] : values;
          if (statement.reader) return statement.all(...bound) as Readonly<Record<string, StoredValue>>[];
          statement.run(...bound);
          return [];
        },
        iterate: () => statement.iterate?.() as Iterable<Readonly<Record<string, StoredValue>>> | undefined,
        close: () => undefined,
      };
    },
    define: (name, work) => {
      if (database.function === undefined) throw new TypeError("this database has no method function()");
      const options = { varargs: true, deterministic: true, safeIntegers: true } as const;
      database.function(name, options, (...values) => work(values));
    },
    allowShadowWrites: (isAllowed) => {
      database.unsafeMode?.(isAllowed);
    },
    open: (path) => betterDriver(new (database.constructor as new (path: string) => BetterSqliteLike)(path)),
    close: () => {
      database.close();
    },
  };
}
