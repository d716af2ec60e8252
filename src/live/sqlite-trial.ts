// Tries a write-ahead log on a copy of its database.
import { readdirSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { hashRows } from "./sqlite-digest.ts";
import type { Judgement, SqliteFiles } from "./sqlite-files.ts";
import { allOnce, connectAlone, type SqliteDriver } from "./sqlite-values.ts";

/** Between the database's name and a number, in the names of temporary copies. */
export const TEMPORARY = ".image-";
/** Failures of a check that come from functions and modules which only the application's connection has. */
const NOT_CHECKABLE = /^(?:no such|unknown) (?:function|collation|module|tokenizer)/;

/** A connection to a copy of a database with its log. */
export interface Trial {
  readonly driver: SqliteDriver;
  /** Closes the connection, and deletes the copy. */
  end(): void;
}

/** @returns the reason for a refusal, if the log may be another file's. */
export function tryWal(
  files: SqliteFiles,
  { wal, coversAllPages }: Extract<Judgement, { kind: "plausible" }>,
  engine: SqliteDriver,
): Trial | string {
  let trial: Trial | undefined;
  try {
    removeTemporaries(files.path);
    // A log with every page gives a sound database beside any file, so only the rows can tie the two.
    const rows = coversAllPages && files.mayHaveRows ? readRowsWithoutLog(files, engine) : new Set();
    trial = openCopy(files, engine, wal);
    const reason = findDamage(trial.driver) ?? (rows.size > 0 ? findNoRowOf(trial.driver, rows) : undefined);
    if (reason === undefined) return trial;
    trial.end();
    return files.describeDoubt(wal, reason);
  } catch (error) {
    trial?.end();
    removeTemporaries(files.path);
    const { message, syscall } = error as NodeJS.ErrnoException;
    if (syscall === undefined) return files.describeDoubt(wal, `together they cannot be read (${message})`);
    return `"${wal}" must be tried on a copy of "${files.path}", which cannot be written (${message}). Nothing was changed. Make room for one more copy in that folder.`;
  }
}

/** Removes the temporary copies of a killed process. */
export function removeTemporaries(path: string): void {
  const folder = dirname(path);
  const own = basename(path);
  const pattern = /^\.(?:image-\d+(?:-wal|-shm|\.lock)?|(?:image|kept)-\d+(?:-wal)?\.[\da-f]{8}\.part)$/;
  for (const name of readdirSync(folder))
    if (name.startsWith(own) && pattern.test(name.slice(own.length)))
      rmSync(join(folder, name), { force: true, recursive: true });
}

function openCopy(files: SqliteFiles, engine: SqliteDriver, wal?: string): Trial {
  const path = `${files.path}${TEMPORARY}0`;
  files.copyTo(path, wal);
  const driver = connectAlone(engine, path);
  const end = (): void => {
    driver.close();
    for (const suffix of ["", "-wal", "-shm", ".lock"]) rmSync(path + suffix, { force: true, recursive: true });
  };
  return { driver, end };
}

/** Empty for a file that a checkpoint has left half written. */
function readRowsWithoutLog(files: SqliteFiles, engine: SqliteDriver): Set<string> {
  const copy = openCopy(files, engine);
  try {
    return new Set(hashRows(copy.driver));
  } catch {
    return new Set();
  } finally {
    copy.end();
  }
}

function findNoRowOf(driver: SqliteDriver, rows: ReadonlySet<unknown>): string | undefined {
  for (const row of hashRows(driver)) if (rows.has(row)) return undefined;
  return "it would replace every row of the file";
}

function findDamage(driver: SqliteDriver): string | undefined {
  driver.exec("PRAGMA ignore_check_constraints = ON");
  for (const check of ["integrity_check", "quick_check"])
    try {
      const result = String(allOnce(driver, `PRAGMA ${check}(1)`)[0]?.[check]).replaceAll("\n", " ");
      return result === "ok" ? undefined : `together they are damaged (${result})`;
    } catch (error) {
      if (!NOT_CHECKABLE.test((error as Error).message)) throw error;
    }
  return undefined;
}
