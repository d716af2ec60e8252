import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { isFile } from "./stat-path.ts";

/** Extensions that Node.js runs, but does not add to a name by itself. */
const MORE_TYPES = [".ts", ".mts", ".cts", ".mjs", ".cjs"];

/** Finds the file that `node FILE` would run for a path from the working directory, if there is one. */
export function findEntryFile(run: string): string | undefined {
  const path = resolve(run);
  try {
    return createRequire(path).resolve(path);
  } catch {
    return MORE_TYPES.map((type) => path + type).find(isFile);
  }
}

/** The nearest folder with a `package.json`, from this one up. */
export function findPackageFolder(folder: string): string {
  for (let here = folder; ; here = dirname(here)) {
    if (existsSync(join(here, "package.json"))) return here;
    if (dirname(here) === here) return folder;
  }
}
