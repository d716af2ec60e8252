import { globSync, statSync } from "node:fs";
import { resolve, sep } from "node:path";
import { byCodeUnit } from "../../data/plain.ts";

const PACKAGES = "node_modules";

/**
 * Lists the files that match, in order and with `/` between folders. It follows links and skips `node_modules`. A wildcard
 * matches no hidden file.
 *
 * @param patterns  One that begins with `!` excludes what it matches.
 * @param folder    The patterns and the results are relative to it.
 */
export function globFiles(patterns: string | readonly string[], folder = "."): string[] {
  const all = [patterns].flat();
  const match = (own: string[]): string[] =>
    globSync(own, { cwd: folder, followSymlinks: true, exclude: (path) => path.split(sep).includes(PACKAGES) });
  const isNegated = (pattern: string): boolean => /^!(?!\()/.test(pattern);
  const excluded = new Set(match(all.filter(isNegated).map((pattern) => pattern.slice(1))));
  return match(all.filter((pattern) => !isNegated(pattern)))
    .filter((path) => !excluded.has(path) && !path.split(sep).includes(PACKAGES) && isFile(resolve(folder, path)))
    .map((path) => path.replaceAll(sep, "/"))
    .sort(byCodeUnit);
}

/** False for a link that leads nowhere, or in a circle. */
function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
