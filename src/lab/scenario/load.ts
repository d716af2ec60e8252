import { readFileSync, realpathSync } from "node:fs";
import { dirname, extname } from "node:path";
import { decodeText } from "./decode-text.ts";
import { definesScenario, nameAfterFile, scenarioOfFile } from "./file-as-program.ts";
import { fileKind, SCENARIO_FILES } from "./load-kinds.ts";
import { findCycle, ScenarioError, valueAt, type Path, type Problem } from "./problems.ts";
import { checkScenario, type Checked } from "./validate.ts";
import type { LoadedScenario, Catalog } from "./model.ts";
import { runCode, runUsed, type PackageModules } from "./run-code.ts";
import { withKeys, withRunFrom } from "./run-files.ts";
import { withCodeFile } from "./carried-code.ts";
import { hasDefinitions } from "./definitions.ts";
import { hashSource } from "../../data/source-hash.ts";

/** A file of code that is about something else than scenarios: a helper, another tool's configuration. */
export class NoScenarioError extends ScenarioError {}

export interface LoadOptions extends PackageModules {
  /** The path as people write it, shown in errors and stored in results; relative to the working directory. */
  readonly path: string;
  /** Called before `findCatalog`. Loads the packs that a scenario needs, or without one all of them. */
  readonly loadPacks?: (scenario?: unknown) => Promise<void>;
  /** Called after the code files of a scenario have run, since they may define names. */
  readonly findCatalog: (scenario: unknown, source: { readonly path: string }) => Catalog;
  /**
   * Finds out, without side effects, if a code file exports scenarios although its text does not say so. Without this
   * function every such file is loaded as a scenario.
   */
  readonly givesScenario?: (file: string) => Promise<boolean>;
  /** Accept a program; the loader then creates a scenario for it. */
  readonly mayBeProgram?: boolean;
  /** Values for the keys that a scenario does not set itself. */
  readonly defaults?: object | undefined;
}

/**
 * Loads the scenarios of one file: one from YAML or JSON, one or several from a code file's default export.
 *
 * @throws {ScenarioError} with every problem found, each with file, line and column where the file has them.
 */
export async function loadScenarioFile(options: LoadOptions): Promise<LoadedScenario[]> {
  const { path } = options;
  const top = { path: [], file: path, line: 1, col: 1 };
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code === "ENOENT" ? "File not found" : "The file cannot be read";
    const problem = { code: "SCENARIO_NOT_FOUND", message: `${reason}.`, expected: "a scenario file" };
    throw new ScenarioError([{ ...problem, ...top }], { cause: error });
  }
  const text = decodeText(bytes, path);
  const source = { path, sha256: hashSource(text) };
  const kind = fileKind(path);
  if (kind === "data") return [await loadData(text, source, options)];
  await options.loadPacks?.();
  if (kind === "code") return loadCode(source, text, options);
  // Such a file cannot import this package, so it is no scenario.
  if (extname(path).toLowerCase() === ".cjs" && options.mayBeProgram === true) return loadProgram(source, options);
  const message = "The file type is not supported.";
  const facts = { expected: `one of ${SCENARIO_FILES.join(", ")}`, got: JSON.stringify(extname(path)) };
  throw new ScenarioError([{ code: "SCENARIO_FILE_TYPE", message, ...facts, ...top }]);
}

async function loadData(
  text: string,
  source: { path: string; sha256: string },
  options: LoadOptions,
): Promise<LoadedScenario> {
  const { readScenarioData } = await import("./load-data.ts");
  const { value, place } = await readScenarioData({ path: source.path, text }, async (base) => {
    await runUsed(base, options);
    await options.loadPacks?.(base);
    return options.findCatalog(base, source).names.programs;
  });
  const raw = withRunFrom(dirname(source.path), withDefaults(value, options));
  // Without a file that it uses, whatever the file defines would be unknown too.
  const missing = await runUsed(raw, options);
  if (missing.length > 0) throw new ScenarioError(missing.map(place));
  const { loaded, problems } = await checkData(raw, source, options);
  if (loaded === undefined) throw new ScenarioError(problems.map(place).toSorted(byPlace));
  return { ...loaded, source };
}

/** Problems are reported against all packs, because one that is not loaded may define a name or be the nearest to a typo. */
async function checkData(raw: unknown, source: { path: string }, options: LoadOptions): Promise<Checked> {
  await options.loadPacks?.(raw);
  const needed = options.findCatalog(raw, source);
  const checked = await checkWithServices(raw, needed, "file");
  if (checked.loaded !== undefined) return checked;
  await options.loadPacks?.();
  const whole = options.findCatalog(raw, source);
  return whole === needed ? checked : checkWithServices(raw, whole, "file");
}

