// Whether the clients of a scenario can go on for as long as generated faults need.
import { countRoundSteps } from "../lab/run/load-end.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { endsWithWorkloads, hasGenerator } from "../lab/scenario/timeline.ts";
import type { Survey } from "./survey.ts";

/** True if the run ends with its load, and all its clients make a history, which is judged alike at any length. */
export function canEndLoad(scenario: Scenario): boolean {
  const { isOpenEnded, workload, finally: finals, expect, faults } = scenario;
  const hasOwnTimes = finals.length + expect.length + faults.length > 0;
  return isOpenEnded && !hasOwnTimes && workload.length > 0 && workload.every(hasGenerator);
}

/** Why the clients of a service cannot go on for as long as a search likes, as a clause; `undefined` if they can. */
export function findFixedLoad(scenario: Scenario, { hasFiniteScript }: Survey): string | undefined {
  for (const [i, spec] of scenario.workload.entries()) {
    // A search tests a history by its own recipes, unless the scenario asks for incidents.
    if (hasGenerator(spec) && scenario.incidents !== undefined) continue;
    if (spec.run === undefined && countRoundSteps(scenario, spec) === undefined) {
      const key = ["rounds", "collide"].find((name) => spec.fields[name] !== undefined);
      if (key === undefined)
        return `the workload ${spec.kind} has its own end and its own rules; use one of the kind http`;
      return `workload[${i}].${key} fixes its amount of work; replace that key by a slow rate, such as "rate: 1/s"`;
    }
    if (spec.run !== undefined && (hasFiniteScript === true || spec.until !== undefined || endsWithWorkloads(scenario)))
      return `the script workload[${i}].run has its own end; let it go on for ever, in a scenario with duration`;
  }
  return undefined;
}
