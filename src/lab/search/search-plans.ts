import { hashText } from "../../trace/hash.ts";
import type { Budget } from "../plan/budget.ts";
import type { Survey } from "../plan/survey.ts";
import { loadedOf, surveyScenario } from "../plan/run-scenario.ts";
import type { FinishedRun } from "../run/run-once.ts";
import type { LoadedScenario, ScenarioInput } from "../scenario/model.ts";
import { ScenarioError } from "../scenario/problems.ts";
import { findReason, fingerprintOf } from "./failure.ts";
import { alone, runAlone } from "./run-alone.ts";
import type { Attempt } from "./shrink/shrink.ts";

export interface SearchOptions {
  /** The same seed gives the same runs. Any integer of 32 bits. */
  readonly seed: number;
  /** The number of the run to begin with, from 0, as a failure reports it. Of `3:0:1` only the first number counts. */
  readonly path?: string | undefined;
  /** Runs at most; default 100. */
  readonly runs?: number | undefined;
  /** Limit on the runs for shrinking; default 200. */
  readonly shrinkRuns?: number | undefined;
  /** Instead of the budget of the scenario's own plan. */
  readonly budget?: Budget | undefined;
  /** Aborts the search. */
  readonly signal?: AbortSignal | undefined;
  /** Judges a run that passed; what it throws is a failure too. */
  readonly judge?: (run: Required<FinishedRun> & { readonly seed: string }) => void | Promise<void>;
}

/** A failing fault schedule, after shrinking. */
export interface FoundPlan {
  /** The scenario with the generated faults; it fails without its plan. */
  readonly input: ScenarioInput;
  readonly seed: string;
  readonly run: Required<FinishedRun>;
  /** Fingerprint of the failure; all shrunk versions have the same one. */
  readonly fingerprint: string;
  /** Error thrown by `judge`. */
  readonly thrown?: unknown;
}

export interface Search {
  /** Number of plans that ran, without shrinking attempts. */
  readonly runs: number;
  /** Absent when every plan held. */
  readonly found?: FoundPlan & {
    /** With the seed of the search, it leads to this very run. */
    readonly path: string;
    /** Number of successful shrink steps. */
    readonly shrinks: number;
  };
}

const RUNS = 100;

/**
 * Searches for faults that break a scenario, as `faultline explore` does, and shrinks the first failure.
 *
 * @throws {ScenarioError} for an invalid scenario; `EXPLORE_NO_SITES` if no fault can act on it; `EXPLORE_UNDECIDED` if
 * most runs prove nothing.
 */
export async function searchPlans(scenario: LoadedScenario | ScenarioInput, options: SearchOptions): Promise<Search> {
  const { ScenarioSearch, findObstacle } = await import("./sites/search-run.ts");
  const { isFinding } = await import("./signatures.ts");
  const template = loadedOf(scenario);
  const { runs = RUNS, signal, judge, budget } = options;
  if (isAborted(signal)) return { runs: 0 };
  const surveyed = await alone(() => surveyScenario(template));
  const search = new ScenarioSearch(template, surveyed.survey, budget);
  const obstacle = findObstacle(template, surveyed);
  if (obstacle !== undefined) throw new ScenarioError(obstacle);
  const first = Number.parseInt(options.path ?? "0", 10) || 0;
  const undecided: string[] = [];
  let ran = 0;
  for (; ran < runs && !isAborted(signal); ran++) {
    const seed = nameSeed(options.seed, first + ran);
    const { result, trace, written } = await alone(() => search.run({ seed, keepTrace: judge !== undefined }));
    const thrown =
      result.exitCode === 0 && trace !== undefined ? await thrownBy({ result, trace }, options) : undefined;
    if (isFinding(result) || thrown !== undefined) {
      const found = await reduce(written(), { template, survey: surveyed.survey, seed }, options);
      return { runs: ran + 1, found: { ...found, path: String(first + ran) } };
    }
    if (result.exitCode !== 0) undecided.push(findReason(result).message);
  }
  if (2 * undecided.length <= ran) return { runs: ran };
  const message = `${undecided.length} of ${ran} runs were not decided. The first: ${undecided[0] ?? ""}`;
  throw new ScenarioError({
    code: "EXPLORE_UNDECIDED",
    message,
    expected: "clients that retry and outlast the faults",
  });
}

function isAborted(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}

/** The seed of a run: its last number counts the runs, and so selects the family. */
function nameSeed(seed: number, index: number): string {
  return `${(hashText(`search/${seed}`)[0] >>> 0) % 1_000_000}-${index + 1}`;
}

async function reduce(
  written: LoadedScenario,
  { template, survey, seed }: { template: LoadedScenario; survey: Survey; seed: string },
  options: SearchOptions,
): Promise<FoundPlan & { readonly shrinks: number }> {
  const { reduceFailure } = await import("./shrink/finding.ts");
  const { identifyLike, listFailures } = await import("./signatures.ts");
  const original = (await runAlone(written, { seed, keepTrace: true })) as Required<FinishedRun>;
  const isJudged = original.result.exitCode === 0;
  const signature = isJudged ? "" : (listFailures(original.result, original.trace).at(-1)?.fingerprint ?? "");
  const identify = async (run: Required<FinishedRun>): Promise<Attempt | undefined> => {
    if (!isJudged) return identifyLike(signature, run);
    const thrown = run.result.exitCode === 0 ? await thrownBy(run, options) : undefined;
    return thrown && { fingerprint: nameThrown(thrown.error), time: run.result.endTime };
  };
  const { shrinkRuns: runsMax, signal } = options;
  const { input, run, shrinks } = await reduceFailure(written, { template, survey, seed, identify, runsMax, signal });
  const thrown = isJudged ? await thrownBy(run, options) : undefined;
  if (thrown === undefined) return { input, seed, run, shrinks, fingerprint: fingerprintOf(run.result, run.trace) };
  const fingerprint = nameThrown(thrown.error);
  const found = input.found && { found: { ...input.found, fingerprint } };
  return { input: { ...input, ...found }, seed, run, shrinks, fingerprint, thrown: thrown.error };
}

function nameThrown(error: unknown): string {
  return `judge:${error instanceof Error ? error.name : typeof error}`;
}

async function thrownBy(
  run: Required<FinishedRun>,
  { judge }: SearchOptions,
): Promise<{ readonly error: unknown } | undefined> {
  try {
    await judge?.({ ...run, seed: run.result.seed });
    return undefined;
  } catch (error) {
    return { error };
  }
}
