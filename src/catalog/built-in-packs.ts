// The built-in packs that this process has loaded. Usually that is all of them, because every entry point imports `all-packs.ts`.
// Only `faultline run` begins without that, and loads those that its scenarios need.
import { createRequire } from "node:module";
import { listSimulatedNames, loadPacksOf } from "../packs/on-demand.ts";
import type { Pack } from "../lab/pack/pack.ts";

let allPacks: readonly Pack[] | undefined;
let neededPacks: readonly Pack[] | undefined;
/** The programs and workloads of all scenarios so far. */
const neededNames = new Set<string>();
let isOnDemand = false;

/** Called by `all-packs.ts`. */
export function setAllPacks(packs: readonly Pack[]): void {
  allPacks = packs;
}

/**
 * Lets {@link loadPacks} leave out packs. The process must run its scenarios as they are written: a plan, a search or a shrinker
 * makes new scenarios, which may name anything.
 */
export function loadPacksOnDemand(): void {
  isOnDemand = true;
}

/**
 * Loads the packs that a scenario needs, or all of them.
 *
 * @param scenario  As written, and not validated yet.
 */
export async function loadPacks(scenario?: unknown): Promise<void> {
  if (allPacks !== undefined) return;
  const names = isOnDemand ? listSimulatedNames(scenario) : undefined;
  if (names === undefined) {
    allPacks = (await import("../packs/list.ts")).PACKS;
    return;
  }
  for (const name of names) neededNames.add(name);
  const packs = await loadPacksOf(neededNames);
  if (packs.length !== neededPacks?.length) neededPacks = packs;
}

/** The loaded packs, in the order of their list. The result is the same object until another pack is loaded. */
export function listBuiltInPacks(): readonly Pack[] {
  return allPacks ?? neededPacks ?? (allPacks = requireAllPacks());
}

/** A test or a script may import a module of the engine without any entry point. */
function requireAllPacks(): readonly Pack[] {
  const list = createRequire(import.meta.url)("../packs/list.js") as typeof import("../packs/list.ts");
  return list.PACKS;
}
