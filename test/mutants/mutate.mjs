// Plants a bug of the catalogue: in this process, or in a package of its own for checks that need a command line.
import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { registerHooks } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { mutateSources, root } from "./catalogue.mjs";
import { load, resolve } from "./hooks.mjs";

export { catalogue, root } from "./catalogue.mjs";

let hasHooks = false;

/** Imports a file of dist, such as `examine/examine.js`. */
export function clean(path) {
  return import(pathToFileURL(join(root, "dist", path)).href);
}

/** Returns a function like {@link clean} whose modules have the bug. They load once in a process, and no file is copied. */
export function withBug(id) {
  if (!hasHooks) registerHooks({ resolve, load });
  hasHooks = true;
  return (path) => import(`${pathToFileURL(join(root, "dist", path)).href}?mutant=${id}`);
}

/** Builds a package that has the bug. */
export async function buildWithBug(mutant) {
  const { build } = await import("../../scripts/build.mjs");
  const sources = mutateSources(mutant);
  const directory = mkdtempSync(join(tmpdir(), `faultline-mutant-${mutant.id}-`));
  await build(join(directory, "dist"), sources);
  for (const name of ["package.json", "scenarios", "native", "vendor"])
    cpSync(join(root, name), join(directory, name), { recursive: true });
  symlinkSync(join(root, "node_modules"), join(directory, "node_modules"));
  return { directory, remove: () => rmSync(directory, { recursive: true, force: true }) };
}

/** Returns `run(scenarioPath, seed)` → RunResult. @param from  {@link clean}, or the result of {@link withBug}. */
export async function runnerOf(from) {
  const { loadScenarios } = await from("cli/scenario-files.js");
  const { runScenario } = await from("index.js");
  const loaded = new Map();
  return async (path, seed) => {
    if (!loaded.has(path)) loaded.set(path, (await loadScenarios([join(root, path)]))[0]);
    const { result } = await runScenario(loaded.get(path), { seed: String(seed), keepTrace: false, strict: false });
    return result;
  };
}

/** Seeds a difficulty may take under written faults. */
export const SEEDS_MAX = { E: 500, M: 500, H: 5_000 };

/**
 * Tries the seeds from 1 on, and stops at the first find.
 *
 * @param {(seed: string) => Promise<object | undefined>} attempt  Returns what it has found.
 * @returns that find with its `seed`, or `undefined` if the budget has none.
 */
export async function findFirst(seedsMax, attempt) {
  for (let number = 1; number <= seedsMax; number++) {
    const found = await attempt(String(number));
    if (found !== undefined) return { ...found, seed: String(number) };
  }
  return undefined;
}

/** The invariants a result violates, `expect` for a story that did not come true, `crash` for a run that broke. */
export function violatedBy(result) {
  const invariants = result.verdicts
    .filter(({ verdict }) => verdict === "violated")
    .map(({ invariant, checker }) => invariant || checker);
  if (result.expects.some(({ held }) => !held)) invariants.push("expect");
  return result.error === undefined ? invariants : [...invariants, "crash"];
}
