import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { NoScenarioError } from "../lab/scenario/load.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { ScenarioError, type Problem } from "../lab/scenario/problems.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { findFiles } from "../runner/files/find-files.ts";
import { stderr } from "../output/console/output.ts";
import { loadWithPackage } from "../runner/files/load-file.ts";
import { loadPacks } from "../catalog/built-in-packs.ts";
import { verdictsOf } from "../lab/scenario/check-schema.ts";
import { selectVariant } from "../lab/scenario/matrix.ts";
import { listVariants } from "../plans/matrix-variants.ts";

/**
 * Loads every scenario of files and folders; all problems of all files are reported at once.
 *
 * @param checks  Rules to judge in place of those of the scenarios, as `--checks` writes them.
 */
export async function loadScenarios(paths: readonly string[], checks?: string): Promise<LoadedScenario[]> {
  const problems: Problem[] = [];
  const loaded: LoadedScenario[] = [];
  await eachFile(paths, {
    checks,
    onLoaded: (_, scenarios) => loaded.push(...scenarios),
    onError: (error) => problems.push(...error.problems),
  });
  if (problems.length > 0) throw new ScenarioError(problems);
  for (const { source, warnings } of loaded)
    for (const warning of warnings) stderr.write(`${source?.path ?? "scenario"}: ${warning}\n`);
  return loaded;
}

interface FileListener {
  readonly checks?: string | undefined;
  readonly onLoaded: (file: string, scenarios: readonly LoadedScenario[]) => void;
  readonly onError: (error: ScenarioError) => void;
}

/**
 * Loads files one after the other. Files in a folder that are no scenarios are listed on stderr and otherwise
 * ignored, unless a scenario names them, as it does its programs and its clients.
 */
export async function eachFile(paths: readonly string[], listener: FileListener): Promise<void> {
  for (const path of paths) refuseReport(path);
  const { scenarios, named, others } = findFiles(paths);
  const passedOver = [...others];
  let last: NoScenarioError | undefined;
  const used = new Set<string>();
  for (const file of scenarios) {
    try {
      const loaded = await loadFile(file, listener.checks, named.has(file));
      for (const { input } of loaded)
        for (const text of listTexts([input.nodes, input.workload])) used.add(resolve(text));
      listener.onLoaded(file, loaded);
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      if (error instanceof NoScenarioError && !named.has(file)) {
        passedOver.push(file);
        last = error;
      } else listener.onError(error);
    }
  }
  const unused = passedOver.filter((file) => !used.has(resolve(file)));
  // A folder of nothing else says why.
  if (last !== undefined && passedOver.length - others.length === scenarios.length) listener.onError(last);
  else if (unused.length > 0) stderr.write(passedOverLine(unused));
}

/** The JSON files of a report have keys like those of a scenario, and would each give dozens of errors. */
function refuseReport(path: string): void {
  if (!REPORT_FILES.some((names) => names.every((name) => existsSync(join(path, name))))) return;
  const message = "The folder is a report. Open its page in a browser, or name the scenario that it is about.";
  throw new ScenarioError({
    code: "SCENARIO_NOT_FOUND",
    file: path,
    message,
    expected: "a scenario file or a folder of them",
  });
}

/** The texts in lists and plain objects. A program that is defined in code is left alone. */
function listTexts(value: unknown): string[] {
  if (typeof value === "string") return [value];
  const isPlain = Array.isArray(value) || (typeof value === "object" && value !== null && value.constructor === Object);
  return isPlain ? Object.values(value).flatMap(listTexts) : [];
}

const NAMES_SHOWN = 5;
/** The page and the result in the report of a run, and in that of a suite. */
const REPORT_FILES = [
  ["timeline.html", "result.json"],
  ["index.html", "suite.json"],
];

function passedOverLine(files: readonly string[]): string {
  const more = files.length - NAMES_SHOWN;
  const names = `${files.slice(0, NAMES_SHOWN).join(", ")}${more > 0 ? ` and ${String(more)} more` : ""}`;
  return `Skipped ${files.length === 1 ? "a file" : "files"} without scenarios: ${names}\n`;
}

/** @param isNamed  True if the caller named the file itself. Such a file may be a program instead of a scenario. */
export async function loadFile(path: string, checks?: string, isNamed = true): Promise<LoadedScenario[]> {
  // These rules may be of any pack.
  if (checks !== undefined) await loadPacks();
  const loaded = await loadWithPackage(path, { mayBeProgram: isNamed });
  return checks === undefined ? loaded : loaded.map((one) => withChecks(one, checks));
}

/**
 * The scenario, judged by other rules than its own.
 *
 * @param checks  `all`, or names with commas.
 * @throws {ScenarioError} when one of them is not known.
 */
function withChecks(loaded: LoadedScenario, checks: string): LoadedScenario {
  const list = checks === "all" ? "all" : parseChecks(checks, loaded);
  const checked = checkScenario({ ...loaded.input, checks: list }, loaded.scenario.catalog);
  if (checked.loaded === undefined)
    throw new ScenarioError(checked.problems.map((problem) => ({ ...problem, path: [], file: "the setting checks" })));
  const { source, matrix } = loaded;
  return { ...checked.loaded, ...(matrix && { matrix }), ...(source && { source: { ...source, checks } }) };
}

/** Splits `--checks` at its commas. The name of a rule that the scenario writes itself stands for that entry, and may contain commas. */
function parseChecks(text: string, { input }: LoadedScenario): unknown[] {
  const entries = [input.checks ?? []]
    .flat()
    .flatMap((entry): unknown[] =>
      typeof entry === "string" ? [] : Object.entries(entry).map((rule) => Object.fromEntries([rule])),
    );
  const written = new Map(entries.map((entry) => [verdictsOf(entry)[0], entry]));
  const parts = text.split(",");
  const list: unknown[] = [];
  while (parts.length > 0) {
    const names = parts.map((_, i) => parts.slice(0, i + 1).join(","));
    const last = names.findLastIndex((name) => name.includes(" ") && written.has(name));
    list.push(last < 0 ? parts[0] : written.get(names[last]));
    parts.splice(0, Math.max(last, 0) + 1);
  }
  return list;
}

/** The variants of all matrices in place of their scenarios, or only the one that `--variant` names. @throws {ScenarioError} */
export function withVariants(scenarios: readonly LoadedScenario[], wanted?: string): readonly LoadedScenario[] {
  const all = scenarios.flatMap(listVariants);
  return wanted === undefined ? all : selectVariant(all, wanted);
}

/** Files that hold scenarios. @throws {ScenarioError} for a path that is not there. */
export function scenarioFiles(paths: readonly string[]): readonly string[] {
  return findFiles(paths).scenarios;
}
