// The two seams of the loop over seeds: a strategy makes a run, and a judge names its failures. Sweeps, searches and the
// shrinker differ only in these two.
import type { RunResult } from "../../results/result.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { RunOptions } from "../../examine/run-spec.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { SearchFamily } from "../../sim/faults/actions.ts";
import type { PairReport } from "../../races/pair-model.ts";
import type { IncidentOutcome } from "./incident-outcome.ts";
import { examine } from "../../examine/examine.ts";
import type { JudgedFailure } from "../../examine/failure/signatures.ts";
import type { FactLine } from "../../model/describe.ts";

/** A run that a strategy made. */
export interface Trial extends FinishedRun {
  /** Returns the run as an ordinary scenario, which gives the same digest at the same seed. */
  readonly written: () => LoadedScenario;
  /** In a search: the family of the run, and the generated faults that started. */
  readonly family?: SearchFamily;
  /** True for a failed run in the search of a cluster. */
  readonly isOfCluster?: boolean;
  /** Of the timing of an incident: its outcome, under the incident's id. */
  readonly incidents?: Readonly<Record<string, IncidentOutcome>>;
  /** Set if the run was made again with the clients as they are written, since changed ones fail in any order: that failure. */
  readonly droppedVariation?: string;
  /** Set if the strategy has judged it, since it stands for many runs. */
  readonly judgement?: Judgement;
  /** Of such a trial: the results of its pairs, by the indexes of their steps. */
  readonly pairs?: Readonly<Record<string, PairReport>>;
  /** Of a run with episodes: the recipe of each. */
  readonly tactics?: readonly string[];
  /** Of such a run: for each recipe that the scenario permits, the episodes in which a fault had an effect. */
  readonly tacticEffects?: Readonly<Record<string, number>>;
  readonly hits?: readonly { readonly site: string; readonly action: { readonly name: string } }[];
}

export type TrialOptions = Omit<RunOptions, "extensions">;

export interface Strategy {
  /** The trial depends on the seed alone. */
  run(options: TrialOptions): Promise<Trial>;
  /** The seeds of the runs for which one seed stands. Default: that seed. */
  readonly listRuns?: (seed: string) => readonly string[];
  /** Of a sweep whose storms follow from a survey: measures the facts about its system. */
  readonly listFacts?: () => Promise<readonly FactLine[]>;
  /** Names of the faults that every run has; absent if no fault is generated. */
  readonly writtenFaults?: ReadonlySet<string>;
}

/** Runs a scenario at the seed of the trial, and keeps its records. */
export type Rerun = (scenario: LoadedScenario) => Promise<Required<FinishedRun>>;

export interface Judge {
  /** True if it reads the records of runs that pass, so that a second run would cost more than keeping them. */
  readonly readsAllRecords?: boolean;
  judge(trial: Trial, rerun: Rerun): Promise<Judgement>;
}

export interface Judgement {
  /** The result that counts, which a second run may have corrected. */
  readonly result: RunResult;
  /** Empty for a run that passed, or that a generated fault left undecided. */
  readonly failures: readonly JudgedFailure[];
  /** The ids of the known failures that the run had. They are warnings in its result. */
  readonly known?: readonly string[];
}

export function createRerun(
  seed: string,
  signal?: AbortSignal,
  more: Pick<RunOptions, "purpose" | "strict" | "notesOrigins" | "isForPage" | "extensions" | "proof"> = {},
): Rerun {
  return async (scenario) =>
    (await examine({
      scenario,
      purpose: "explanation",
      ...more,
      seed,
      keepTrace: true,
      ...(signal && { signal }),
    })) as Required<FinishedRun>;
}
