import type { LoadedScenario } from "../lab/scenario/model.ts";
import { parseControlSeed } from "../history/promises/control-seeds.ts";
import type { ResolvedTiming } from "../suite/suite-jobs.ts";

/** True for a seed such as `incident.redis-is-down.3`, `row.3fa9c.3` or `control.restart`, which stands for one run of a table. */
export function isTableSeed(seed: string): boolean {
  return /^(?:incident\..+|row\.[a-f\d]{5})\.\d+$/.test(seed) || parseControlSeed(seed) !== undefined;
}

/**
 * The scenario that a seed runs. A finding has already written out the run of a table.
 *
 * @param options.mayBeKept  The caller calls {@link ResolvedTiming.confirm} after its run.
 */
export async function resolveTimingSeed(
  loaded: LoadedScenario,
  seed: string,
  { isJudged = false, mayBeKept = false } = {},
): Promise<ResolvedTiming> {
  if (!isTableSeed(seed) || loaded.input.found !== undefined) return { loaded, seed };
  await import("../catalog/all-packs.ts");
  const kept = mayBeKept ? (await import("./kept-timings.ts")).findKeptTiming(loaded, seed) : undefined;
  return kept ?? (await import("../suite/suite-jobs.ts")).writeOutTiming(loaded, seed, { isJudged });
}
