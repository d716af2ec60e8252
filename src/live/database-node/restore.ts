import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { copyFile, open } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { readStoredPosition } from "../../components/replication/sqlite-state-machine.ts";
import { nodeOf, takeDataDir } from "../data-dir.ts";
import { fsDataFolder } from "../fs-data-folder.ts";
import { openNodeSqlite } from "../node-sqlite.ts";
import { freeKeptPath, SqliteFiles } from "../sqlite-files.ts";
import { removeSideFiles } from "../sqlite-image.ts";
import { takeSqliteFile } from "../sqlite-owner.ts";
import { HEADER_BYTES, readPageSize } from "../sqlite-pages.ts";
import { syncFolder } from "../../ports/defaults/sync-folder.ts";
import type { DataFolder } from "../../ports/data-folder.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { SqlEngine } from "../../ports/sql-engine.ts";
import type { FileSeal } from "../../ports/sql-file.ts";
import { readDurability, readRecord, writeRecord } from "../../programs/sql-node/node-record.ts";
import { readSeal } from "../../programs/sql-node/seal.ts";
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
  /** Messages about logs that were not used; absent if there are none. */
  readonly notes?: readonly string[];
}

/** Between the database's name and six letters, in the name of the folder in which a file is checked. */
const STAGE = ".restoring-";

/**
 * Replaces the database of a stopped node with a SQLite file. When that node starts, the file becomes the state of the
 * whole cluster, and every node keeps its former file under another name.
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
  const source = new SqliteFiles(resolve(file));
  const former = new SqliteFiles(database);
  const releases = [() => source.close(), () => former.close()];
  try {
    const id = nodeOf(dataDir);
    if (id !== undefined) releases.push(takeDataDir(dataDir, id));
    releases.push(takeSqliteFile(database));
    // The file of a running node changes while it is copied.
    const isOwn = source.path === former.path;
    if (existsSync(`${source.path}.owner`) && !isOwn) releases.push(takeSqliteFile(file));
    const folder = makeStage(former.path);
    releases.push(() => rmSync(folder, { force: true, recursive: true }));
    const staged = join(folder, basename(source.path));
    const stored = readSeal(fsDataFolder(dataDir));
    const seal = typeof stored === "object" ? stored : undefined;
    const open = target.openDatabase ?? openNodeSqlite;
    const { txid, notes } = await stage({ source, staged, seal, open }).catch((error: unknown) => {
      throw refusal(file, (error as Error).message.replaceAll(staged, source.path), error);
    });
    const order = orderRestore(fsDataFolder(dataDir), txid);
    const kept = await swap(staged, former, seal);
    order();
    notes.push(...former.notes);
    return { database, ...(kept === undefined ? {} : { kept }), ...(notes.length === 0 ? {} : { notes }) };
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

/** Also removes the folders of commands that were killed. */
function makeStage(database: string): string {
  const prefix = basename(database) + STAGE;
  for (const name of readdirSync(dirname(database)))
    if (name.startsWith(prefix) && name.length === prefix.length + 6)
      rmSync(join(dirname(database), name), { force: true, recursive: true });
  return mkdtempSync(database + STAGE);
}

/** Copies a database with the logs that belong to it, and reads all of it. @returns its last transaction. */
async function stage(options: {
  readonly source: SqliteFiles;
  readonly staged: string;
  readonly seal: FileSeal | undefined;
  readonly open: NonNullable<RestoreTarget["openDatabase"]>;
}): Promise<{ readonly txid: bigint; readonly notes: string[] }> {
  const { source, staged, seal } = options;
  const { logs } = source;
  const suffixes = logs.map((log) => log.slice(log.lastIndexOf("-")));
  if (new Set(suffixes).size < logs.length) throw new Error(`it has several logs: ${logs.join(", ")}`);
  source.copyTo(staged);
  for (const [i, log] of logs.entries()) await copyFile(log, staged + String(suffixes[i]));
  const files = new SqliteFiles(staged);
  const judgement = files.judge(seal);
  files.close();
  if (judgement.kind === "refused") throw new Error(judgement.reason);
  const unused = logs.filter((_, i) => !existsSync(staged + String(suffixes[i])));
  const notes = unused.map((log) => `"${log}" does not belong to the restored file, and was not used.`);
  const txid = await check(await options.open(staged), seal);
  // SQLite moves the log into the file when it closes that, and reports no failure.
  if (files.logs.length > 0) throw new Error("its log could not be moved into a copy of it. Make room on the disk");
  return { txid, notes };
}

/** Closes the engine. @returns the number of the last transaction. */
async function check(engine: SqlEngine, seal: FileSeal | undefined): Promise<bigint> {
  try {
    const reason = engine.file?.examine({ seal, onCheckpoint: () => undefined });
    if (reason !== undefined) throw new Error(reason);
    const [result] = engine.all("PRAGMA quick_check(1)");
    await engine.file?.digest();
    if (result?.["quick_check"] !== "ok") throw new Error(String(result?.["quick_check"]));
    return readStoredPosition(engine)?.position.txid ?? 0n;
  } finally {
    engine.close();
  }
}

/** Prepares an order that outranks everything that the node knows, whatever its clock reads. */
function orderRestore(folder: DataFolder, fileTxid: bigint): () => void {
  const { origin, restore } = readRecord(folder);
  const durability = readDurability(folder);
  const seal = readSeal(folder);
  const txids = [fileTxid, typeof seal === "object" ? seal.position.txid : 0n, BigInt(restore?.txid ?? 0)];
  const txid = String(txids.reduce((a, b) => (a > b ? a : b)) + 1n);
  const atMs = Math.max(Date.now(), (origin?.foundedAtMs ?? 0) + 1, restore?.atMs ?? 0);
  return () => writeRecord(folder, { restore: { atMs, txid }, ...(durability && { durability }) });
}

/** A command that dies here leaves every file under some name. @returns the new name of the former file. */
async function swap(staged: string, former: SqliteFiles, seal: FileSeal | undefined): Promise<string | undefined> {
  const handle = await open(staged, "r+");
  // The file has the mode of its source so far.
  await handle.chmod(0o600);
  await handle.sync().finally(() => handle.close());
  const { path } = former;
  const kept = existsSync(path) ? freeKeptPath(path) : undefined;
  // A log that is not proved to be the former file's would damage that at its next use.
  if (former.judge(seal).kind === "sound") former.gatherWal();
  else for (const log of former.logs) former.setAside(log);
  if (kept !== undefined)
    for (const suffix of ["", "-wal"]) if (existsSync(path + suffix)) renameSync(path + suffix, kept + suffix);
  removeSideFiles(path);
  renameSync(staged, path);
  await syncFolder(dirname(path));
  return kept;
}

function refusal(file: string, reason: string, cause?: unknown): FaultlineError {
  const end = reason.includes("Nothing was changed.") ? "" : ". Nothing was changed.";
  const message = `"${file}" cannot be restored: ${reason}${end}`;
  return new FaultlineError("DATABASE_RESTORE", message, { file }, { cause });
}
