import { mkdtemp, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { betterSqliteEngine, type BetterSqliteLike } from "../../src/live/better-sqlite.ts";
import { openNodeSqlite } from "../../src/live/node-sqlite.ts";
import { followLinks } from "../../src/live/sqlite-files.ts";
import type { StoredValue } from "../../src/live/sqlite-values.ts";
import type { SqlEngine } from "../../src/ports/sql-engine.ts";

const require = createRequire(import.meta.url);

/** An engine of the suites. */
export interface EngineKind {
  readonly name: string;
  readonly open: (path: string) => Promise<SqlEngine>;
  /** Refuses a file that another engine has open. */
  readonly isExclusive: boolean;
}

type BetterSqlite = new (path: string) => BetterSqliteLike;

function betterSqlite(): EngineKind {
  const open = (name: string, Database: BetterSqlite): EngineKind => ({
    name,
    open: async (path) => betterSqliteEngine(new Database(path)),
    isExclusive: false,
  });
  try {
    return open("better-sqlite3", require("better-sqlite3") as BetterSqlite);
  } catch {
    return open("better-sqlite3's adapter on a stand-in, as the package is not installed", Shim);
  }
}

type Values = Parameters<ReturnType<BetterSqliteLike["prepare"]>["all"]>;

/** The calls of better-sqlite3 that the adapter makes, answered by node-sqlite3-wasm. */
class Shim implements BetterSqliteLike {
  readonly name: string;
  readonly #database: import("node-sqlite3-wasm").Database;

  constructor(path: string) {
    const { Database } = require("node-sqlite3-wasm") as typeof import("node-sqlite3-wasm");
    this.name = path;
    this.#database = new Database(followLinks(path));
    // It has no shared memory for a WAL that others may read.
    if (path !== ":memory:") this.#database.exec("PRAGMA locking_mode = EXCLUSIVE");
  }

  exec(sql: string): void {
    this.#database.exec(sql);
  }

  prepare(sql: string): ReturnType<BetterSqliteLike["prepare"]> {
    // A statement that cannot be compiled fails here already.
    this.#database.prepare(sql).finalize();
    const reader = /^\s*(?:select|with|pragma|explain)\b|\breturning\b/i.test(sql);
    return {
      reader,
      run: (...values) => this.#database.run(sql, bound(values)),
      all: (...values) => {
        if (!reader) throw new TypeError("This statement does not return data. Use run() instead");
        return this.#database.all(sql, bound(values));
      },
    };
  }

  function(...[name, , work]: Parameters<NonNullable<BetterSqliteLike["function"]>>): void {
    const own: typeof work = (...values) => work(...values);
    Object.defineProperty(own, "length", { value: -1 });
    this.#database.function(name, own, { deterministic: true });
  }

  close(): void {
    if (this.#database.isOpen) this.#database.close();
  }
}

/** For better-sqlite3 the name of `?1` is `1`. */
function bound(values: Values): StoredValue[] | Record<string, StoredValue> {
  const [named] = values;
  if (typeof named !== "object" || named === null || named instanceof Uint8Array) return values as StoredValue[];
  return Object.fromEntries(Object.entries(named).map(([name, value]) => [`?${name}`, value]));
}

export const engineKinds: readonly EngineKind[] = [
  { name: "node:sqlite", open: openNodeSqlite, isExclusive: true },
  betterSqlite(),
];

/** Runs a body with a folder of its own. */
export async function inFolder<T>(body: (folder: string) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), "faultline-sqlite-"));
  try {
    return await body(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
