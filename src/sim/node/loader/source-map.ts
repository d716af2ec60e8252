// Finds the source map of a built file.
import { existsSync, readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";
import { pathToFileURL } from "node:url";

const MAP_COMMENT = /^\/\/[#@] sourceMappingURL=(\S+)\s*$/gm;
/** A standalone build of Next.js copies its code from `.next` to `.next/standalone/…/.next`, and leaves the maps behind. */
const STANDALONE_COPY = /\/([^/]+)\/standalone\/(?:[^/]+\/)*?\1\//;

export interface FoundSourceMap {
  readonly entries: SourceMap;
  /** The address at which the names of its sources start. */
  readonly base: URL;
}

/** @returns `null` for a file that names no source map. @throws if that map is missing or invalid. */
export function readSourceMap({ path, code }: { readonly path: string; readonly code: string }): FoundSourceMap | null {
  const address = [...code.matchAll(MAP_COMMENT)].at(-1)?.[1];
  if (address === undefined) return null;
  const isInline = address.startsWith("data:");
  const beside = new URL(isInline ? "" : address, pathToFileURL(path));
  const base = isInline || existsSync(beside) ? beside : new URL(beside.href.replace(STANDALONE_COPY, "/$1/"));
  const text = isInline
    ? Buffer.from(address.slice(address.indexOf(",") + 1), "base64").toString()
    : readFileSync(base, "utf8");
  return { entries: new SourceMap(JSON.parse(text) as SourceMapPayload), base };
}
