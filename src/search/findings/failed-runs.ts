// The latest failed runs of a search in this process. Shrinking begins with them, so it need not repeat them.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { Failure } from "../../examine/failure/failure.ts";
import type { JudgedFailure } from "../../examine/failure/signatures.ts";

/** One failure of a seed, with its scenario. */
export interface FailedRun extends JudgedFailure {
  readonly written: () => LoadedScenario;
  /** The run of that scenario with records, if one was made. */
  readonly confirmation: Required<FinishedRun> | undefined;
}

/** Only the latest seed of each scenario is kept, because records take much memory and a worker shrinks its failures next. */
const latest = new WeakMap<LoadedScenario, readonly FailedRun[]>();

export function keepFailedRuns(searched: LoadedScenario, runs: readonly FailedRun[]): void {
  latest.set(searched, runs);
}

/** Returns the run of a failure, if this process still has it, and forgets it. */
export function takeFailedRun(searched: LoadedScenario, failure: Failure): FailedRun | undefined {
  const runs = latest.get(searched) ?? [];
  const run = runs.find((one) => isRunOf(one, failure));
  latest.set(
    searched,
    runs.filter((other) => other !== run),
  );
  return run;
}

function isRunOf({ failure }: FailedRun, { seed, digest, fingerprint }: Failure): boolean {
  return failure.seed === seed && failure.digest === digest && failure.fingerprint === fingerprint;
}
