import type { RunResult } from "../../trace/result.ts";
import type { LoadedScenario, ScenarioInput } from "../scenario/model.ts";
import { ScenarioError } from "../scenario/problems.ts";
import { checkScenario } from "../scenario/validate.ts";
import { findCatalog } from "../catalog/catalog.ts";
import { hasProjectNodes } from "./fault-permissions.ts";
import { undrawn, withoutWrittenFaults } from "./generate-plan.ts";
import { StartUpCost } from "./start-up-cost.ts";
import { SURVEY_SEED, type Survey } from "./survey.ts";
import type { Steering } from "../run/assemble.ts";
import { runOnce, type FinishedRun, type RunOptions } from "../run/run-once.ts";
import type { Surveyor } from "./surveyor.ts";

/**
 * Runs a scenario once. If it has a `plan`, its faults are generated from the seed first, and the result contains them.
 *
 * @throws {ScenarioError} for an invalid scenario that was not loaded before; or a pattern that never ends on a printed
 * line. Other errors during the run are in the result.
 */
export async function runScenario(scenario: LoadedScenario | ScenarioInput, options: RunOptions): Promise<FinishedRun> {
  return runOnce(await generatePlan(loadedOf(scenario), options.seed), options);
}

/**
 * Checks a scenario as written; one that was loaded already stays as it is.
 *
 * @throws {ScenarioError} for an invalid scenario.
 */
export function loadedOf(scenario: LoadedScenario | ScenarioInput): LoadedScenario {
  if ("scenario" in scenario) return scenario;
  const { loaded, problems } = checkScenario(scenario, findCatalog(scenario));
  if (loaded === undefined) throw new ScenarioError(problems);
  return loaded;
}

/** The scenario that a seed runs: of one with a `plan`, its faults drawn; any other as it is. */
export async function generatePlan(loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  return loaded.scenario.plan === undefined ? loaded : regeneratePlan(loaded, seed);
}

/** The scenario with faults that its seed draws. Only a run shows what a project's programs do, so they are surveyed first. */
export async function regeneratePlan(loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  // fast-check is loaded only for random faults.
  const { drawPlan } = await import("./random-plan.ts");
  const survey = hasProjectNodes(loaded.scenario) ? (await surveyScenario(loaded)).survey : undefined;
  return drawPlan(loaded, seed, undefined, survey);
}

export interface Surveyed {
  readonly survey: Survey;
  readonly result: RunResult;
  /** Share of the real time before the clients started, if `snapshot: true` would save much of it. */
  readonly startUpShare?: number | undefined;
}

const surveys = new WeakMap<LoadedScenario, Promise<Surveyed>>();

/** Lists the sites of a scenario, from a run without generated faults. Each loaded scenario is surveyed once. */
export function surveyScenario(loaded: LoadedScenario): Promise<Surveyed> {
  const survey = surveys.get(loaded) ?? runSurvey(withoutWrittenFaults(loaded));
  surveys.set(loaded, survey);
  return survey;
}

async function runSurvey(template: LoadedScenario): Promise<Surveyed> {
  const { Surveyor } = await import("./surveyor.ts");
  let surveyor: Surveyor | undefined;
  const steer = (steering: Steering): void => {
    surveyor = new Surveyor(template.scenario, steering);
  };
  let startUp: StartUpCost | undefined;
  const listeners = (): StartUpCost[] => [(startUp = new StartUpCost(template.scenario))];
  const { result } = await runOnce(undrawn(template), { seed: SURVEY_SEED, steer, listeners });
  return { survey: (surveyor as Surveyor).finish(), result, startUpShare: startUp?.findAvoidableShare(result) };
}