/** The only scenario of a file needs no name of its own. */
function withDefaults(raw: unknown, { path, defaults }: LoadOptions): unknown {
  if (typeof raw !== "object" || raw === null || Array.isArray(raw)) return raw;
  const named = "name" in raw ? raw : { name: nameAfterFile(path), ...raw };
  return defaults === undefined ? named : withKeys(named, defaults);
}

function byPlace(a: Problem, b: Problem): number {
  return (a.line ?? 0) - (b.line ?? 0) || (a.col ?? 0) - (b.col ?? 0);
}

async function loadCode(
  source: { path: string; sha256: string },
  text: string,
  options: LoadOptions,
): Promise<LoadedScenario[]> {
  const file = realpathSync(source.path);
  if (!definesScenario(text) && (await options.givesScenario?.(file)) === false) {
    if (options.mayBeProgram !== true) throw noScenario(source.path, "of another kind", true);
    return loadProgram(source, options);
  }
  const module = await runCode(source.path, options);
  const exported = module.default ?? listNamedScenarios(module);
  const list = Array.isArray(exported) ? (exported as unknown[]) : [exported];
  const odd = list.length === 0 ? "an empty list" : list.map(oddness).find((got) => got !== undefined);
  // The text of a file shows its purpose.
  const isOther = list.length > 0 && !/\bdefineScenario\b|\bnodes\b/.test(text);
  if (odd !== undefined) throw noScenario(source.path, odd, isOther);
  const placed = list.map((raw) =>
    withRunFrom(dirname(source.path), list.length === 1 ? withDefaults(raw, options) : raw),
  );
  for (const raw of placed) await runUsed(raw, options);
  const problems: Problem[] = [];
  const loaded: LoadedScenario[] = [];
  for (const [i, raw] of placed.entries()) {
    const { loaded: one, problems: found } = await checkWithServices(raw, options.findCatalog(raw, source), "code");
    const base: Path = Array.isArray(exported) ? [i] : [];
    problems.push(...found.map((problem) => ({ ...problem, file: source.path, path: [...base, ...problem.path] })));
    if (one === undefined) continue;
    loaded.push({ ...one, source, ...(hasDefinitions(file) && { input: withCodeFile(one.input, file) }) });
  }
  if (problems.length > 0) throw new ScenarioError(problems);
  return loaded;
}

/** The scenarios of a module without a default export. A folder's run must not pass because it has skipped them. */
function listNamedScenarios(module: object): unknown[] | undefined {
  const isScenario = (value: unknown): boolean =>
    typeof value === "object" && value !== null && "name" in value && "nodes" in value && Array.isArray(value.nodes);
  const scenarios = [...new Set(Object.values(module).filter(isScenario))];
  return scenarios.length === 0 ? undefined : scenarios;
}

/** A program runs as the only node of a scenario. */
function loadProgram(source: { path: string; sha256: string }, options: LoadOptions): LoadedScenario[] {
  const input = scenarioOfFile(source.path);
  const { loaded, problems } = checkScenario(input, options.findCatalog(input, { path: "" }));
  if (loaded === undefined) throw new ScenarioError(problems);
  return [{ ...loaded, source }];
}

function noScenario(path: string, got: string, isOther: boolean): ScenarioError {
  const message = got === "" ? "The file has no default export." : `The default export is ${got}.`;
  const expected = "export default defineScenario({ … }), or an array of them";
  const problem = { code: "SCENARIO_CODE", path: [], file: path, message, expected };
  return isOther ? new NoScenarioError([problem]) : new ScenarioError([problem]);
}

/** Describes a value that cannot be a scenario at all; `""` for any other. */
function oddness(value: unknown): string | undefined {
  if (value === undefined) return "";
  if (value === null) return "null";
  if (typeof value === "function") return "a function";
  if (typeof value !== "object") return `a ${typeof value}`;
  return "nodes" in value || "duration" in value || "name" in value ? undefined : "an object of another kind";
}

/** The services of a Compose file become ordinary nodes here, so stored scenarios and results need that file no more. */
async function checkWithServices(raw: unknown, catalog: Catalog, from: "file" | "code"): Promise<Checked> {
  const check = (value: unknown): Checked => checkPlain(value, catalog, from);
  if (valueAt(raw, ["compose"]) === undefined) return check(raw);
  return (await import("./compose/compose.ts")).checkWithCompose(raw as object, check);
}

function checkPlain(value: unknown, catalog: Catalog, from: "file" | "code"): Checked {
  const problems = findCycle(value);
  if (problems.length > 0) return { loaded: undefined, problems };
  return checkScenario(withRunFrom(".", value, catalog.names.programs), catalog, from);
}
