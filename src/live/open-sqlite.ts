import { createRequire, isBuiltin } from "node:module";
import type { SqlEngine } from "../ports/sql-engine.ts";
import { openNodeSqlite } from "./node-sqlite.ts";
import { openWasmSqlite } from "./wasm-sqlite.ts";

/**
 * Opens a file with node-sqlite3-wasm where it is installed, else with Node's own SQLite.
 *
 * @throws {SqlError} when there is neither, or the file cannot be opened.
 */
export async function openSqlite(path: string): Promise<SqlEngine> {
  return isInstalled("node-sqlite3-wasm") || !isBuiltin("node:sqlite") ? openWasmSqlite(path) : openNodeSqlite(path);
}

function isInstalled(name: string): boolean {
  try {
    createRequire(import.meta.url).resolve(name);
    return true;
  } catch {
    return false;
  }
}
