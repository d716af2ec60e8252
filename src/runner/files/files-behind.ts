import { existsSync, readFileSync } from "node:fs";
import { dirname, extname, join, normalize, resolve } from "node:path";
import { IMPORT_ENDINGS, isFile } from "../../lab/scenario/imported-files.ts";

const CODE = [".ts", ".mts", ".cts", ".js", ".mjs", ".cjs"];
const SCENARIOS = [".yaml", ".yml", ".json"];
/** Anything in quotes that begins as a relative path does: imports of every kind, and files that code opens. */
const RELATIVE = /["'`](\.{1,2}\/[^"'`\n$]+)["'`]/g;

/** Files that a scenario uses, in YAML or JSON. */
const USED = /(?<=[\s"'`,[])(\.{1,2}\/[^\s"'`,\]}]+)/g;

/** The file that a scenario's nodes run, or that it extends, in YAML, JSON or code. */
const RUN = /\b(?:run|envFile|extends)["']?\s*:\s*["'`]?([^\s"'`,}]+)/g;

/**
 * Files and what they are made of: every file that code names by a relative path or a scenario runs, and what that
 * names in turn.
 *
 * @returns absolute paths, without packages.
 */
export function filesBehind(files: readonly string[]): string[] {
  const found = new Set<string>();
  const open = files.map((file) => resolve(file));
  for (let file = open.pop(); file !== undefined; file = open.pop()) {
    if (found.has(file)) continue;
    found.add(file);
    if ([...CODE, ...SCENARIOS].includes(extname(file).toLowerCase()) && existsSync(file)) open.push(...namedIn(file));
  }
  return [...found];
}

function namedIn(file: string): string[] {
  const text = readFileSync(file, "utf8");
  const isCode = CODE.includes(extname(file).toLowerCase());
  return [...text.matchAll(isCode ? RELATIVE : USED), ...text.matchAll(RUN)].flatMap(([, path = ""]) => {
    const target = join(dirname(file), path);
    return IMPORT_ENDINGS.map((ending) => normalize(`${target}${ending}`)).find(isFile) ?? [];
  });
}
