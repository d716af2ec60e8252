import { existsSync, rmdirSync, statSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { SqlError, type SqlEngine } from "../ports/sql-engine.ts";
import { takeOwnership } from "./ownership.ts";
import { sqliteEngine } from "./sqlite-driver.ts";
import { followLinks, SqliteFiles } from "./sqlite-files.ts";
import type { SqliteDriver } from "./sqlite-values.ts";

/** Files that this process has open. */
const open = new Set<string>();

/**
 * Takes a database file for this process. Engines do not see each other's locks.
 *
 * `FILE.owner` names the owning process ({@link takeOwnership}). Locks of a dead owner are removed: node-sqlite3-wasm,
 * which releases up to 0.13.0 used, locks a file by a directory beside it, which would otherwise remain for ever.
 *
 * @returns a function that releases it.
 * @throws {SqlError} if it has an owner, or a lock of an unknown one.
 */
export function takeSqliteFile(path: string): () => void {
  const file = followLinks(resolve(path));
  const refuse = (why: string, cause?: unknown): SqlError => new SqlError(`open "${file}"`, why, { cause });
  if (open.has(file)) throw refuse("this process has it open already");
  const giveBack = takeOwnership({
    file: `${file}.owner`,
    gate: `${file}.opening`,
    onFree: (before) => {
      const lock = `${file}.lock`;
      if (statSync(lock, { throwIfNoEntry: false }) === undefined) return;
      if (before === undefined) throw refuse(`it is locked, nobody knows by whom; if nobody uses it, remove "${lock}"`);
      rmdirSync(lock);
    },
    refuse,
  });
  open.add(file);
  return () => {
    if (open.delete(file)) giveBack();
  };
}

/**
 * Opens a file for this process alone.
 *
 * @param open  Opens the file behind any link with one of the packages.
 * @throws {SqlError} if another process has it, or it cannot be opened.
 */
export function openOwnFile(path: string, open: (path: string) => SqliteDriver): SqlEngine {
  const release = takeSqliteFile(path);
  const files = new SqliteFiles(path === ":memory:" ? path : resolve(path));
  const connect = (): SqliteDriver => open(files.path);
  try {
    files.setStraysAside();
    // SQLite would let all users read a new file. Its logs get the mode of that file.
    if (path !== ":memory:" && !existsSync(files.path)) writeFileSync(files.path, "", { flag: "a", mode: 0o600 });
    return sqliteEngine(connect(), { isExclusive: true, files, connect, onClosed: release });
  } catch (error) {
    files.close();
    release();
    throw error instanceof SqlError ? error : new SqlError(`open "${path}"`, String(error), { cause: error });
  }
}
