// Moves the coverage of a built file to the files from which it was built.
import { fileURLToPath } from "node:url";
import { readSourceMap, type FoundSourceMap } from "../../sim/node/loader/source-map.ts";
import type { FileCoverage, Place } from "./coverage.ts";

/** @param code  The text of the file. Without a usable source map, the file is its own source. */
export function moveToSources(file: FileCoverage, code: string): FileCoverage[] {
  const map = findMap(file.path, code);
  if (map === null) return [file];
  const sources = new Map<string, { path: string; lines: Place[]; handlers: Place[] }>();
  for (const kind of ["lines", "handlers"] as const)
    for (const { line, column, hasRun } of file[kind]) {
      const entry = map.entries.findEntry(line - 1, column);
      // A compiler's own helpers have no source.
      if (!("originalSource" in entry) || entry.generatedLine !== line - 1 || !entry.originalSource) continue;
      const path = resolveSource(entry.originalSource, map);
      if (path.includes("node_modules")) continue;
      const source = sources.getOrInsertComputed(path, () => ({ path, lines: [], handlers: [] }));
      source[kind].push({ line: entry.originalLine + 1, column: entry.originalColumn, hasRun });
    }
  return [...sources.values()];
}

function findMap(path: string, code: string): FoundSourceMap | null {
  try {
    return readSourceMap({ path, code });
  } catch {
    // A build may leave its maps behind.
    return null;
  }
}

function resolveSource(source: string, { entries, base }: FoundSourceMap): string {
  const { sourceRoot } = entries.payload;
  const url = new URL(sourceRoot ? `${sourceRoot}/${source}` : source, base);
  // webpack names its sources by a URL with the path from the project's folder.
  return url.protocol === "file:" ? fileURLToPath(url) : `.${decodeURIComponent(url.pathname)}`;
}
