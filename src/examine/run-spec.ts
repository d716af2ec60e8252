// What is asked of one run: its scenario, its seed, and what to record.
import { findCatalog } from "../catalog/catalog.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import type { ReliableRunOptions } from "../lab/run/run-reliably.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import type { RunResult } from "../results/result.ts";
import { FOLLOWED_RECORDS_MAX } from "../trace/tasks/steps.ts";
import { analyseService, type ServiceOptions } from "../service/analyse-service.ts";

export interface LiveOptions {
  /** Gives every node a disk that can lose its power, for faults that the scenario does not list. It needs root. */
  readonly hasPowerLoss?: boolean;
  /** Makes each real sync wait for the simulated disk. Default: true with a power loss, the key `disk`, or a fault that needs it. */
  readonly holdsSyncs?: boolean;
}

export interface RunOptions extends ReliableRunOptions {
  /** Runs each node as a real process, in real time. The result has `live`, and no digest. */
  readonly live?: boolean | LiveOptions;
  /** With `keepTrace`: notes the request and the line of code behind each step in `trace.origins`. The digest stays the same. */
  readonly notesOrigins?: boolean;
  /** @internal With `keepTrace`: the run will be explained, so it notes its origins where that is safe. */
  readonly isForPage?: boolean;
  /** @internal The run is known to fail, so it follows its tasks, for which a rule may then ask. */
  readonly expectsFailure?: boolean;
  /** @internal Called once the further records of a followed run may differ from those of a plain one. The run will start again. */
  readonly onExposed?: (() => void) | undefined;
  /** @internal An `overlap` or `interrupt` is carried out, but not judged. */
  readonly skipsComparison?: boolean;
  /** @internal {@link ServiceOptions.createOtherRuns} */
  readonly createOtherRuns?: ServiceOptions["createOtherRuns"];
  /** @internal What the caller already knows or seeks, which saves further runs. */
  readonly proof?: Pick<ServiceOptions, "confirmedRules" | "confirmedCounts" | "soughtRule"> | undefined;
}

export interface RunSpec extends RunOptions {
  /** If it has a `plan`, its faults are drawn from the seed. */
  readonly scenario: LoadedScenario | ScenarioInput;
}

export interface ExplainOptions {
  /** Also repeat a run that passes, for the requests of its page, and a failed run of programs on ports, for its lines of code. */
  readonly isForPage?: boolean | undefined;
  /** The run has been explained, and has since got the verdict of a script whose wait has expired. */
  readonly hasLateVerdict?: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** A run that `examine` has returned before. Its caller may have printed its verdict, or added one of its own. */
export interface KnownRun<Run extends FinishedRun> extends ExplainOptions {
  readonly run: Run;
}

/** True for a whole run of a project's files that is small enough to be made with its origins. */
export function canNoteOrigins({ error, exitCode, counts, files, live }: RunResult): boolean {
  return (
    live === undefined &&
    error === undefined &&
    exitCode < 70 &&
    counts.records <= FOLLOWED_RECORDS_MAX &&
    files !== undefined
  );
}

/** For a repetition with its records and their origins, whose verdicts the caller already has. */
export const WITH_ORIGINS = { keepTrace: true, notesOrigins: true, skipsComparison: true } as const;

/** Makes one simulation and no further ones, so that a breakpoint is reached once. Its rules judge by that run alone. */
export const ONE_SIMULATION = { createOtherRuns: undefined, skipsComparison: true, isForPage: false } as const;

/** Turns `notesOrigins` and the options of the analysis into their extensions. */
export async function resolveRunOptions(options: RunOptions): Promise<ReliableRunOptions> {
  const { live: _, isForPage: __, notesOrigins, ...rest } = options;
  const { createOtherRuns, proof, ...current } = rest;
  const extensions = [...(current.extensions ?? [])];
  if (notesOrigins === true) extensions.push((await import("../service/tasks/origin-log.ts")).noteOrigins);
  return {
    ...current,
    extensions,
    analysis: analyseService({ ...proof, createOtherRuns }),
  };
}

/**
 * Checks a scenario as written; one that was loaded already stays as it is.
 *
 * @throws {ScenarioError} for an invalid scenario.
 */
export function toLoadedScenario(scenario: LoadedScenario | ScenarioInput): LoadedScenario {
  if ("scenario" in scenario) return scenario;
  const { loaded, problems } = checkScenario(scenario, findCatalog(scenario));
  if (loaded === undefined) throw new ScenarioError(problems);
  return loaded;
}
