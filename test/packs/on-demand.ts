import { expect } from "vitest";
import { buildCatalog } from "../../src/catalog/catalog.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { PACKS } from "../../src/packs/list.ts";
import { listSimulatedNames, loadPacksOf } from "../../src/packs/on-demand.ts";
import { runScenario } from "../../src/examine/examine.ts";
import type { Pack } from "../../src/lab/pack/pack.ts";

async function runWith(packs: readonly Pack[], scenario: unknown): Promise<object> {
  const { loaded, problems } = checkScenario(scenario, buildCatalog(packs));
  expect(problems).toEqual([]);
  const { result } = await runScenario(loaded!, { seed: "1" });
  return { ...result, timing: undefined, warningsOfFile: loaded!.warnings };
}

/** Runs a scenario with the packs that it needs, and with all packs. */
export async function expectSameResult(scenario: unknown): Promise<void> {
  const packs = await loadPacksOf(new Set(listSimulatedNames(scenario)));
  expect(packs.length).toBeLessThan(PACKS.length);
  expect(packs).toEqual(PACKS.filter((pack) => packs.includes(pack)));
  expect(await runWith(packs, scenario)).toEqual(await runWith(PACKS, scenario));
}
