// The life of one seed of a search, whichever strategy has it. `sweep/run-batch.ts` then judges and counts the trial.
import { quoteFailure } from "../../suite/incidents/incident-base.ts";
import type { Trial, TrialOptions } from "../../runner/failures/trial.ts";
import type { SearchedScenario } from "../../plans/variations.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { recheck } from "../../plans/generate-plan.ts";
import type { RunResult } from "../../results/result.ts";
import { blameClients } from "../../examine/without.ts";

/** One way to make the runs of a search. A run depends on its seed and on the survey alone. */
export interface SearchStrategy<Run extends Trial = Trial> {
  /** The scenario whose clients it varies; absent if it leaves them alone. */
  readonly searched?: SearchedScenario;
  run(options: TrialOptions, turn: Turn): Promise<Attempt<Run>>;
}

export interface Turn {
  /** False for a run with the clients and the end of the scenario as it is written. */
  readonly mayChangeLoad: boolean;
}

/** The first run of a seed. */
export type Attempt<Run extends Trial = Trial> = Run & {
  /** Present if the run may have ended too soon for a verdict. Gives the system more time, and returns the run that counts. */
  readonly prolong?: () => Promise<Run>;
};

export async function trySeed<Run extends Trial>(strategy: SearchStrategy<Run>, options: TrialOptions): Promise<Run> {
  // Safety: the strategy draws a load and faults, and the rules watch the run.
  const attempt = await strategy.run(options, { mayChangeLoad: true });

  // Liveness: the faults may have taken all the time that the clients had, or the system may be stuck. More time shows which.
  const isOver = options.signal?.aborted === true;
  const trial = attempt.prolong === undefined || isOver ? attempt : await attempt.prolong();

  // Blame: a failure counts only if the changed load passes without the faults. Otherwise the seed runs with the load as it is written.
  const { searched } = strategy;
  if (searched === undefined || trial.result.exitCode === 0) return trial;
  const failed = { written: trial.written(), result: trial.result };
  if ((await blameClients(failed, searched, { signal: options.signal })) === undefined) return trial;
  return {
    ...(await strategy.run(options, { mayChangeLoad: false })),
    droppedVariation: quoteFailure(trial.result),
  };
}

/** With the end that its load has got. A closure in the run would keep all its programs in memory. */
export function deferWriting(loaded: LoadedScenario, { scenario }: RunResult): () => LoadedScenario {
  const { workload } = scenario as LoadedScenario["input"];
  return () =>
    loaded.scenario.explore?.tail === undefined || workload === undefined
      ? loaded
      : recheck(loaded, { ...loaded.input, workload });
}
