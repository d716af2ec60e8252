import type { DatabaseSync } from "node:sqlite";
import type { SqlEngine } from "../ports/sql-engine.ts";
import { openOwnFile } from "./sqlite-owner.ts";
import type { SqliteDriver } from "./sqlite-values.ts";

/**
 * Opens a file with Node's own SQLite: WAL, `synchronous=FULL`, `locking_mode=EXCLUSIVE`, for one process at a time.
 *
 * Like every file of one owner it has an owner file beside it: other engines do not see this one's locks.
 *
 * @throws {SqlError} when the file belongs to a living process, or cannot be opened.
 */
export async function openNodeSqlite(path: string): Promise<SqlEngine> {
  // A simulated node may load this file, and may not load that module.
  const sqlite = await import("node:sqlite");
  const open = (file: string): SqliteDriver => nodeDriver(new sqlite.DatabaseSync(file), open);
  return openOwnFile(path, open);
}

function nodeDriver(database: DatabaseSync, open: (path: string) => SqliteDriver): SqliteDriver {
  return {
    exec: (sql) => {
      database.exec(sql);
    },
    prepare: (sql) => {
      const statement = database.prepare(sql);
      statement.setReadBigInts(true);
      return {
        all: (values) => statement.all(...values),
        iterate: () => statement.iterate(),
        close: () => undefined,
      };
    },
    define: (name, work) => {
      const options = { varargs: true, deterministic: true, useBigIntArguments: true } as const;
      database.function(name, options, (...values) => work(values));
    },
    allowShadowWrites: (isAllowed) => {
      database.enableDefensive(!isAllowed);
    },
    open,
    close: () => {
      database.close();
    },
  };
}
