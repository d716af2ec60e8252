// Finds the line of the source at which a program has called this package.
import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { SourceLocator } from "../../sim/node/loader/variables/source-locator.ts";
import { relative } from "../../text/paths.ts";
import type { SourceLine } from "../../trace/origins.ts";
import { findCallerPlace } from "./stack-frames.ts";

/** By the path and the version of a file. */
const locators = new Map<string, SourceLocator>();

/** Follows the source map of a built file. @returns `undefined` if this package is the caller itself. */
export function findCallerLine(stack: string): SourceLine | undefined {
  const [, path, line, column] = /^(.*):(\d+):(\d+)$/.exec(findCallerPlace(stack) ?? "") ?? [];
  if (path === undefined) return undefined;
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile()) return { file: relative(".", path), line: Number(line) };
  const source = locators
    .getOrInsertComputed(`${path} ${stats.mtimeMs}`, () => new SourceLocator(resolve(path), readFileSync(path, "utf8")))
    .locateAt(Number(line) - 1, Number(column) - 1);
  return { file: relative(".", source.file), line: source.line };
}
