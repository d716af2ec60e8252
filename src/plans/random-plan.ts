// Gives a scenario the storm of one seed. The keys of its `plan` limit that storm, and add incidents and stragglers to it.
import * as fc from "fast-check";
import type { Draft, Drafted } from "../lab/pack/incident.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../lab/scenario/model.ts";
import { defaultWindow, endsWithWorkloads, HEALING_MAX, workloadsEnd } from "../lab/scenario/timeline.ts";
import { Rng } from "../sim/kernel/rng.ts";
import { findStores, isServiceStack } from "../survey/fault-permissions.ts";
import type { Survey } from "../survey/survey.ts";
import { formatDuration } from "../text/units.ts";
import type { Micros } from "../trace/record.ts";
import { countVoters, fitsBudget, minorityBudget, type Budget } from "./budget.ts";
import { canProlong, withMoreLoad, withUsualBaseline } from "./cluster-load.ts";
import { incidentArbitrary } from "./incidents.ts";
import { pick } from "./pick.ts";
import { measureDisruption, withTimeToSettle } from "./settling.ts";
import { BUILT_IN_SCALE, MS } from "./storm/scale.ts";
import { drawStorm, openFastCheck, type Branch, type Storm, findBudget } from "./storm/storm.ts";
import { drawVariations } from "./variation.ts";
import { withSettledDisks } from "./variations.ts";
import { addValidFaults } from "./generate-plan.ts";

/** Clients go on after a storm for so many paces, and at least for this time, to show that the system has recovered. */
const AFTER_STORM = { paces: 2, min: 4_000 * MS };

export interface PlanOptions {
  /** Replaces the budget of the plan. */
  readonly budget?: Budget | undefined;
  /** With its scale. Absent for Faultline's own programs. */
  readonly survey?: Survey | undefined;
  /** The clients go on for as long as the storm needs, even if the scenario states their end. */
  readonly prolongsLoad?: boolean;
  readonly branch?: Branch | undefined;
}

/**
 * The scenario that a seed runs. One with a `plan` keeps its written faults. For any other, the storm replaces its faults and its
 * expectations. What the plan varies is drawn first, from streams of its own. The result has no `plan`.
 *
 * @throws {ScenarioError} `SCENARIO_PLAN` if the plan names a kind that cannot be drawn.
 */
export function drawPlan(template: LoadedScenario, seed: string, options: PlanOptions = {}): LoadedScenario {
  const varied = drawVariations(template, seed);
  const { scenario, input } = varied;
  const { survey, branch } = options;
  const budget = options.budget ?? findBudget(scenario, survey);
  const { from, to } = findWindow(varied, options);
  const storm = drawStorm(scenario, { seed, survey, scale: survey?.scale ?? BUILT_IN_SCALE, from, to, budget, branch });
  const isStack = survey !== undefined && isServiceStack(scenario, survey);
  const drafts = [
    ...addIncidents(scenario, storm, { seed, from, budget }).flatMap((fault) => fault.drafts),
    ...(isStack || to === undefined ? [] : drawStragglers(scenario, { seed, budget, healFrom: to })),
  ];

  let base = input;
  if (survey !== undefined) {
    const disruption = measureDisruption(drafts, scenario.catalog);
    if (to === undefined) base = withLoadForStorm(varied, survey, { storm, outage: disruption.outage });
    else if (isStack) base = withSettledDisks(withTimeToSettle(varied, survey, disruption), survey);
  }
  const { plan, ...rest } = base;
  const kept = plan === undefined ? { ...rest, faults: [], expect: [] } : rest;
  return addValidFaults({ ...varied, input: kept }, [...storm.climate, ...drafts]);
}

