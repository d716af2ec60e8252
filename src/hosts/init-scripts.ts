// The setting `init` of a database: files, folders and text, as in the folder docker-entrypoint-initdb.d of Docker's images.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import type { LoadContext } from "../lab/pack/program.ts";
import { decodeText } from "../lab/scenario/decode-text.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { nameErrorCode } from "./setup-error.ts";
import { hashSource } from "../data/source-hash.ts";

/** The half of a migration that undoes it. */
const DOWN = /(^|[._-])(down|undo)\.\w+$/i;

/** The scripts that one program can run. */
export interface InitFormat {
  readonly program: string;
  /** The endings of their files, without the dot. Each may also be followed by `.gz`. */
  readonly extensions: readonly string[];
  /** Matches the names of files that Docker's image would run or unpack, and that are refused. */
  readonly unsupported: RegExp;
  /** Such as `SQL`. */
  readonly language: string;
  /** False for an entry that is a script itself. */
  isPath(entry: string): boolean;
  /** Returns the reason why a folder, or a file with this content, cannot run as a script. */
  findObstacle?(path: string, content: Buffer | undefined): string | undefined;
  /** Returns the text of a file. Default: its content as Unicode. */
  decode?(content: Buffer, file: string): string;
}

export interface InitScript {
  /** Its name in messages. */
  readonly file: string;
  readonly text: string;
}

/** Reads the entries of `init`. A folder stands for the scripts in and below it, in the order of their names. */
export function readInitScripts(
  init: string | readonly string[] | undefined,
  format: InitFormat,
  onFile: LoadContext["onFile"],
): InitScript[] {
  const { extensions, unsupported, language } = format;
  const check = (file: string, obstacle: string | undefined): void => {
    if (obstacle !== undefined) throw createInitError(format, file, obstacle);
  };
  const readScript = (path: string): InitScript => {
    const known = extensions
      .flatMap((ending) => [`.${ending}`, `.${ending}.gz`])
      .join(extensions.length > 1 ? ", " : " and ");
    if (unsupported.test(path))
      check(path, `Only ${known} files can run. List those in init, and put this file's ${language} into one.`);
    const bytes = readFileSync(path);
    const file = relative(".", path);
    onFile(resolve(path), hashSource(bytes));
    const content = /\.gz$/i.test(path) ? gunzipSync(bytes) : bytes;
    check(file, format.findObstacle?.(file, content));
    return { file, text: format.decode?.(content, file) ?? decodeText(content, file, "DATA") };
  };
  return [init ?? []].flat().flatMap((entry) => {
    if (!format.isPath(entry)) return { file: "config.init", text: entry };
    if (!statSync(entry).isDirectory()) return readScript(entry);
    check(entry, format.findObstacle?.(entry, undefined));
    const paths = listScripts(entry, format);
    if (paths.length === 0) check(entry, `The folder has no .${extensions.join(" or .")} file.`);
    return paths.map(readScript);
  });
}

/** An error for a script or a setting that the server rejects. Commands end with exit code 2. */
export function createInitError(
  { program, line }: { readonly program: string; readonly line?: number | undefined },
  file: string,
  message: string,
): ScenarioError {
  return new ScenarioError({
    code: nameErrorCode(program, "INIT"),
    file,
    message,
    ...(line === undefined ? {} : { line }),
  });
}

function listScripts(folder: string, format: InitFormat): string[] {
  const isScript = new RegExp(String.raw`\.(${format.extensions.join("|")})(\.gz)?$`, "i");
  // Numbers count as numbers, so that V2 precedes V10.
  const toKey = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, "0"));
  return readdirSync(folder)
    .filter((name) => !name.startsWith("."))
    .sort((a, b) => (toKey(a) < toKey(b) ? -1 : 1))
    .flatMap((name) => {
      const path = join(folder, name);
      if (statSync(path).isDirectory()) return listScripts(path, format);
      return (isScript.test(name) && !DOWN.test(name)) || format.unsupported.test(name) ? path : [];
    });
}
