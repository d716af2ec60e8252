import { type FinishedRun, type RunOptions, runScenario } from "../run/run-scenario.ts";
import type { LoadedScenario, ScenarioInput } from "../scenario/model.ts";

let last: Promise<unknown> = Promise.resolve();

/**
 * Runs a scenario after all earlier runs have ended. A run patches the globals of its process, and tests of one file
 * may be concurrent.
 */
export function runAlone(scenario: LoadedScenario | ScenarioInput, options: RunOptions): Promise<FinishedRun> {
  const run = last.then(() => runScenario(scenario, options));
  last = run.catch(() => undefined);
  return run;
}
