import { SqlError, type SqlEngine } from "../ports/sql-engine.ts";
import { openOwnFile } from "./sqlite-owner.ts";
import type { SqliteDriver, StoredValue } from "./sqlite-values.ts";

/** Part of `node:sqlite` that is used. */
interface NodeDatabase {
  exec(sql: string): void;
  prepare(sql: string): {
    all(...values: StoredValue[]): unknown[];
    /** Since Node 22.13. */
    iterate?(): Iterable<Readonly<Record<string, StoredValue>>>;
    setReadBigInts(isOn: boolean): void;
  };
  function(
    name: string,
    options: { readonly varargs: true; readonly deterministic: true; readonly useBigIntArguments: true },
    work: (...values: StoredValue[]) => StoredValue,
  ): void;
  /** Since Node 24.12; there it is on unless it is switched off. */
  enableDefensive?(isOn: boolean): void;
  close(): void;
}

interface NodeSqlite {
  readonly DatabaseSync: new (path: string) => NodeDatabase;
}

/**
 * Opens a file with Node's own SQLite: WAL, `synchronous=FULL`, `locking_mode=EXCLUSIVE`, for one process at a time.
 *
 * Like every file of one owner it has an owner file beside it: other engines do not see this one's locks.
 *
 * @throws {SqlError} when this Node has none (it came with Node 22.5), the file belongs to a living process, or it cannot be opened.
 */
export async function openNodeSqlite(path: string): Promise<SqlEngine> {
  const { DatabaseSync } = await load();
  return openOwnFile(path, (file) => nodeDriver(new DatabaseSync(file), DatabaseSync));
}

function nodeDriver(database: NodeDatabase, DatabaseSync: NodeSqlite["DatabaseSync"]): SqliteDriver {
  return {
    exec: (sql) => {
      database.exec(sql);
    },
    prepare: (sql) => {
      const statement = database.prepare(sql);
      statement.setReadBigInts(true);
      return {
        all: (values) => statement.all(...values) as Readonly<Record<string, StoredValue>>[],
        iterate: () => statement.iterate?.(),
        close: () => undefined,
      };
    },
    define: (name, work) => {
      const options = { varargs: true, deterministic: true, useBigIntArguments: true } as const;
      database.function(name, options, (...values) => work(values));
    },
    allowShadowWrites: (isAllowed) => {
      database.enableDefensive?.(!isAllowed);
    },
    open: (path) => nodeDriver(new DatabaseSync(path), DatabaseSync),
    close: () => {
      database.close();
    },
  };
}

async function load(): Promise<NodeSqlite> {
  // Not written out in the import: a compiler for Node 20 knows no such module.
  const name: string = "node:sqlite";
  try {
    return (await import(name)) as NodeSqlite;
  } catch (error) {
    throw new SqlError(
      "open",
      `Node ${process.versions.node} has no node:sqlite, which requires 22.5; use openWasmSqlite`,
      { cause: error },
    );
  }
}
