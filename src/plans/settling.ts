// Changes to a scenario that keep generated faults from raising false alarms.
import { microsOf } from "../sim/faults/drawing.ts";
import type { Micros } from "../trace/record.ts";
import { formatDuration, parseDuration, SECOND } from "../text/units.ts";
import { findWorkload } from "../lab/pack/lookups.ts";
import type { Draft } from "../lab/pack/incident.ts";
import type { Catalog, LoadedScenario, Scenario, ScenarioInput } from "../lab/scenario/model.ts";
import { rhythmRulesOf } from "../lab/scenario/check-schema.ts";
import { stateRulesIn } from "../lab/scenario/check-states.ts";
import type { WorkloadSpec } from "../lab/scenario/nodes.ts";
import { endsWithFinalReads, endsWithWorkloads, hasGenerator, workloadUntil } from "../lab/scenario/timeline.ts";
import { runsFile } from "../survey/fault-permissions.ts";
import type { Survey } from "../survey/survey.ts";
import { isAtCall } from "../sim/faults/trigger.ts";

/** The longest timer that a recovery is taken to wait for. */
const RECOVERY_MAX: Micros = 60_000_000;

/** Final reads wait for a minute by themselves, which is enough after an outage of this length. */
const OUTAGE_COVERED: Micros = 20_000_000;

export interface Disruption {
  /** The longest time for which a fault keeps anything from working. */
  readonly outage: Micros;
  /** True if a process ends, so that others wait for its locks and leases. */
  readonly endsProcesses: boolean;
  /** Time by which a run with a `duration` must be longer, for the faults to end. */
  readonly overrun: Micros;
  /** Time by which clients must go on, to act while a long fault lasts. */
  readonly moreLoad: Micros;
}

/** The disruption by faults as they are written. */
export function measureDisruption(faults: readonly { readonly kind: string }[], { faultKinds }: Catalog): Disruption {
  const lengths = (faults as readonly Draft[]).map(({ at, until, down, offset, for: length }) =>
    Math.max(
      microsOf(down),
      ...[length].flat().map(microsOf),
      Math.abs(microsOf(offset)),
      microsOf(until) - microsOf(isAtCall(at) ? at.since : at),
    ),
  );
  const endsProcesses = faults.some(
    ({ kind }) => faultKinds.find(kind)?.family === "processes" && kind !== "pause" && kind !== "suspend",
  );
  return { outage: Math.max(0, ...lengths), endsProcesses, overrun: 0, moreLoad: 0 };
}

/**
 * Gives a stack time to settle. Retransmissions and retries back off, so the time after an outage grows with it. Services
 * without a supervisor get one that reports each crash, so that the run goes on.
 */
export function withTimeToSettle(
  { scenario, input }: LoadedScenario,
  survey: Survey,
  disruption: Disruption,
): ScenarioInput {
  const { outage, endsProcesses, overrun, moreLoad } = disruption;
  const expiry = endsProcesses ? Math.min(RECOVERY_MAX, survey.durations.at(-1) ?? 0) : 0;
  const extra = 2 * Math.max(outage, expiry);
  const canWait = endsWithWorkloads(scenario);
  const nodes = input.nodes.map((written, i) => {
    const group = scenario.nodes[i];
    const isUnsupervised = group !== undefined && runsFile(scenario, group) && (group.restart ?? "no") === "no";
    return isUnsupervised ? { ...written, restart: "and-report" as const } : written;
  });
  const workload = input.workload?.map((written, i) => {
    const spec = scenario.workload[i];
    return spec === undefined ? written : { ...written, ...listLongerTimes(scenario, spec, disruption) };
  });
  const settled: ScenarioInput = { ...input, nodes, ...(workload && { workload }) };
  const isCoveredByFinalReads =
    endsWithFinalReads(scenario) && scenario.finally.length === 0 && outage <= OUTAGE_COVERED;
  if (canWait && extra > 0 && !isCoveredByFinalReads)
    settled.explore = { ...input.explore, settle: formatDuration((scenario.explore?.settle ?? 0) + extra) };
  const moreDuration = canWait ? extra + outage + moreLoad : overrun + findMissingTime(scenario, survey, outage);
  if (input.duration !== undefined && moreDuration > 0)
    settled.duration = formatDuration(scenario.duration + moreDuration);
  return settled;
}

/** The time that a fixed `duration` lacks after its faults, for TCP's backoff and then for the time limits of rules about states. */
function findMissingTime(scenario: Scenario, { sessions, healedBy }: Survey, outage: Micros): Micros {
  const limit = sessions === undefined ? findTimeToConverge(scenario) : findLongestLimit(scenario);
  if (limit === 0 || healedBy === undefined || outage === 0) return 0;
  const missing = healedBy + outage + limit - scenario.duration;
  return Math.max(0, Math.ceil(missing / SECOND) * SECOND);
}

/** The time after the faults that the listed rules need in every run, also in one that passes. */
export function findTimeToConverge(scenario: Scenario): Micros {
  const ofStates = stateRulesIn(scenario).map(({ rule }) => (rule.kind === "nodes-converge" ? (rule.within ?? 0) : 0));
  const rhythms = [scenario.checks].flat().flatMap(rhythmRulesOf);
  return Math.max(0, ...ofStates, ...rhythms.map(({ every }) => every));
}

/** The longest time limit of a listed rule about states or rhythms. */
export function findLongestLimit(scenario: Scenario): Micros {
  return Math.max(findTimeToConverge(scenario), ...stateRulesIn(scenario).map(({ rule }) => rule.within ?? 0));
}

/** The keys that make the clients of a workload wait for longer, and go on for longer. A script keeps its own times. */
function listLongerTimes(
  scenario: Scenario,
  spec: WorkloadSpec,
  { outage, moreLoad }: Disruption,
): Record<string, string> {
  const keys: Record<string, string> = {};
  if (spec.run !== undefined) return keys;
  const { settling } = findWorkload(scenario, spec.kind);
  if (settling !== undefined && outage > 0 && !hasGenerator(spec)) {
    const written = parseDuration(String(spec.fields[settling.key]));
    if (written !== undefined) keys[settling.key] = formatDuration(written + 2 * outage);
  }
  if (moreLoad > 0 && endsWithWorkloads(scenario))
    keys["until"] = formatDuration(workloadUntil(scenario, spec) + moreLoad);
  return keys;
}
