import type { Budget } from "../plan/budget.ts";
import { undrawn } from "../plan/generate-plan.ts";
import { regeneratePlan } from "../plan/run-scenario.ts";
import type { Survey } from "../plan/survey.ts";
import { runOnce } from "../run/run-once.ts";
import type { LoadedScenario } from "../scenario/model.ts";
import type { PlanMode } from "./sweep/plan.ts";
import type { Strategy, Trial, TrialOptions } from "./trial.ts";

interface StrategyOptions {
  readonly plans: PlanMode;
  /** A search needs it. */
  readonly survey?: Survey | undefined;
  readonly budget?: Budget | undefined;
}

export async function createStrategy(loaded: LoadedScenario, options: StrategyOptions): Promise<Strategy> {
  const { plans, survey, budget } = options;
  const { plan, faults } = loaded.scenario;
  if (plans === "written" || (plans === "scenario" && plan === undefined))
    return { run: (run) => runWritten(undrawn(loaded), run) };
  const writtenFaults = new Set(plan === undefined ? [] : faults.map(({ id, kind }) => id ?? kind));
  if (plans !== "search")
    return { writtenFaults, run: async (run) => runWritten(await regeneratePlan(loaded, run.seed), run) };
  const { ScenarioSearch } = await import("./sites/search-run.ts");
  const { mixInFirstStarts } = await import("./without-snapshot.ts");
  const search = new ScenarioSearch(loaded, survey as Survey, budget);
  return { writtenFaults, run: mixInFirstStarts(loaded, search, budget) };
}

async function runWritten(loaded: LoadedScenario, options: TrialOptions): Promise<Trial> {
  return { ...(await runOnce(loaded, options)), written: () => loaded };
}
