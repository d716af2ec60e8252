// Gives the auditor to a scenario that has not asked for it. A written fault, a storm and a test then get the same judge as a row.
import { chooseAuditedLoads } from "../lab/run/audited-load.ts";
import { needsOwnRun } from "../lab/scenario/auditor.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../lab/scenario/model.ts";
import type { WorkloadSpec } from "../lab/scenario/nodes.ts";
import { listTestedFaults } from "../lab/scenario/start-order.ts";
import { workloadUntil } from "../lab/scenario/timeline.ts";
import { hasDataToJudge } from "../model/audit.ts";
import { formatDuration } from "../text/units.ts";
import { recheck } from "./generate-plan.ts";

/**
 * Call it once, for a scenario as its author wrote it. A finding is judged as it was found.
 *
 * @param options.getsFaults  True if a script or a sweep adds faults.
 */
export function assumePromises(loaded: LoadedScenario, { getsFaults = false } = {}): LoadedScenario {
  const { input, scenario } = loaded;
  const hasFaults = getsFaults || input.plan !== undefined || listTestedFaults(input).length > 0;
  if ((input.promises ?? input.found) !== undefined || !hasFaults || !hasDataToJudge(scenario)) return loaded;
  return recheck(loaded, withAuditor(scenario, input));
}

/** Adds the key `promises`. A run that has the auditor itself must wait for the final reads. */
export function withAuditor(scenario: Scenario, written: ScenarioInput): ScenarioInput {
  const input = { ...written, promises: written.promises ?? {} };
  return needsOwnRun(scenario) ? input : withoutDuration(scenario, input);
}

/** The run that judges only the promises of a scenario. Its other checks have had a run without the auditor. */
export function createAuditInput({ scenario, input }: LoadedScenario): ScenarioInput {
  const { finally: _, expect: __, sometimes: ___, workload = [], ...rest } = withoutDuration(scenario, input);
  const choice = chooseAuditedLoads(scenario);
  const isAuditor = (index: number): boolean => choice.type === "audited" && index === choice.index;
  return {
    ...rest,
    // Where the auditor's requests have moved a call, a fault that waits for it may never begin.
    ...(rest.faults && { faults: rest.faults.map((fault) => ({ ...fault, optional: true })) }),
    workload: workload.map((entry, i) => (isAuditor(i) ? { ...entry, audit: { ...entry.audit, alone: true } } : entry)),
  };
}

/** Its load keeps its length. */
function withoutDuration(scenario: Scenario, written: ScenarioInput): ScenarioInput {
  const { duration, workload = [], ...input } = written;
  if (duration === undefined) return written;
  const withEnd = workload.map((entry, i) => {
    const spec = scenario.workload[i] as WorkloadSpec;
    return spec.run === undefined ? { until: formatDuration(workloadUntil(scenario, spec)), ...entry } : entry;
  });
  return { ...input, workload: withEnd };
}
