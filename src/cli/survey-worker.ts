// Makes the run without faults and the probes in the first worker of a search. Its next run then finds the programs' code loaded and optimized.
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { adoptSurvey, surveyScenario } from "../examine/discovery.ts";
import { createSweepPlan } from "../search/sweep/plan.ts";
import type { TimedSurvey } from "../search/sweep/worker-process.ts";
import { Worker, type WorkerOptions } from "../search/sweep/worker.ts";
import { TASK_PROCESS } from "../runner/package-files.ts";
import { describeSlowRun, startCpuMeter } from "./slow-run.ts";

export function findWorkerOptions(scenarios: readonly LoadedScenario[]): WorkerOptions {
  return { script: TASK_PROCESS, isMostlyStartUp: scenarios.every(({ scenario }) => scenario.snapshot === true) };
}

export async function surveyHere(loaded: LoadedScenario): Promise<TimedSurvey> {
  const readCpu = startCpuMeter();
  const surveyed = await surveyScenario(loaded);
  return { ...surveyed, slowness: describeSlowRun(readCpu(), surveyed.result) };
}

/** The parent would load and optimize all code once more for the probes. */
export async function surveyAndProbe(loaded: LoadedScenario): Promise<TimedSurvey> {
  const surveyed = await surveyHere(loaded);
  const { findSearchProblem } = await import("../search/strategies/search-problem.ts");
  if (findSearchProblem(loaded, surveyed) !== undefined) return surveyed;
  const { probeSurvey } = await import("../search/strategies/probed-survey.ts");
  return { ...surveyed, probed: await probeSurvey(loaded, surveyed.survey) };
}

export class SurveyWorker {
  worker: Worker | undefined;

  /** If the worker fails, this process makes the run, and so reports its error in the usual way. */
  async survey(loaded: LoadedScenario, all: readonly LoadedScenario[]): Promise<TimedSurvey> {
    const worker = (this.worker ??= new Worker(findWorkerOptions(all)));
    worker.send({ type: "plan", plan: createSweepPlan([loaded], { seeds: "1", plans: "written" }) });
    const outcome = await worker.work({ type: "survey" }, () => undefined);
    if ("surveyed" in outcome) {
      const { survey, probed } = outcome.surveyed;
      adoptSurvey(loaded, outcome.surveyed);
      if (probed !== undefined) (await import("../search/strategies/probed-survey.ts")).adoptProbes(survey, probed);
      return outcome.surveyed;
    }
    await this.close();
    return surveyHere(loaded);
  }

  async close(): Promise<void> {
    await this.worker?.end();
    this.worker = undefined;
  }
}
