import type { LoadedScenario } from "../lab/scenario/model.ts";
import type { ResolvedTiming } from "../suite/suite-jobs.ts";

/** The scenario that a seed runs. One such as `incident.redis-is-down.3` stands for a timing of an incident, unless a finding has written that out. */
export async function resolveTimingSeed(
  loaded: LoadedScenario,
  seed: string,
  options = { isJudged: false },
): Promise<ResolvedTiming> {
  if (!/^incident\..+\.\d+$/.test(seed) || loaded.input.found !== undefined) return { loaded };
  await import("../catalog/all-packs.ts");
  return (await import("../suite/suite-jobs.ts")).writeOutTiming(loaded, seed, options);
}
