// All failures of one seed. A failed run is repeated with records, which give its signature and show that it is deterministic.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import type { RunResult } from "../../results/result.ts";
import type { Failure } from "../../examine/failure/failure.ts";
import type { FailedRun } from "../findings/failed-runs.ts";
import { findHarshness } from "../../plans/harshness.ts";
import { findLaterCrashes } from "../findings/later-crashes.ts";
import type { Judge, Rerun, Trial } from "../../runner/failures/trial.ts";
import { listDisruptions } from "../strategies/disruptions.ts";

/** Records are kept in the first run if at least this share of the runs so far has failed. They cost far less than a repetition. */
const KEEPING_SHARE = 1 / 5;

/** What one process has seen of a scenario's sweep or search. It saves repetitions, and the long waits for a rule that has failed before. */
export class SeenFailures {
  /** The signatures that a repetition has confirmed. */
  readonly #confirmed = new Set<string>();
  readonly #rules = new Set<string>();
  #runs = 0;
  #failedRuns = 0;

  get areFrequent(): boolean {
    return this.#failedRuns > 0 && this.#failedRuns >= this.#runs * KEEPING_SHARE;
  }

  get rules(): string[] {
    return [...this.#rules];
  }

  has(signature: string): boolean {
    return this.#confirmed.has(signature);
  }

  addRun(failures: readonly Pick<Failure, "fingerprint" | "what">[]): void {
    this.#runs++;
    if (failures.length > 0) this.#failedRuns++;
    for (const { fingerprint, what } of failures) {
      this.#confirmed.add(fingerprint);
      for (const rule of what) this.#rules.add(rule);
    }
  }
}

export interface JudgedSeed {
  /** The result that counts. */
  readonly result: RunResult;
  readonly failed: readonly FailedRun[];
  readonly knownIds: readonly string[];
}

interface Judging {
  readonly judge: Judge;
  readonly rerun: Rerun;
  /** Present if the trial has kept its records only because failures are frequent. */
  readonly known?: SeenFailures | undefined;
}

export async function judgeSeed(trial: Trial, { judge, rerun, known }: Judging): Promise<JudgedSeed> {
  let confirmation: Required<FinishedRun> | undefined;
  const confirm: Rerun = async (loaded) => (confirmation = await rerun(loaded));
  let judgement = trial.judgement ?? (await judge.judge(trial, confirm));
  const isNew = known !== undefined && judgement.failures.some(({ failure }) => !known.has(failure.fingerprint));
  if (isNew && trial.judgement === undefined) {
    const { trace: _, ...unrecorded } = trial;
    judgement = await judge.judge(unrecorded, confirm);
  }
  const { result, failures } = judgement;
  const trace = confirmation?.trace ?? trial.trace;
  // Only a search starts a crashed process again.
  const maySeeMore = trial.family !== undefined && trial.judgement === undefined && result.outcome === "violated";
  const later =
    maySeeMore && trace ? await findLaterCrashes({ result, trace }, { written: trial.written, rerun, judge }) : [];
  const isOther = ({ failure }: (typeof later)[number]): boolean =>
    failures.every((other) => other.failure.fingerprint !== failure.fingerprint);
  const failed = [...failures, ...later.filter(isOther)].map((judged): FailedRun => {
    const written = judged.written ?? trial.written;
    const origin = trial.isOfCluster === true && describeFaults(written(), result, judged.failure);
    return {
      ...judged,
      failure: { ...judged.failure, ...(trial.family && { family: trial.family }), ...origin },
      written,
      confirmation: judged.written === undefined ? confirmation : undefined,
    };
  });
  return { result, failed, knownIds: judgement.known ?? [] };
}

/** A run goes on after a violation, and its later faults say nothing about that. */
function describeFaults(
  { input, scenario }: LoadedScenario,
  result: RunResult,
  { time }: Pick<Failure, "time">,
): Pick<Failure, "harshness" | "disruptions"> {
  const idle = result.faults.filter(({ touched, startedAt }) => touched === 0 || startedAt > time);
  const earlier = { ...input, faults: input.faults?.filter((fault) => idle.every(({ id }) => id !== fault.id)) ?? [] };
  return { harshness: findHarshness(earlier), disruptions: listDisruptions(earlier, scenario.catalog.faultKinds) };
}
