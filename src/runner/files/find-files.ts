import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { decodeText } from "../../lab/scenario/decode-text.ts";
import { fileKind, SCENARIO_FILES } from "../../lab/scenario/load-kinds.ts";
import { readYaml } from "../../lab/scenario/load-yaml.ts";
import { nearest } from "../../text/nearest.ts";
import { ScenarioError, type Problem } from "../../lab/scenario/problems.ts";
import { byCodeUnit } from "../../data/plain.ts";
import { join, relative } from "../../text/paths.ts";
import { isAcceptedFile } from "../../lab/scenario/accepted-path.ts";
import { globFiles } from "./glob-files.ts";

/** Files found by path, folder or pattern. */
interface FoundFiles {
  /** In order, each once. */
  readonly scenarios: readonly string[];
  /** Files that the caller named directly, not by a folder or pattern. */
  readonly named: ReadonlySet<string>;
  /** Files of folders that hold no scenario, though they are called as if they did. */
  readonly others: readonly string[];
}

/**
 * Looks for scenarios in files, in folders in order of names, and by patterns for who has no shell that knows them.
 *
 * @throws {ScenarioError} for a path that is not there, with the nearest one that is, and for a folder without a scenario.
 */
export function findFiles(paths: readonly string[]): FoundFiles {
  const scenarios = new Set<string>();
  const named = new Set<string>();
  const others = new Set<string>();
  const problems: Problem[] = [];
  for (const path of paths) {
    // A shell expands `scenarios/*` to these files too.
    if (isAcceptedFile(path) && paths.length > 1) continue;
    const found = statSync(path, { throwIfNoEntry: false });
    const matched = found === undefined ? globFiles(path).filter(isCalledAsScenario) : [];
    if (found?.isFile() === true) {
      named.add(relative(".", path));
      scenarios.add(relative(".", path));
      continue;
    }
    if (found === undefined && matched.length === 0) {
      problems.push(notFound(path));
      continue;
    }
    const files = found === undefined ? matched : walk(path);
    const holding = files.filter((file) => mayHoldScenario(file));
    if (holding.length === 0) problems.push(emptyFolder(path));
    for (const file of files) (holding.includes(file) ? scenarios : others).add(relative(".", file));
  }
  if (problems.length > 0) throw new ScenarioError(problems);
  // A folder with the name of a scenario holds its data, as that of a kept finding does.
  const isSkipped = (file: string): boolean => !named.has(file) && !scenarios.has(`${dirname(file)}.yaml`);
  return { scenarios: [...scenarios], named, others: [...others].filter(isSkipped) };
}

/** Config files lie beside scenarios and are never listed as passed over. */
function isCalledAsScenario(file: string): boolean {
  return fileKind(file) !== undefined && !/^faultline\.config\.\w+$/i.test(basename(file));
}

function walk(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .toSorted((a, b) => byCodeUnit(a.name, b.name))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.name.startsWith(".") || entry.name === "node_modules") return [];
      if (entry.isDirectory()) return walk(path);
      return isCalledAsScenario(entry.name) ? [path] : [];
    });
}

/** Keys that files for other programs do not have at their top. */
const KEYS = ["nodes", "duration", "workload", "faults", "expect"];
const KEY_LINE = new RegExp(`^["']?(?:${KEYS.join("|")})["']?\\s*:`, "m");
const DEFAULT_EXPORT = /\bexport\s+default\b|\bas\s+default\b|\bexports\b/;
const NAMED_EXPORT = /\bexport\s+(?:const|let|var)\s[^=;]*=\s*defineScenario\b/;

/** True if a file found in a folder may hold a scenario. Code is not run to find out. */
function mayHoldScenario(file: string, variants: readonly string[] = []): boolean {
  // The launcher of a kept finding would start the real service if it were imported.
  if (file.endsWith("-listen.mjs") && existsSync(`${dirname(file)}.yaml`)) return false;
  let text: string;
  try {
    text = decodeText(readFileSync(file), file);
  } catch {
    // The loader reports the error.
    return true;
  }
  if (fileKind(file) === "code")
    return (DEFAULT_EXPORT.test(text) || NAMED_EXPORT.test(text)) && !/\.(?:test|spec)\.\w+$/.test(file);
  if (KEY_LINE.test(text)) return true;
  const { value } = readYaml(text);
  if (typeof value !== "object" || value === null) return false;
  if (KEYS.some((key) => Object.hasOwn(value, key))) return true;
  // A tsconfig.json has `extends` too, often with the name of a package.
  if (!("extends" in value) || typeof value.extends !== "string" || fileKind(value.extends) !== "data") return false;
  const base = resolve(dirname(file), value.extends);
  if (!existsSync(base) || variants.includes(base)) return !file.endsWith(".json");
  return mayHoldScenario(base, [...variants, base]);
}

function emptyFolder(path: string): Problem {
  return {
    code: "SCENARIO_NOT_FOUND",
    path: [],
    file: path,
    line: 1,
    col: 1,
    message: "The folder contains no scenario.",
    expected: `files ending in ${SCENARIO_FILES.join(", ")}`,
  };
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Without those in its folders, since it may be the root of a large project. */
function listScenariosIn(folder: string): string[] {
  const names = isFolder(folder) ? readdirSync(folder).toSorted(byCodeUnit) : [];
  return names
    .map((name) => join(folder, name))
    .filter((file) => isCalledAsScenario(file) && !isFolder(file) && mayHoldScenario(file));
}

/** It has no line, since there is no file. */
function notFound(path: string): Problem {
  const known = [...listScenariosIn(dirname(path)), ...(isFolder("scenarios") ? walk("scenarios") : [])];
  const stem = (file: string): string => (file.split("/").at(-1) ?? file).replace(/\.\w+$/, "");
  const byName = nearest(stem(path), known.map(stem));
  const near = known.find((file) => stem(file) === byName) ?? nearest(path, known);
  return {
    code: "SCENARIO_NOT_FOUND",
    path: [],
    file: path,
    message: "File or folder not found.",
    expected: "a scenario file or a folder of them",
    got: `"${path}"`,
    ...(near === undefined ? {} : { nearest: near }),
  };
}
