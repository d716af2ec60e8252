// Notices that a run or its load ended too soon for a verdict, and gives it more time.
import { stateRulesIn } from "../../lab/scenario/check-states.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { endsWithWorkloads, hasGenerator, workloadUntil } from "../../lab/scenario/timeline.ts";
import { findLongestLimit } from "../../plans/settling.ts";
import { findWorkload } from "../../lab/pack/lookups.ts";
import type { Survey } from "../../survey/survey.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import { formatDuration } from "../../text/units.ts";
import { roundUpReadably } from "../../plans/outlast.ts";

/** Time by which clients go on in the second try of a run that its faults left undecided: more than their usual timeouts. */
const AFTER_DOUBT: Micros = 30_000_000;

/** True if `eventually` missed a deadline after the clients had stopped. The state may only have waited for the next request. */
export function isMissedAfterLoad(scenario: Scenario, { verdicts, faults }: RunResult, survey: Survey): boolean {
  const loads = scenario.workload.filter((spec) => {
    const workload = spec.run === undefined && !hasGenerator(spec) ? findWorkload(scenario, spec.kind) : undefined;
    return workload?.canResume === true && workload.endsItself?.(spec.fields) !== true;
  });
  if (loads.length === 0 || faults.length === 0 || survey.isHealingFixed) return false;
  const loadEnd = survey.window[0] + Math.max(...loads.map((spec) => workloadUntil(scenario, spec)));
  const names = stateRulesIn(scenario).flatMap(({ rule }) => (rule.kind === "eventually" ? rule.name : []));
  return verdicts.some(({ checker, violation }) => names.includes(checker) && (violation?.time ?? 0) > loadEnd);
}

/** A fault may outlast the usual addition, TCP may then wait for as long again, and only then do the time limits of rules begin. */
export function findOvertime(scenario: Scenario, { faults }: RunResult, { window: [from] }: Survey): Micros {
  const disturbed = Math.max(0, ...faults.map(({ stoppedAt }) => stoppedAt - from));
  return Math.max(AFTER_DOUBT, roundUpReadably(2 * disturbed)) + findLongestLimit(scenario);
}

/** The same scenario with a longer load and a later end. A script keeps its own times. */
export function withOvertime({ scenario, input }: LoadedScenario, overtime: Micros): ScenarioInput {
  const workload = input.workload?.map((entry, i) => {
    const spec = scenario.workload[i];
    if (spec === undefined || spec.run !== undefined || (spec.until === undefined && !endsWithWorkloads(scenario)))
      return entry;
    return { ...entry, until: formatDuration(workloadUntil(scenario, spec) + overtime) };
  });
  const longer = { ...input, ...(workload && { workload }) };
  if (!scenario.isOpenEnded) return { ...longer, duration: formatDuration(scenario.duration + overtime) };
  if (scenario.workload.some(({ run }) => run === undefined)) return longer;
  return {
    ...longer,
    explore: { ...input.explore, settle: formatDuration((scenario.explore?.settle ?? 0) + overtime) },
  };
}
