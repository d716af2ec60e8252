// What a caller may ask before a live run. The host itself loads only when it is needed.
import { projectCheckers } from "../lab/pack/lookups.ts";
import { listUnaskedRules } from "../lab/run/checks.ts";
import { stateCheckers } from "../lab/run/state-checkers.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import type { LiveOptions } from "../examine/run-spec.ts";

/**
 * Lists what keeps a scenario from running live on this machine, one sentence for each thing. It starts no node.
 *
 * @returns an empty list if it can run.
 */
export async function findLiveObstacles(loaded: LoadedScenario, options: LiveOptions = {}): Promise<string[]> {
  return (await import("../examine/live/obstacles.ts")).listObstacles(loaded.scenario, options);
}

/** The options that a run needs if an extension adds the faults that this scenario lists. */
export async function findLiveOptions({ scenario }: LoadedScenario): Promise<LiveOptions> {
  const { listGroupsWithDisks, needsHeldSyncs } = await import("../examine/live/obstacles.ts");
  const hasPowerLoss = listGroupsWithDisks(scenario, {}).length > 0;
  return { hasPowerLoss, ...(needsHeldSyncs(scenario) && { holdsSyncs: true }) };
}

/** True if a live run checks the rule. @param rule  The `checker` of a verdict. */
export function isCheckedLive({ scenario }: LoadedScenario, rule: string): boolean {
  const { analysis, checkers } = scenario.catalog;
  const written = [...projectCheckers(scenario), ...stateCheckers(scenario), ...analysis.createCallRules(scenario)];
  return [...written, ...checkers, ...listUnaskedRules(scenario)].find(({ name }) => name === rule)?.live !== undefined;
}
