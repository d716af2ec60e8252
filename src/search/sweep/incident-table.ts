// The table of a service's incidents, in the words that the console, the page and the summary of a CI job share.
import { formatRoughly } from "../../lab/checkers/recovery/words.ts";
import type { SuiteIncident } from "../../report/suite/suite-model.ts";
import { formatCount } from "../../trace/words.ts";
import type { Failure } from "../findings/failure.ts";
import type { IncidentCost } from "../findings/incident-outcome.ts";
import { RunIndex } from "./plan.ts";
import type { SweepResult } from "./result.ts";
import type { Measurement } from "../../trace/metrics.ts";

const VERDICT_WORDS: Readonly<Record<SuiteIncident["verdict"], string>> = {
  passed: "survived",
  warned: "warning",
  inconclusive: "inconclusive",
  failed: "failed",
  "not-tried": "not tried",
};

/** @param scenario  Its index in the plan. @param commandOf  Gives the command that repeats a run. */
export function listIncidentRows(
  { plan, tallies }: SweepResult,
  scenario: number,
  commandOf: (run: Pick<Failure, "place" | "seed">) => string,
): SuiteIncident[] {
  const place = new RunIndex(plan).findPlace(scenario, 0);
  return (plan.scenarios[scenario]?.incidents ?? []).map(({ id, title, seed: planned, obstacle }) => {
    const outcome = tallies[scenario]?.incidents?.[id];
    const { verdict = "not-tried", seed = planned, requests, failed = 0, metrics = {} } = outcome ?? {};
    const { unserved, downtime } = metrics;
    const ofEarlierVersion = requests === undefined ? "" : `${formatCount(failed)} failed of ${formatCount(requests)}`;
    return {
      title,
      verdict,
      verdictText: VERDICT_WORDS[verdict],
      reason: outcome === undefined ? (obstacle ?? "the search did not get that far") : outcome.reason,
      requests: unserved === undefined ? ofEarlierVersion : formatCount(unserved.value),
      downtime: downtime === undefined ? "" : describeDowntime(downtime),
      recovery: outcome === undefined || verdict === "not-tried" ? "" : describeRecovery(outcome),
      run: seed === undefined ? undefined : { seed, command: commandOf({ place, seed }) },
    };
  });
}

function describeDowntime({ value, isOpen }: Measurement): string {
  return value === 0 ? "none" : `${isOpen === true ? "at least " : ""}${formatRoughly(value)}`;
}

function describeRecovery({ normalAfter, abnormalFor }: IncidentCost): string {
  if (abnormalFor !== undefined) return `not within ${formatRoughly(abnormalFor)}`;
  if (normalAfter === undefined) return "unknown: no regular work";
  return normalAfter === 0 ? "at once" : `after ${formatRoughly(normalAfter)}`;
}
