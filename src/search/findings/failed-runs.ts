// The latest failed runs of a search in this process. Shrinking begins with them, so it need not repeat them.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Failure } from "./failure.ts";
import type { Rerun, Trial } from "./trial.ts";

/** A failed trial, and the run with records that confirmed it. */
export interface FailedRun {
  readonly trial: Trial;
  readonly confirmation: Required<FinishedRun> | undefined;
}

/** Only the latest of each scenario is kept, because records take much memory and a worker shrinks its failure next. */
const latest = new WeakMap<LoadedScenario, FailedRun>();

export function keepFailedRun(searched: LoadedScenario, run: FailedRun): void {
  latest.set(searched, run);
}

/** Returns the run of a failure, if this process still has it, and forgets it. */
export function takeFailedRun(searched: LoadedScenario, { seed, digest }: Failure): FailedRun | undefined {
  const run = latest.get(searched);
  if (run?.trial.result.seed !== seed || run.trial.result.digest !== digest) return undefined;
  latest.delete(searched);
  return run;
}

/** Wraps a rerun, so that its last run can be kept. */
export function watchRerun(rerun: Rerun): { readonly rerun: Rerun; last: Required<FinishedRun> | undefined } {
  const watched: ReturnType<typeof watchRerun> = {
    last: undefined,
    rerun: async (scenario) => (watched.last = await rerun(scenario)),
  };
  return watched;
}
