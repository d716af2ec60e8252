// Gives the auditor to a scenario that has not asked for it. A written fault, a storm and a test then get the same judge as a row.
import { mayShow } from "../history/promises/gaps.ts";
import { chooseAuditedLoads } from "../lab/run/audited-load.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../lab/scenario/model.ts";
import type { WorkloadSpec } from "../lab/scenario/nodes.ts";
import { listTestedFaults } from "../lab/scenario/start-order.ts";
import { workloadUntil } from "../lab/scenario/timeline.ts";
import { isProjectProgram } from "../survey/fault-permissions.ts";
import { formatDuration } from "../text/units.ts";
import { recheck } from "./generate-plan.ts";

/**
 * True if plain steps write and read data that the project's own programs may keep: no other server could, or their members know each
 * other. Replicas in front of a database are judged by their calls to it instead.
 */
export function keepsOwnData(scenario: Scenario): boolean {
  const choice = chooseAuditedLoads(scenario);
  if (choice.type !== "audited") return false;
  const steps = choice.loads.flatMap((load) => load.steps);
  const isReadBack = steps.some(
    (write) => write.isWrite && !write.isLogin && steps.some((read) => mayShow(read, write)),
  );
  const own = scenario.nodes.filter((group) => isProjectProgram(scenario, group));
  const knowsPeers = own.some(({ env, args, command }) => JSON.stringify([env, args, command]).includes("{peers"));
  return isReadBack && (own.length === scenario.nodes.length || knowsPeers);
}

/**
 * Call it once, for a scenario as its author wrote it. A finding is judged as it was found.
 *
 * @param options.getsFaults  True if a script or a sweep adds faults.
 */
export function assumePromises(loaded: LoadedScenario, { getsFaults = false } = {}): LoadedScenario {
  const { input, scenario } = loaded;
  const hasFaults = getsFaults || input.plan !== undefined || listTestedFaults(input).length > 0;
  // An expectation may be about the last moment of the run, which the final reads would move.
  const needsItsEnd = !scenario.isOpenEnded && scenario.expect.some(({ metric }) => metric === undefined);
  if ((input.promises ?? input.found) !== undefined || !hasFaults || needsItsEnd || !keepsOwnData(scenario))
    return loaded;
  return recheck(loaded, withAuditor(scenario, input));
}

/** The run must wait for the final reads, so it loses its `duration`. Its load keeps its length. */
export function withAuditor(scenario: Scenario, written: ScenarioInput): ScenarioInput {
  const { duration, promises = {}, workload = [], ...input } = written;
  const withEnd = workload.map((entry, i) => {
    const spec = scenario.workload[i] as WorkloadSpec;
    return spec.run === undefined ? { until: formatDuration(workloadUntil(scenario, spec)), ...entry } : entry;
  });
  return { ...input, promises, workload: duration === undefined ? workload : withEnd };
}
