// From the hunks of built files back to the hunks of their sources.
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { readSourceMap } from "../../sim/node/loader/source-map.ts";
import { relative } from "../../text/paths.ts";
import { hasLine, SIDES, type FileText, type Hunk, type Side } from "./hunks.ts";

/** A longer line is minified code, in which one hunk has many unrelated changes. */
const LINE_LENGTH_MAX = 500;

type Place = { readonly path: string; readonly line: number };
type ListPlaces = (line: number) => Place[];

/**
 * @param options.roots  The folders that have the two sides, with their source maps.
 * @returns for each built hunk the hunks that it comes from; `undefined` if a built file has no source map, or is minified.
 */
export function traceToSources(
  built: readonly Hunk[],
  { sources, roots }: { readonly sources: readonly Hunk[]; readonly roots: Readonly<Record<Side, string>> },
): Map<Hunk, Hunk[]> | undefined {
  const maps = new Map<FileText, ListPlaces | undefined>();
  const traced = new Map<Hunk, Hunk[]>();
  for (const hunk of built) {
    const found = new Set<Hunk>();
    for (const side of SIDES) {
      const file = hunk.file[side];
      if (file === undefined) continue;
      if (!maps.has(file)) maps.set(file, openMap(file, roots[side]));
      const listPlaces = maps.get(file);
      const { start, lines } = hunk[side];
      const code = lines.flatMap((text, i) => (text.startsWith("//#") ? [] : { text, line: start + i }));
      if (listPlaces === undefined || code.some(({ text }) => text.length > LINE_LENGTH_MAX)) return undefined;
      const places = code.flatMap(({ line }) => listPlaces(line));
      for (const source of sources)
        if (places.some(({ path, line }) => path === source.file[side]?.path && hasLine(source[side], line)))
          found.add(source);
    }
    traced.set(hunk, [...found]);
  }
  return traced;
}

function openMap({ path, lines }: FileText, root: string): ListPlaces | undefined {
  let map: ReturnType<typeof readSourceMap>;
  try {
    map = readSourceMap({ path: join(root, path), code: lines.join("") });
  } catch {
    return undefined;
  }
  if (!map) return undefined;
  const { entries, base } = map;
  const { sourceRoot } = entries.payload;
  const resolve = (source: string): string => {
    const url = new URL(sourceRoot ? `${sourceRoot}/${source}` : source, base);
    // webpack names a source by its path from the package, which has the folder of the build.
    return relative(
      root,
      url.protocol === "file:" ? fileURLToPath(url) : join(root, dirname(path), "..", url.pathname),
    );
  };
  // A compiler may join several lines of the source, so each word is looked up.
  return (line) =>
    [...(lines[line] ?? "").matchAll(/\w+|\S/g)].flatMap(({ index }) => {
      const entry = entries.findEntry(line, index);
      const isMapped = "originalSource" in entry && entry.generatedLine === line && Boolean(entry.originalSource);
      return isMapped ? { path: resolve(entry.originalSource), line: entry.originalLine } : [];
    });
}
