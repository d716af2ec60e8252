import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import type { LoadContext } from "../../../lab/pack/program.ts";
import { decodeText } from "../../../lab/scenario/decode-text.ts";
import { ScenarioError } from "../../../lab/scenario/problems.ts";
import { isInitPath, type PostgresConfig } from "../config.ts";
import { sha256 } from "./cache.ts";

const SQL_FILE = /\.sql(\.gz)?$/i;
/** Files that Docker's image would run or unpack. */
const UNSUPPORTED = /\.(sh|sql\.(xz|zst))$/i;
/** The first bytes of the custom and the tar format of pg_dump. */
const ARCHIVE = /^(PGDMP|toc\.dat\0)/;
/** The half of a migration that undoes it. */
const DOWN = /(^|[._-])(down|undo)\.sql$/i;

export interface InitScript {
  /** Its name in messages. */
  readonly file: string;
  readonly text: string;
}

/** Reads the entries of `init`. A folder stands for the SQL files in and below it, in the order of their names. */
export function readInitScripts(init: PostgresConfig["init"] = [], onFile: LoadContext["onFile"]): InitScript[] {
  return [init].flat().flatMap((entry) => {
    if (!isInitPath(entry)) return { file: "config.init", text: entry };
    const paths = statSync(entry).isDirectory() ? listSqlFiles(entry) : [entry];
    if (existsSync(join(entry, "toc.dat"))) throw createArchiveError(entry);
    if (paths.length === 0) throw createInitError(entry, "The folder has no .sql file.");
    return paths.map((path) => {
      if (UNSUPPORTED.test(path))
        throw createInitError(
          path,
          "Only .sql and .sql.gz files can run. List those in init, and put this file's SQL into one.",
        );
      const bytes = readFileSync(path);
      const file = relative(".", path);
      onFile(resolve(path), sha256(bytes));
      const content = /\.gz$/i.test(path) ? gunzipSync(bytes) : bytes;
      if (ARCHIVE.test(content.toString("latin1", 0, 8))) throw createArchiveError(file);
      return { file, text: decodeText(content, file, "DATA") };
    });
  });
}

export function createInitError(file: string, message: string, line?: number): ScenarioError {
  return new ScenarioError({ code: "POSTGRES_INIT", file, message, ...(line === undefined ? {} : { line }) });
}

function createArchiveError(file: string): ScenarioError {
  return createInitError(
    file,
    `This is an archive of pg_dump, not SQL. Convert it: pg_restore --no-owner -f dump.sql ${file}`,
  );
}

function listSqlFiles(folder: string): string[] {
  // Numbers count as numbers, so that V2 precedes V10.
  const toKey = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, "0"));
  return readdirSync(folder)
    .filter((name) => !name.startsWith("."))
    .sort((a, b) => (toKey(a) < toKey(b) ? -1 : 1))
    .flatMap((name) => {
      const path = join(folder, name);
      if (statSync(path).isDirectory()) return listSqlFiles(path);
      return (SQL_FILE.test(name) && !DOWN.test(name)) || UNSUPPORTED.test(name) ? path : [];
    });
}
