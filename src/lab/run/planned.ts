import { hasProjectNodes } from "../plan/cast.ts";
import { undrawn, withoutWrittenFaults } from "../plan/generate-plan.ts";
import { SURVEY_SEED, type Survey } from "../plan/survey.ts";
import type { LoadedScenario } from "../scenario/model.ts";
import type { RunResult } from "../../trace/result.ts";
import type { Steering } from "./assemble.ts";
import type { Surveyor } from "./surveyor.ts";

type Run = (
  loaded: LoadedScenario,
  options: { readonly seed: string; readonly steer: (steering: Steering) => void },
) => Promise<{ readonly result: RunResult }>;

export interface Surveyed {
  readonly survey: Survey;
  readonly result: RunResult;
}

const surveys = new WeakMap<LoadedScenario, Promise<Surveyed>>();

/** Runs a scenario without generated faults, once for each loaded scenario. */
export function surveyWith(run: Run, loaded: LoadedScenario): Promise<Surveyed> {
  const work = async (): Promise<Surveyed> => {
    const { Surveyor } = await import("./surveyor.ts");
    const template = withoutWrittenFaults(loaded);
    let surveyor: Surveyor | undefined;
    const steer = (steering: Steering): void => {
      surveyor = new Surveyor(template.scenario, steering);
    };
    const { result } = await run(undrawn(template), { seed: SURVEY_SEED, steer });
    return { survey: (surveyor as Surveyor).finish(), result };
  };
  if (!surveys.has(loaded)) surveys.set(loaded, work());
  return surveys.get(loaded) as Promise<Surveyed>;
}

/** The scenario with faults that its seed draws. Only a run shows what a project's programs do, so they are surveyed first. */
export async function drawWith(run: Run, loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  // fast-check is loaded only for random faults.
  const { drawPlan } = await import("../plan/random-plan.ts");
  const survey = hasProjectNodes(loaded.scenario) ? (await surveyWith(run, loaded)).survey : undefined;
  return drawPlan(loaded, seed, undefined, survey);
}
