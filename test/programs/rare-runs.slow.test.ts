// Coincidences that a search of scenarios/random needs many minutes to reach. The components and their rules must agree in each.
import { join } from "node:path";
import { expect, it } from "vitest";
import { loadScenarios } from "../../src/cli/scenario-files.ts";
import { runScenario } from "../../src/examine/examine.ts";

const runs = await loadScenarios([join(import.meta.dirname, "rare-runs")]);

it.each(runs)("holds in $scenario.name", async (loaded) => {
  const { result } = await runScenario(loaded, { seed: loaded.scenario.found!.seed, keepTrace: false });
  expect(result.verdicts.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
  expect(result.outcome).toBe("holds");
});
