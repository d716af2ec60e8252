import { SqlError, type SqlEngine } from "../ports/sql-engine.ts";
import type * as WasmSqlite from "node-sqlite3-wasm";
import type { SqliteDriver, StoredValue } from "./sqlite-values.ts";
import { isHotJournal } from "./sqlite-files.ts";
import { openOwnFile } from "./sqlite-owner.ts";

/**
 * Opens a file with node-sqlite3-wasm (an optional peer dependency without an install script): SQLite wherever Node runs.
 *
 * In WAL, `synchronous=FULL` and `locking_mode=EXCLUSIVE`, for one process at a time. A process that was killed is recognised by the file
 * `PATH.owner`, and its lock taken away.
 *
 * @throws {SqlError} when the package is missing, the file belongs to a living process or cannot be opened, or a rollback journal stands
 * beside it: this engine never rolls one back, so the file has to be opened once by another one.
 * @example
 * const engine = await openWasmSqlite("/var/lib/pos/receipts.db");
 */
export async function openWasmSqlite(path: string): Promise<SqlEngine> {
  const { Database } = await load();
  return openOwnFile(path, (file) => {
    const journal = `${file}-journal`;
    if (isHotJournal(journal))
      throw new SqlError(
        `open "${path}"`,
        `"${journal}" is a transaction to roll back, which node-sqlite3-wasm does not do; open the file once with another SQLite`,
      );
    return wasmDriver(new Database(file), Database);
  });
}

function wasmDriver(database: WasmSqlite.Database, Database: typeof WasmSqlite.Database): SqliteDriver {
  return {
    exec: (sql) => {
      database.exec(sql);
    },
    prepare: (sql) => {
      const statement = database.prepare(sql);
      return {
        all: (values) => statement.all([...values]) as Readonly<Record<string, StoredValue>>[],
        iterate: () => statement.iterate() as Iterable<Readonly<Record<string, StoredValue>>>,
        close: () => {
          statement.finalize();
        },
      };
    },
    define: (name, work) => {
      const own = (...values: StoredValue[]): StoredValue => work(values);
      // The package hands this to SQLite as the number of values; -1 is any.
      Object.defineProperty(own, "length", { value: -1 });
      database.function(name, own, { deterministic: true });
    },
    open: (path) => wasmDriver(new Database(path), Database),
    close: () => {
      database.close();
    },
  };
}

async function load(): Promise<typeof import("node-sqlite3-wasm")> {
  try {
    const { default: module } = (await import("node-sqlite3-wasm")) as unknown as {
      default: typeof import("node-sqlite3-wasm");
    };
    return module;
  } catch (error) {
    throw new SqlError("open", "missing package node-sqlite3-wasm; run `npm install node-sqlite3-wasm`", {
      cause: error,
    });
  }
}
