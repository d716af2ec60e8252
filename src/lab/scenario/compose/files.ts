// The files around a Compose file, read so that a missing one is no error.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, isAbsolute, join, relative, resolve } from "node:path";
import { decodeText } from "../decode-text.ts";
import { ScenarioError } from "../problems.ts";

/** Names under which projects commit a model of their `.env`. */
const EXAMPLE_ENV = /^\.?env[._-](example|sample|template|dist|defaults?)([._-].*)?$|^\.?(example|sample)\.env$/i;

export function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

export function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

/** The text of a file, with line feeds; `undefined` if there is no such file. */
export function readText(path: string): string | undefined {
  return isFile(path) ? decodeText(readBytes(path), path, "CONFIG").replaceAll("\r\n", "\n") : undefined;
}

/** A file that is only searched for words, so its encoding is no reason to stop. Empty if there is none. */
export function readCode(path: string): string {
  return isFile(path) ? readBytes(path).toString() : "";
}

function readBytes(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    const message = `The file cannot be read (${(error as NodeJS.ErrnoException).code}).`;
    throw new ScenarioError(
      { code: "CONFIG", file: path, message, expected: "a file that this user may read" },
      { cause: error },
    );
  }
}

/** True for a path with a drive of Windows, on another system. */
export function isForeignPath(path: string): boolean {
  return /^[a-z]:[\\/]/i.test(path) && !isAbsolute(path);
}

/** Makes a path of a Compose file absolute. A backslash separates names as on Windows, unless a file has one in its name. */
export function resolveWritten(folder: string, path: string): string {
  if (isForeignPath(path)) return path;
  const place = (text: string): string => resolve(folder, text.replace(/^~(?=\/|$)/, homedir));
  return existsSync(place(path)) ? place(path) : place(path.replaceAll("\\", "/"));
}

/**
 * The `.env` of a folder, or else the example from which a developer would copy it.
 *
 * @param database  Chooses among several examples by their text.
 */
export function findDotEnv(folder: string, database = /postgres/i): string | undefined {
  if (isFile(join(folder, ".env"))) return join(folder, ".env");
  const examples = (isFolder(folder) ? readdirSync(folder) : [])
    .filter((name) => EXAMPLE_ENV.test(name))
    .sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
    .map((name) => join(folder, name))
    .filter(isFile);
  // Some projects have one for each database.
  return examples.find((path) => database.test(readText(path) ?? "")) ?? examples[0];
}

/** True for a file such as `.env.example`. */
export function isExampleEnv(path: string): boolean {
  return EXAMPLE_ENV.test(basename(path));
}

/** A path for messages and scenarios, with forward slashes. */
export function formatPath(from: string, path: string): string {
  return relative(from, path).replaceAll("\\", "/") || ".";
}
