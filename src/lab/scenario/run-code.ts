import { createHash } from "node:crypto";
import { readFileSync, realpathSync } from "node:fs";
import type { GivenModules } from "./load-module.ts";
import { valueAt, type Problem } from "./problems.ts";
import { missingFile, runFile } from "./run-files.ts";
import { collectDefinitions, define, listDefinitions, type NamedCode } from "./definitions.ts";
import { isTestFile, loadTestFile } from "./test-files.ts";
import { relative } from "../../text/paths.ts";

/** Modules that code files import under the names of this package. */
export interface PackageModules {
  /** Its public API, for files that import `faultline`. */
  readonly packageModule: () => Promise<object>;
  /** Its other entry points, by the names under which files import them. */
  readonly modules?: GivenModules;
}

/** Hash of each code file this process has run, by its path. */
const ran = new Map<string, string>();

/** Runs a file of code, and again only when it has changed. @returns its exports. */
export async function runCode(
  path: string,
  options: PackageModules,
  { isUsed = false } = {},
): Promise<{ readonly default?: unknown }> {
  const file = realpathSync(path);
  const bytes = readFileSync(file);
  const sha256 = createHash("sha256").update(bytes).digest("hex");
  const isNew = ran.has(file) && ran.get(file) !== sha256;
  ran.set(file, sha256);
  // The file's `faultline` is the very module that runs scenarios: what it registers is what the run finds.
  const modules = Object.defineProperties({}, Object.getOwnPropertyDescriptors(options.modules ?? {}));
  Object.defineProperty(modules, "faultline", { value: await options.packageModule(), enumerable: true });
  const { loadModule } = await import("./load-module.ts");
  const isTest = isTestFile(file, bytes.toString());
  const load = (given: GivenModules): ReturnType<typeof loadModule> =>
    loadModule({ path, modules: given, isNew, isKept: true, needsModules: isTest });
  return collectDefinitions(file, isNew, async () => {
    const exports = await (isTest ? loadTestFile(modules, load) : load(modules));
    if (isUsed) defineExportedRules(file, exports);
    return exports;
  });
}

/** A file in `use` need not register a rule that it exports. */
function defineExportedRules(file: string, exports: object): void {
  for (const code of new Set<unknown>(Object.values(exports))) {
    const { name, create, triggers } = Object(code) as Readonly<Record<string, unknown>>;
    if (typeof name !== "string" || typeof create !== "function" || triggers === undefined) continue;
    if (!listDefinitions([file]).some((known) => known.kind === "checker" && known.name === name))
      define({ kind: "checker", name, code: code as NamedCode });
  }
}

/**
 * Runs the files that a scenario names in `use`, so that its catalog has their definitions.
 *
 * @param raw  The scenario as data, its paths relative to the working directory.
 * @returns The problems of files that are not there.
 * @throws {ScenarioError} `SCENARIO_CODE` for a file that does not run.
 */
export async function runUsed(raw: unknown, options: PackageModules): Promise<Problem[]> {
  const used = valueAt(raw, ["use"]);
  const paths = Array.isArray(used) ? (used as unknown[]) : [];
  const problems: Problem[] = [];
  for (const [i, path] of paths.entries()) {
    if (typeof path !== "string") continue;
    const file = runFile(path);
    if (file === undefined) problems.push(...missingFile(path, ["use", i]));
    else await runCode(relative(".", file), options, { isUsed: true });
  }
  return problems;
}