/** @returns no end if the scenario states none, so that the storm may choose it. */
function findWindow(
  loaded: LoadedScenario,
  { survey, prolongsLoad = false }: PlanOptions,
): { readonly from: Micros; readonly to: Micros | undefined } {
  const { scenario, input } = loaded;
  const [from, to] = scenario.plan?.window ?? defaultWindow(scenario);
  if (survey === undefined) return { from, to };
  const statesEnd = input.duration !== undefined || input.workload?.some(({ until }) => until !== undefined) === true;
  const isFree = (prolongsLoad || !statesEnd) && scenario.plan?.window === undefined && canProlong(loaded, survey);
  if (isFree) return { from: survey.window[0], to: undefined };
  if (!isServiceStack(scenario, survey)) return { from, to };
  return { from: survey.window[0], to: Math.min(survey.window[1], survey.healedBy ?? Infinity) };
}

function withLoadForStorm(
  loaded: LoadedScenario,
  survey: Survey,
  { storm, outage }: { readonly storm: Storm; readonly outage: Micros },
): ScenarioInput {
  const { scenario } = loaded;
  const end = storm.to + Math.max(AFTER_STORM.min, AFTER_STORM.paces * storm.pace);
  const loadEnd =
    scenario.workload.length > 0 && endsWithWorkloads(scenario) ? workloadsEnd(scenario) : survey.window[1];
  const input = withMoreLoad(loaded, survey, { more: Math.max(0, Math.ceil((end - loadEnd) / MS) * MS), outage });
  return withUsualBaseline(input, scenario);
}

function addIncidents(
  scenario: Scenario,
  storm: Storm,
  { seed, from, budget }: { readonly seed: string; readonly from: Micros; readonly budget: Budget | undefined },
): readonly Drafted[] {
  const { min = 0, max = 0 } = scenario.plan?.incidents ?? {};
  if (max === 0) return storm.faults;
  const arbitrary = fc.array(incidentArbitrary(scenario, [from, storm.to]), { minLength: min, maxLength: max });
  const kept = [...storm.faults];
  for (const incident of arbitrary.generate(openFastCheck(seed, "plan/incidents"), undefined).value) {
    const costs = [...kept, incident].map(({ cost }) => cost);
    if (budget === undefined || fitsBudget(costs, budget)) kept.push(incident);
  }
  return kept;
}

/**
 * Keeps a random minority away for the first half of the recovery, while the others, which have a quorum, must recover without it. Some
 * seeds keep no node away, so all recover at once. Each node away is isolated, deaf, mute, without power, or paused.
 *
 * @see TigerBeetle's simulator, "liveness mode".
 */
function drawStragglers(
  scenario: Scenario,
  { seed, budget, healFrom }: { readonly seed: string; readonly budget: Budget | undefined; readonly healFrom: Micros },
): Draft[] {
  const { duration, plan } = scenario;
  const half = Math.floor(Math.min(HEALING_MAX, duration - healFrom) / 2 / MS) * MS;
  const minority = minorityBudget(countVoters(scenario)).downMax;
  const isWanted = plan?.stragglers ?? plan?.window === undefined;
  if (!isWanted || half < 2 * MS || minority === 0 || endsWithWorkloads(scenario)) return [];
  // Faults that end when the recovery starts have ended by then.
  const start = Math.ceil(healFrom / MS) * MS;
  const times = { at: formatDuration(start + MS), until: formatDuration(start + half), optional: true };
  const random = new Rng(seed).open("plan/stragglers");
  const anyMinority = minority === 1 ? ["minority"] : ["minority", "random(1)"];
  const target = pick(random, plan?.targets?.includes("random(1)") === false ? plan.targets : anyMinority);
  // A store must not lose its memory.
  const forgetful = findStores(scenario).length > 0 ? "any-follower" : target;
  const ways: Draft[] = [
    { kind: "partition", shape: "split", groups: [[target], ["rest"]] },
    ...["isolate", "deaf", "mute"].map((shape) => ({ kind: "partition", shape, nodes: [target] })),
  ];
  if ((budget?.downMax ?? minority) >= minority)
    ways.push({ kind: "crash", nodes: [forgetful] }, { kind: "pause", nodes: [target] });
  const way = pick(random, [...ways, undefined]);
  return way === undefined ? [] : [{ ...way, ...times }];
}
