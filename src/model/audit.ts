// Is data judged? It is whenever the steps of a workload read what they write, wherever that data lives. A written fault, a storm, a test
// and a row so get the same judge. `lab/scenario/auditor.ts` says whether the auditor can share the run with the user's own checks.
import { mayShow } from "../history/promises/gaps.ts";
import { chooseAuditedLoads } from "../lab/run/audited-load.ts";
import type { Scenario } from "../lab/scenario/model.ts";

export function readsWhatItWrites(scenario: Scenario): boolean {
  const choice = chooseAuditedLoads(scenario);
  const steps = choice.type === "audited" ? choice.loads.flatMap((load) => load.steps) : [];
  return steps.some((write) => write.isWrite && !write.isLogin && steps.some((read) => mayShow(read, write)));
}

/**
 * True if the data of a scenario with faults should be judged. That may still be impossible, as for steps that only write.
 *
 * @param peers  The members of a cluster under test. Their answers must agree, even if no step seems to read what another one writes.
 */
export function hasDataToJudge(scenario: Scenario, peers: readonly string[] = []): boolean {
  return scenario.promises !== undefined || peers.length > 1 || readsWhatItWrites(scenario);
}
