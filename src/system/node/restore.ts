import { chmodSync, existsSync, mkdirSync, realpathSync, renameSync, rmSync, statSync } from "node:fs";
import { copyFile, open } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { readStoredPosition } from "../components/replication/sqlite-state-machine.ts";
import { nodeOf, takeDataDir } from "../live/data-dir.ts";
import { fsDataFolder } from "../live/fs-data-folder.ts";
import { openSqlite } from "../live/open-sqlite.ts";
import { freeKeptPath } from "../live/sqlite-file.ts";
import { removeSideFiles } from "../live/sqlite-image.ts";
import { takeSqliteFile } from "../live/sqlite-owner.ts";
import { HEADER_BYTES, readPageSize } from "../live/sqlite-pages.ts";
import { syncFolder } from "../live/sync-folder.ts";
import type { DataFolder } from "../ports/data-folder.ts";
import { FaultlineError } from "../ports/errors.ts";
import type { SqlEngine } from "../ports/sql-engine.ts";
import { readRecord, writeRecord } from "../programs/sql-node/node-record.ts";
import { readSeal } from "../programs/sql-node/seal.ts";
import { readPlan } from "./node-plan.ts";
import type { SettingsSource } from "./read-settings.ts";

/** A stopped node on this machine: by the settings of `startNode`, or by its data folder and its database file. */
export type RestoreTarget = (
  | { readonly settings: SettingsSource | readonly SettingsSource[] }
  | { readonly dataDir: string; readonly database: string }
) & {
  /** Opens a file to check it. Default: as in `startNode`. */
  readonly openDatabase?: (path: string) => SqlEngine | Promise<SqlEngine>;
};

export interface Restored {
  readonly database: string;
  /** New name of the node's former file; absent if it had none. */
  readonly kept?: string;
}

/** Files that hold commits of the database beside them. */
const LOGS = ["-wal", "-journal"];

/**
 * Puts a SQLite file in the place of a stopped node's database. When that node starts, the file becomes the state of
 * the whole cluster, and every node keeps its former file under another name.
 *
 * @throws {FaultlineError} `DATABASE_RESTORE` for a file that is no whole database; nothing is changed then.
 * @throws {FailStopError | SqlError} if the node is running.
 * @example
 * await restoreNode("orders.db", { settings: process.env });
 */
export async function restoreNode(file: string, target: RestoreTarget): Promise<Restored> {
  const { dataDir, database } = await locate(target);
  await requireDatabase(file);
  mkdirSync(dirname(database), { recursive: true });
  mkdirSync(dataDir, { recursive: true });
  const staged = `${database}.restore`;
  const releases: (() => void)[] = [];
  try {
    const id = nodeOf(dataDir);
    if (id !== undefined) releases.push(takeDataDir(dataDir, id));
    releases.push(takeSqliteFile(database));
    // The file of a running node changes while it is copied.
    if (existsSync(`${file}.owner`) && resolve(file) !== database) releases.push(takeSqliteFile(file));
    releases.push(() => remove(staged));
    const txid = await stage(file, staged, target.openDatabase ?? openSqlite);
    const order = orderRestore(fsDataFolder(dataDir), txid);
    const kept = await swap(staged, database);
    order();
    return { database, ...(kept === undefined ? {} : { kept }) };
  } finally {
    for (const release of releases.reverse()) release();
  }
}

async function locate(target: RestoreTarget): Promise<{ readonly dataDir: string; readonly database: string }> {
  if ("dataDir" in target) return { dataDir: target.dataDir, database: resolve(target.database) };
  const { known } = await readPlan(target.settings);
  return { dataDir: known.dataPath, database: join(known.mountPath, known.databaseName) };
}

async function requireDatabase(file: string): Promise<void> {
  const header = Buffer.alloc(HEADER_BYTES);
  try {
    const handle = await open(file);
    await handle.read(header, 0, HEADER_BYTES, 0).finally(() => handle.close());
  } catch (error) {
    throw refusal(file, (error as Error).message, error);
  }
  const pageBytes = readPageSize(header);
  if (pageBytes === undefined) throw refusal(file, "it is not a SQLite database. Unpack or decrypt it first");
  if (statSync(file).size % pageBytes !== 0) throw refusal(file, "it ends within a page, so it is incomplete");
}

/** Copies a database with its logs, and reads all of it. @returns the number of its last transaction. */
async function stage(
  file: string,
  staged: string,
  openDatabase: NonNullable<RestoreTarget["openDatabase"]>,
): Promise<bigint> {
  remove(staged);
  const source = realpathSync(file);
  for (const suffix of ["", ...LOGS.filter((one) => existsSync(source + one))]) {
    await copyFile(source + suffix, staged + suffix);
    chmodSync(staged + suffix, (statSync(source).mode & 0o777) | 0o600);
  }
  try {
    const engine = await openDatabase(staged);
    try {
      await engine.file?.digest();
      const [check] = engine.all("PRAGMA quick_check(1)");
      if (check?.["quick_check"] !== "ok") throw new Error(String(check?.["quick_check"]));
      return readStoredPosition(engine)?.position.txid ?? 0n;
    } finally {
      engine.close();
    }
  } catch (error) {
    throw refusal(file, (error as Error).message, error);
  }
}

/** Prepares an order that outranks everything that the node knows, whatever its clock reads. */
function orderRestore(folder: DataFolder, fileTxid: bigint): () => void {
  const { origin, restore } = readRecord(folder);
  const seal = readSeal(folder);
  const txids = [fileTxid, typeof seal === "object" ? seal.position.txid : 0n, BigInt(restore?.txid ?? 0)];
  const txid = String(txids.reduce((a, b) => (a > b ? a : b)) + 1n);
  const atMs = Math.max(Date.now(), (origin?.foundedAtMs ?? 0) + 1, restore?.atMs ?? 0);
  return () => writeRecord(folder, { restore: { atMs, txid } });
}

/** @returns the new name of the former file. */
async function swap(staged: string, database: string): Promise<string | undefined> {
  const handle = await open(staged, "r+");
  await handle.sync().finally(() => handle.close());
  const kept = existsSync(database) ? freeKeptPath(database) : undefined;
  if (kept !== undefined)
    for (const suffix of ["", ...LOGS]) if (existsSync(database + suffix)) renameSync(database + suffix, kept + suffix);
  removeSideFiles(database);
  renameSync(staged, database);
  await syncFolder(dirname(database));
  return kept;
}

function remove(staged: string): void {
  removeSideFiles(staged);
  for (const suffix of ["", ".lock", ".owner"]) rmSync(staged + suffix, { force: true, recursive: true });
}

function refusal(file: string, reason: string, cause?: unknown): FaultlineError {
  const message = `"${file}" cannot be restored: ${reason}. Nothing was changed.`;
  return new FaultlineError("DATABASE_RESTORE", message, { file }, { cause });
}
