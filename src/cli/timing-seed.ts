import type { LoadedScenario } from "../lab/scenario/model.ts";

/** The scenario that a seed runs. One such as `incident.redis-is-down.3` stands for a variant, unless a finding has written that out. */
export async function findVariant(loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  if (!/^incident\..+\.\d+$/.test(seed) || loaded.input.found !== undefined) return loaded;
  await import("../lab/catalog/all-packs.ts");
  return (await import("../suite/suite-jobs.ts")).writeOutTiming(loaded, seed);
}
