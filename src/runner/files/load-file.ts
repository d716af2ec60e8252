// Loads a scenario file with the built-in packs, and with this package under its own name.
import { readFileSync } from "node:fs";
import { loadPacks } from "../../catalog/built-in-packs.ts";
import { findCatalog } from "../../catalog/catalog.ts";
import { definesScenario, isScenarioLike } from "../../lab/scenario/file-as-program.ts";
import { loadScenarioFile } from "../../lab/scenario/load.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Problem } from "../../lab/scenario/problems.ts";
import { runUsed, type PackageModules } from "../../lab/scenario/run-code.ts";
import { assumePromises } from "../../plans/assumed-promises.ts";
import { importPackage, packageModules } from "../package-files.ts";
import { filesBehind } from "./files-behind.ts";

interface LoadOptions {
  /** True if the file may be a program instead of a scenario. */
  readonly mayBeProgram: boolean;
  /** Values for the keys that the scenario leaves out. */
  readonly defaults?: object | undefined;
}

export async function loadWithPackage(path: string, options: LoadOptions): Promise<LoadedScenario[]> {
  const all = await loadScenarioFile({ path, givesScenario, loadPacks, findCatalog, ...options, ...PACKAGE });
  return all.map((loaded) => assumePromises(loaded));
}

/** The scenario under `--strict`, in which any warning leaves a run inconclusive. */
export function withStrict(loaded: LoadedScenario, isStrict: boolean | undefined): LoadedScenario {
  if (isStrict !== true) return loaded;
  const { input, scenario, source } = loaded;
  const strict = { ...loaded, input: { ...input, strict: true }, scenario: { ...scenario, strict: true } };
  return source === undefined ? strict : { ...strict, source: { ...source, strict: true } };
}

/** Modules that scenario code imports under the names of this package. */
const PACKAGE: PackageModules = { packageModule: importPackage, modules: packageModules() };

/** Runs the files that data of a scenario names in `use`. @returns the problems of files that are not there. */
export async function runUsedFiles(scenario: unknown): Promise<Problem[]> {
  return runUsed(scenario, PACKAGE);
}

/** A file that imports a scenario exports one; for all others the default export decides. */
async function givesScenario(file: string): Promise<boolean> {
  if (filesBehind([file]).some((one) => definesScenario(readFileSync(one, "utf8")))) return true;
  const { peekAtExport } = await import("../../lab/run/peek.ts");
  return isScenarioLike(await peekAtExport(file));
}
