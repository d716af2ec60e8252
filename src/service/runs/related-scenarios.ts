// Scenarios that a run is compared with: its baseline, the same one without some faults, and its controls.
import { findWorkload } from "../../lab/pack/lookups.ts";
import { dropFaults, type PlayedFaults } from "../../lab/scenario/drop-faults.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import type { WrittenStep } from "../../lab/scenario/script-schema.ts";
import { UNTIL, workloadsEnd } from "../../lab/scenario/timeline.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { withFaultIds } from "../../sim/faults/registry.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import { isStartOrder, listStartOrder } from "../../lab/scenario/start-order.ts";
import { isService } from "../../lab/scenario/services.ts";

/** The seed of every baseline, so that all runs of a scenario share one. */
export const BASELINE_SEED = "survey";

/** The shortest baseline. A shrunk scenario may end before its programs have shown their habits. */
const BASELINE_MIN: Micros = 8_000_000;

/** An odd share of the period, so that quicker timers are out of step too. */
const STAGGER_SHARE = 0.9173;

/** Keys that choose faults, judge a run or describe it. */
const UNUSED_KEYS: readonly string[] = [
  "about",
  "source",
  "plan",
  "incidents",
  "margin",
  "promises",
  "explore",
  "checks",
  "skipChecks",
  "strict",
  "judgeAll",
  "expect",
  "sometimes",
  "found",
  "kernelRevision",
  "drawn",
];

/**
 * The scenario without faults, in a normal form. Plans, searches and the shrinker change times and supervisors from run to run. This
 * form drops or rounds those, so that their runs share a few baselines, and a saved finding needs no stored one.
 */
export function createBaselineInput({ input, scenario }: LoadedScenario): ScenarioInput {
  // A row at the start-up has `on-failure` where other runs have `and-report`. Both start a process again, and no rule judges a baseline.
  const nodes = input.nodes.map((group) => ({
    ...omit(group, ["stagger", "surge", "writers"]),
    ...(group.restart === "and-report" && { restart: "on-failure" as const }),
  }));
  const workload = input.workload?.map((written, i) => {
    const spec = scenario.workload[i];
    if (spec === undefined || spec.run !== undefined) return written;
    const { settling } = findWorkload(scenario, spec.kind);
    const until = scenario.explore?.baseline ?? spec.until;
    return {
      ...omit(written, ["revision", "probes", "audit", "laterSteps", settling?.key ?? ""]),
      ...(until !== undefined && { until: chooseBaselineLength(until) }),
    };
  });
  return {
    // A finding has these keys in another order, and the text of a baseline is its name in the cache.
    ...omit(input, [...UNUSED_KEYS, "$schema", "name", "nodes", "faults", "workload", "duration", "script"]),
    name: "baseline",
    nodes,
    faults: listStartOrder(input),
    ...(workload && { workload }),
    ...(input.script && { script: keepRequests(input.script) }),
    ...(input.duration !== undefined && { duration: chooseBaselineLength(findBaselineEnd(scenario)) }),
  };
}

/** Only its requests and its length matter without faults, so the tests of one stack share a baseline. */
function keepRequests(script: readonly WrittenStep[]): WrittenStep[] {
  const kept = script.filter(({ request, aborts }) => (request ?? aborts) !== undefined);
  const steps = kept.map(({ aborts, ...step }) =>
    aborts === undefined ? step : { ...step, aborts: kept.indexOf(script[aborts] as WrittenStep) },
  );
  const end = script.reduce((latest, { at }) => Math.max(latest, parseDuration(at) ?? 0), 0);
  return [...steps, { at: chooseBaselineLength(end), text: "The script ends." }];
}

/** The clients of a baseline go on for longer, and its final checks must still begin before its end. */
function findBaselineEnd(scenario: Scenario): Micros {
  const { baseline } = scenario.explore ?? {};
  if (baseline !== undefined) return Math.max(baseline, ...scenario.finally.map(({ wait }) => UNTIL + wait + 1));
  if (scenario.finally.length === 0) return scenario.duration;
  const loadEnd = parseDuration(chooseBaselineLength(workloadsEnd(scenario))) as Micros;
  const hasLongerLoad = scenario.workload.some(({ run, until }) => run === undefined && until !== undefined);
  const starts = hasLongerLoad ? scenario.finally.map(({ wait }) => loadEnd + wait + 1) : [];
  return Math.max(scenario.duration, ...starts);
}

export function loadBaseline({ scenario }: LoadedScenario, input: ScenarioInput): LoadedScenario | undefined {
  return checkScenario(input, scenario.catalog).loaded;
}

/**
 * The same scenario without some of its faults; `undefined` if it has none of them, or is invalid then.
 *
 * @param ids  `all` leaves only the faults that set the order in which nodes start.
 * @param run  Its run, from which the faults that depend on those take their times and nodes.
 */
export function withoutFaults(
  { input, scenario }: LoadedScenario,
  ids: readonly string[] | "all",
  run: PlayedFaults,
): LoadedScenario | undefined {
  const { faults: written = [] } = input;
  const named = withFaultIds(scenario.faults);
  // Each fault keeps its id, which names its random streams.
  const all = written.map((fault, i) => ({ ...fault, id: named[i]?.id ?? "" }));
  const faults = ids === "all" ? all.filter(isStartOrder) : dropFaults(all, ids, { run });
  if (faults.length === written.length) return undefined;
  return checkScenario({ ...input, faults, expect: [] }, scenario.catalog).loaded;
}

/** The same scenario without any fault, also those that a search has added. Only its `scenario` says so, so its result must not be stored. */
export function createControl(loaded: LoadedScenario): LoadedScenario {
  const { input, scenario } = loaded;
  const faults = scenario.faults.filter((_, i) => input.faults?.[i] !== undefined && isStartOrder(input.faults[i]));
  return { ...loaded, scenario: { ...scenario, faults, expect: [] } };
}

/**
 * The baseline, with the starts of each service's replicas spread over a period. Of two timers that fire together, the same one always
 * gets the lock, which looks like a leader until a restart shifts one of them.
 */
export function createStaggeredInput(loaded: LoadedScenario, period: Micros): ScenarioInput {
  const input = createBaselineInput(loaded);
  const { groups, members } = loaded.scenario.nodeList;
  const nodes = input.nodes.map((written, i) => {
    const { ids = [] } = groups[i] ?? {};
    const own = members.find(({ id }) => id === ids[0])?.cluster;
    const replicas = members.filter(({ group, cluster }) => isService(group) && cluster === own);
    if (!isService(written) || replicas.length < 2) return written;
    const stepMs = Math.ceil((period * STAGGER_SHARE) / replicas.length / 1_000);
    return { ...written, stagger: ids.map((id) => `${replicas.findIndex((replica) => replica.id === id) * stepMs}ms`) };
  });
  return { ...input, nodes };
}

/** 8 s, 16 s, 32 s and so on. */
function chooseBaselineLength(time: Micros): string {
  let rounded = BASELINE_MIN;
  while (rounded < time) rounded *= 2;
  return formatDuration(rounded);
}

function omit<Entry extends object>(entry: Entry, keys: readonly string[]): Entry {
  return Object.fromEntries(Object.entries(entry).filter(([key]) => !keys.includes(key))) as Entry;
}
