import type { FinishedRun } from "../lab/run/run-once.ts";
import type { RunOptions } from "./run-options.ts";
import { runScenario } from "./run-scenario.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";

let last: Promise<unknown> = Promise.resolve();

/**
 * Runs a scenario after all earlier runs have ended. A run patches the globals of its process, and tests of one file
 * may be concurrent.
 */
export function runAlone(scenario: LoadedScenario | ScenarioInput, options: RunOptions): Promise<FinishedRun> {
  return runExclusively(() => runScenario(scenario, options));
}

/** Like {@link runAlone}, for any work that runs scenarios. */
export function runExclusively<Result>(work: () => Promise<Result>): Promise<Result> {
  const run = last.then(work);
  last = run.catch(() => undefined);
  return run;
}
