import { existsSync, readFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";

/** The files whose code a loaded script contains, relative to the package. A built-in module stands for itself. */
export function listSources(url: string): string[] {
  if (!url.startsWith("file:")) return [url];
  const path = fileURLToPath(url);
  const inPackage = (file: string): string => relative(".", file).replaceAll("\\", "/");
  if (!inPackage(path).startsWith("dist/") || path.endsWith("-library.cjs")) return [inPackage(path)];
  // A file without a map only re-exports, or holds the bundler's helpers.
  if (!existsSync(`${path}.map`)) return [];
  const { sources } = JSON.parse(readFileSync(`${path}.map`, "utf8")) as { sources: string[] };
  return sources.map((source) => inPackage(resolve(dirname(path), source)));
}
