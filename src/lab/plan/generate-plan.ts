import type { LoadedScenario } from "../scenario/model.ts";

/** The scenario that a seed runs: of one with a `plan`, its faults drawn; any other as it is. */
export async function generatePlan(loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  return loaded.scenario.plan === undefined ? loaded : regeneratePlan(loaded, seed);
}

/** The scenario with faults that its seed draws, whether it has a `plan` or not. */
export async function regeneratePlan(loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  // fast-check is loaded only for random faults.
  const { drawPlan } = await import("./random-plan.ts");
  return drawPlan(loaded, seed);
}

/** The scenario without its plan: the faults that are written, and no others. */
export function undrawn(loaded: LoadedScenario): LoadedScenario {
  const { plan, ...input } = loaded.input;
  if (plan === undefined) return loaded;
  const { plan: _, ...scenario } = loaded.scenario;
  return { ...loaded, scenario, input };
}
