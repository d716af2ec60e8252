// Finds where a place in a loaded file was written, through its source map if it has one.
import type { SourceMapping, SourceMapPayload } from "node:module";
import { fileURLToPath } from "node:url";
import { readSourceMap, type FoundSourceMap } from "../source-map.ts";

export interface SourcePlace {
  /** Path on the host. */
  readonly file: string;
  readonly line: number;
  /** The name at this place before a minifier changed it. */
  readonly name: string | undefined;
  /** True for the code of a package in a bundle. */
  readonly isForeign: boolean;
}

const PACKAGE = /(^|[\\/])node_modules[\\/]/;

export class SourceLocator {
  readonly #path: string;
  readonly #map: FoundSourceMap | undefined;
  readonly #lineStarts: readonly number[];
  readonly #text: string;
  /** By their names in the map. */
  readonly #paths = new Map<string, string>();
  readonly #lines = new Map<string, readonly string[]>();

  constructor(path: string, text: string) {
    this.#path = path;
    this.#text = text;
    this.#lineStarts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
    try {
      this.#map = readSourceMap({ path, code: text }) ?? undefined;
    } catch {
      // Without its map, a file has the names and lines of its build.
    }
    if (this.#map === undefined) this.#lines.set(path, text.split("\n"));
  }

  locate(offset: number): SourcePlace {
    const row = this.#findRow(offset);
    return this.locateAt(row, offset - (this.#lineStarts[row] ?? 0));
  }

  /** Rows and columns count from 0. */
  locateAt(row: number, column: number): SourcePlace {
    const offset = (this.#lineStarts[row] ?? 0) + column;
    const entry = this.#map?.entries.findEntry(row, column) ?? {};
    if (!("originalSource" in entry)) return { file: this.#path, line: row + 1, name: undefined, isForeign: false };
    const { originalSource, originalLine, originalColumn, generatedLine, generatedColumn } = entry as SourceMapping;
    const file = this.#resolve(originalSource);
    const isExact = generatedLine === row && generatedColumn === column;
    // Maps have no names for private fields.
    const written = (): string => this.readLine(file, originalLine + 1).slice(originalColumn);
    const name = this.#text[offset] === "#" ? /^#[\w$]+/.exec(written())?.[0] : (entry as { name?: string }).name;
    const isForeign = PACKAGE.test(file) && !PACKAGE.test(this.#path);
    return { file, line: originalLine + 1, name: isExact ? name : undefined, isForeign };
  }

  /** Empty if the map does not embed its sources. */
  readLine(file: string, line: number): string {
    return this.#lines.get(file)?.[line - 1] ?? "";
  }

  #findRow(offset: number): number {
    let low = 0;
    for (let high = this.#lineStarts.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1;
      if ((this.#lineStarts[middle] as number) <= offset) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  #resolve(source: string): string {
    const known = this.#paths.get(source);
    if (known !== undefined) return known;
    const { entries, base } = this.#map as FoundSourceMap;
    const url = new URL(source, base);
    // webpack names its sources by a URL with the path from the project's folder.
    const file = url.protocol === "file:" ? fileURLToPath(url) : source.replace(/^\w+:\/\/[^/]*\//, "");
    const { sources, sourcesContent } = entries.payload as Partial<SourceMapPayload>;
    this.#lines.set(file, sourcesContent?.[sources?.indexOf(source) ?? -1]?.split("\n") ?? []);
    this.#paths.set(source, file);
    return file;
  }
}
