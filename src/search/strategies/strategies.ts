import { assumePromises } from "../../plans/assumed-promises.ts";
import type { Budget } from "../../plans/budget.ts";
import { drawsNoFaults, withoutPlan } from "../../plans/generate-plan.ts";
import { regeneratePlan } from "../../examine/draw-faults.ts";
import type { Survey } from "../../survey/survey.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Strategy, Trial, TrialOptions } from "../../runner/failures/trial.ts";
import { hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import type { ListSurvey } from "../../races/pair-model.ts";
import type { Lengths } from "../../suite/incidents/choose-incidents.ts";
import { drawVariations } from "../../plans/variation.ts";
import { deferWriting } from "./seed.ts";
import { examine } from "../../examine/examine.ts";
import { surveyScenario } from "../../examine/discovery.ts";
import type { FactLine } from "../../model/describe.ts";
import { hasProjectNodes } from "../../survey/fault-permissions.ts";

/**
 * Source of a sweep's faults. `scenario`: as each scenario says, drawn if it has a `plan`. `written`: only written
 * faults. `random`: drawn for each seed; in a scenario without a `plan` they replace the written ones. `search`: aimed at
 * the sites of each scenario, as `faultline explore` does.
 */
export type PlanMode = "scenario" | "written" | "random" | "search";

interface StrategyOptions {
  readonly plans: PlanMode;
  /** A search needs it. */
  readonly survey?: Survey | undefined;
  readonly budget?: Budget | undefined;
  /** In a search of a scenario with `serializable` or `atomic`. */
  readonly list?: ListSurvey | undefined;
  readonly lengths?: Lengths | undefined;
}

export async function createStrategy(loaded: LoadedScenario, options: StrategyOptions): Promise<Strategy> {
  const { plans, survey, budget, list, lengths } = options;
  const { plan, faults } = loaded.scenario;
  const run: Strategy["run"] = async (trial) => runTrial(await applyPlans(loaded, plans, trial.seed), trial);
  if (!addsFaults(loaded, plans)) return { run };
  const writtenFaults = new Set(plan === undefined ? [] : faults.map(({ id, kind }) => id ?? kind));
  if (plans !== "search") return { writtenFaults, run, listFacts: () => listFacts(assumeOnce(loaded)) };
  const { createSearch } = await import("./search-table.ts");
  return { writtenFaults, ...createSearch({ loaded, survey: survey as Survey, budget, list, lengths }) };
}

/** Only the storms of a project's programs have a survey. */
async function listFacts(loaded: LoadedScenario): Promise<FactLine[]> {
  if (drawsNoFaults(loaded) || !hasProjectNodes(loaded.scenario)) return [];
  const { survey } = await surveyScenario(loaded);
  if (survey.cluster?.role !== "under-test") return [];
  const { describeProbed } = await import("./probed-survey.ts");
  const { measureModel } = await import("../../runner/faults/failover.ts");
  return describeProbed(loaded, await measureModel(loaded, survey));
}

function addsFaults({ scenario }: LoadedScenario, plans: PlanMode): boolean {
  // A generated fault would hit the overlap of a compared step, and none of its references.
  if (plans === "written" || hasComparedStep(scenario)) return false;
  return plans !== "scenario" || scenario.plan !== undefined;
}

const assumed = new WeakMap<LoadedScenario, LoadedScenario>();

/** All seeds share one scenario, and so one survey. */
function assumeOnce(loaded: LoadedScenario): LoadedScenario {
  return assumed.getOrInsertComputed(loaded, () => assumePromises(loaded, { getsFaults: true }));
}

/** The scenario that a sweep runs at a seed. */
export async function applyPlans(loaded: LoadedScenario, plans: PlanMode, seed: string): Promise<LoadedScenario> {
  if (addsFaults(loaded, plans)) return regeneratePlan(assumeOnce(loaded), seed);
  return withoutPlan(plans === "written" ? drawVariations(loaded, seed) : loaded);
}

async function runTrial(loaded: LoadedScenario, options: TrialOptions): Promise<Trial> {
  const run = await examine({ ...options, scenario: loaded });
  return { ...run, written: deferWriting(loaded, run.result) };
}
