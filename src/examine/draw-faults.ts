// Turns a scenario with a `plan` into the ordinary scenario that one seed runs.
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { hasProjectNodes } from "../survey/fault-permissions.ts";
import { drawsNoFaults, withoutPlan } from "../plans/generate-plan.ts";
import { drawVariations } from "../plans/variation.ts";
import { surveyScenario } from "./discovery.ts";
import { measureScale } from "./reactions.ts";

/** True if each seed gives the scenario other faults. */
export function drawsFaults(loaded: LoadedScenario): boolean {
  return loaded.scenario.plan !== undefined && !drawsNoFaults(loaded);
}

/** The scenario that a seed runs: of one with a `plan`, its faults drawn; any other as it is. */
export async function generatePlan(loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  return loaded.scenario.plan === undefined ? loaded : regeneratePlan(loaded, seed);
}

/** The scenario with faults that its seed draws. Only a run shows what a project's programs do, so they are surveyed first. */
export async function regeneratePlan(loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  if (drawsNoFaults(loaded)) return withoutPlan(drawVariations(loaded, seed));
  // fast-check is loaded only for random faults.
  const { drawPlan } = await import("../plans/random-plan.ts");
  const survey = hasProjectNodes(loaded.scenario)
    ? await measureScale(loaded, (await surveyScenario(loaded)).survey)
    : undefined;
  return drawPlan(loaded, seed, { survey });
}
