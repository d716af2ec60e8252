// Without clients, the faults end and the final checks begin after a default time, however long the run is. A job that first runs later
// would get no fault, so such a scenario has a second survey whose checks wait for as long as they can.
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { findLatestFault } from "../lab/scenario/timeline.ts";
import { formatDuration } from "../text/units.ts";
import type { Survey } from "./survey.ts";

/** @returns `undefined` for a scenario whose faults could not go on for longer than in this survey. */
export function withLateChecks({ scenario, input }: LoadedScenario, survey: Survey): ScenarioInput | undefined {
  const { workload, finally: finals, isOpenEnded, plan, explore } = scenario;
  const hasDefaultEnd = workload.length === 0 && finals.length > 0 && (plan ?? explore?.window) === undefined;
  const [from, to] = survey.window;
  const latest = findLatestFault(scenario);
  if (!hasDefaultEnd || isOpenEnded || latest <= to || survey.cluster?.role === "under-test") return undefined;
  return { ...input, explore: { ...input.explore, window: [formatDuration(from), formatDuration(latest)] } };
}

export function hasFurtherSites(late: Survey, usual: Survey): boolean {
  const known = new Set(usual.sites.map(({ name }) => name));
  return late.sites.some(({ name }) => !known.has(name));
}
