import type { SqlEngine } from "../ports/sql-engine.ts";
import { sqliteEngine } from "./sqlite-driver.ts";
import type { SqliteDriver, StoredValue } from "./sqlite-values.ts";

/** Part of the `Database` of better-sqlite3 that is used. */
export interface BetterSqliteLike {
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
 * @throws {SqlError} when it cannot be in WAL mode: one in memory, or one that is only read.
 * @example
 * const engine = betterSqliteEngine(new Database("/var/lib/pos/receipts.db"));
 */
export function betterSqliteEngine(database: BetterSqliteLike): SqlEngine {
  return sqliteEngine(betterDriver(database), { isExclusive: false });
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
