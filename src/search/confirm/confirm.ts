// Tries a finding of the simulator on real processes.
//
// An example. A finding cuts the power of n3 right after the 7th answer to c5, at 2.05 s:
//
// 1. A replay notes its *cues*: the first operation succeeded at 1.6 s, and n3 led when the fault started.
// 2. `schedule.ts` turns that into "0.45 s after the first successful operation, at the leader's next answer to any client". It also
//    lists wider *variants*, such as three rounds of the fault.
// 3. Each variant is *rehearsed* on a few new seeds in the simulator, for as long as it looks like the best one.
// 4. The variant that failed most often gets a live *try*. A try that passes lowers its rank, so that wider variants get their turn.
//
// A live failure is evidence. A live pass is none, so there is no answer "refuted".
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { findLiveObstacles, findLiveOptions } from "../../runner/live.ts";
import type { LiveOptions, RunOptions } from "../../examine/run-spec.ts";
import type { Plain } from "../../data/plain.ts";
import type { RunResult } from "../../results/result.ts";
import { plural, shortSeconds } from "../../text/words.ts";
import { findReason } from "../../examine/failure/failure.ts";
import { estimateChance } from "../findings/recurrence.ts";
import { noteCues } from "./cues.ts";
import { findGoal, type Goal } from "./goal.ts";
import { prepareScenario, SchedulePlayer } from "./schedule-player.ts";
import { describeSchedule, listSchedules, type Schedule } from "./schedule.ts";
import { examine } from "../../examine/examine.ts";

/** Simulated runs of a variant before its first live try. */
const REHEARSALS = 4;
/** The most of the time limit that rehearsals get. */
const REHEARSAL_SHARE = 1 / 3;
/** In a variant's rank, a live try that passes counts as so many rehearsals that pass. */
const WEIGHT_OF_TRY = 2;
/** A variant that fails less often than this waits until the others have been rehearsed. */
const RANK_OF_UNKNOWN = 0.6;

/** The start of the message of a try that the time limit has ended. */
export const TIME_RAN_OUT = "The time ran out";

export type Answer = "confirmed" | "another rule failed" | "not seen" | "cannot run live";

export interface Variant {
  /** How it is wider than the finding. Each completes "with …". */
  readonly widenings: readonly string[];
  /** Rehearsals, and those in which the finding's rule failed. */
  runs: number;
  failures: number;
  /** Live tries. */
  tries: number;
}

export interface Try {
  readonly run: FinishedRun;
  readonly variant: Variant;
  readonly outcome: "confirmed" | "another rule failed" | "passed" | "inconclusive";
  /** The violation, or the reason why the try is inconclusive; `""` if it passed. */
  readonly message: string;
  /** Every change to the finding, a sentence each. */
  readonly changes: readonly string[];
}

export interface Confirmation {
  readonly answer: Answer;
  /** Why it cannot run live, a sentence each. */
  readonly obstacles: readonly string[];
  /** Absent if an obstacle was known beforehand. */
  readonly replay?: { readonly run: FinishedRun; readonly goal: Goal };
  readonly variants: readonly Variant[];
  /** Without their runs, which would fill the memory. */
  readonly tries: readonly Omit<Try, "run">[];
  /** The try behind the answer: the first that failed in that way, or else the last. */
  readonly kept?: Try;
}

export interface ConfirmOptions {
  /** The seed at which the finding fails in the simulator. */
  readonly seed: string;
  /** Real time for all rehearsals and tries. A try that it interrupts is judged as far as it got. */
  readonly limitMs: number;
  readonly triesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (progress: Progress) => void;
}

export type Progress =
  | { readonly step: "replay" }
  | { readonly step: "rehearsal" | "try"; readonly variant: Variant }
  | { readonly step: "tried"; readonly tried: Try };

interface Candidate extends Variant {
  readonly loaded: LoadedScenario;
  /** Absent for a finding that runs as it is written. */
  readonly schedule?: Schedule;
}

/** @throws {ScenarioError} for a scenario that passes in the simulator, and is no saved finding. */
export async function confirmFinding(finding: LoadedScenario, options: ConfirmOptions): Promise<Confirmation> {
  const { seed, signal, onProgress } = options;
  const nothing = { obstacles: [], variants: [], tries: [] };
  const obstacles = await findLiveObstacles(finding);
  if (obstacles.length > 0) return { ...nothing, answer: "cannot run live", obstacles };
  onProgress?.({ step: "replay" });
  const { cues, extension } = noteCues();
  const run = await examine({
    scenario: finding,
    seed,
    keepTrace: true,
    notesOrigins: true,
    extensions: [extension],
    ...(signal && { signal }),
  });
  if (signal?.aborted === true) return { ...nothing, answer: "not seen" };
  const goal = findGoal(finding, run);
  if (goal === undefined) throw createNoFindingError(finding, run.result);
  const replay = { run, goal };
  if (!goal.isCheckedLive)
    return { ...nothing, replay, answer: "cannot run live", obstacles: [`A live run does not check ${goal.name}.`] };
  const live = await findLiveOptions(finding);
  const counts = { runs: 0, failures: 0, tries: 0 };
  const candidates = listSchedules(finding, run.result, cues, live).flatMap((schedule): Candidate[] => {
    const loaded = prepareScenario(finding, schedule);
    return loaded === undefined ? [] : [{ ...counts, loaded, schedule, widenings: schedule.widenings }];
  });
  if (candidates.length === 0) candidates.push({ ...counts, loaded: finding, widenings: [] });
  return { replay, ...(await tryCandidates(candidates, { ...options, live, goal })) };
}

async function tryCandidates(
  candidates: readonly Candidate[],
  options: ConfirmOptions & { readonly live: LiveOptions; readonly goal: Goal },
): Promise<Confirmation> {
  const { live, goal, limitMs, triesMax = Infinity, onProgress } = options;
  const signal = AbortSignal.any([
    AbortSignal.timeout(Math.ceil(limitMs)),
    ...(options.signal ? [options.signal] : []),
  ]);
  const isOver = (): boolean => signal.aborted;
  const tries: Omit<Try, "run">[] = [];
  const obstacles: string[] = [];
  let kept: Try | undefined;
  let rehearsalMs = 0;
  while (!isOver() && tries.length < triesMax && kept?.outcome !== "confirmed" && obstacles.length === 0) {
    const mayRehearse = candidates.length > 1 && rehearsalMs < limitMs * REHEARSAL_SHARE;
    const best = findBest(candidates);
    if (mayRehearse && best.runs < REHEARSALS) {
      onProgress?.({ step: "rehearsal", variant: best });
      const startMs = performance.now();
      const { outcome } = await runCandidate(best, goal, { seed: `new-${best.runs + 1}`, signal });
      rehearsalMs += performance.now() - startMs;
      if (isOver()) break;
      best.runs++;
      if (outcome === "confirmed") best.failures++;
      continue;
    }
    onProgress?.({ step: "try", variant: best });
    const tried = await runCandidate(best, goal, { seed: String(tries.length + 1), signal, live });
    // A try that was cut short says little, unless it has failed or is the only one.
    if (isOver() && tried.outcome === "inconclusive" && (tries.length > 0 || options.signal?.aborted === true)) break;
    const { run, ...summary } = tried;
    best.tries++;
    tries.push(summary);
    onProgress?.({ step: "tried", tried });
    if (tried.outcome === "confirmed" || kept?.outcome !== "another rule failed") kept = tried;
    if (tried.outcome === "inconclusive" && run.result.error !== undefined) obstacles.push(run.result.error.message);
  }
  const seen = kept?.outcome === "confirmed" || kept?.outcome === "another rule failed" ? kept.outcome : undefined;
  const answer = seen ?? (obstacles.length > 0 ? "cannot run live" : "not seen");
  return { answer, obstacles, variants: candidates, tries, ...(kept && { kept }) };
}

/** Of equal variants, the one with the fewest changes is first. Of those that have never failed, the widest is. */
function findBest(candidates: readonly Candidate[]): Candidate {
  return candidates.reduce((best, next) => {
    const hasOnlyPassed = next.runs > 0 && next.failures === 0 && best.failures === 0;
    return rank(next) > rank(best) || (hasOnlyPassed && rank(next) === rank(best)) ? next : best;
  });
}

/** A variant that has never failed gains nothing from having had fewer rehearsals. */
function rank({ runs, failures, tries }: Variant): number {
  if (runs + tries === 0) return RANK_OF_UNKNOWN;
  return estimateChance({ runs: (failures === 0 ? REHEARSALS : runs) + WEIGHT_OF_TRY * tries, failures });
}

async function runCandidate(variant: Candidate, goal: Goal, options: RunOptions): Promise<Try> {
  const { loaded, schedule } = variant;
  let player: SchedulePlayer | undefined;
  const extensions =
    schedule === undefined ? [] : [() => (player = new SchedulePlayer(loaded.scenario, schedule)).hooks];
  const ended = await examine({ scenario: loaded, ...options, extensions, keepTrace: true, strict: false });
  const scenario = (player?.write(loaded.input, ended.result.endTime) ?? loaded.input) as Plain;
  const run = { ...ended, result: { ...ended.result, scenario } };
  const shortfall = player?.describeShortfall(run.result.faults);
  const changes = [schedule && describeSchedule(schedule), player?.swaps, shortfall].flatMap((some) => some ?? []);
  return { run, variant, changes, ...judgeTry(run, goal, shortfall) };
}

function judgeTry(run: FinishedRun, goal: Goal, shortfall: string | undefined): Pick<Try, "outcome" | "message"> {
  const message = goal.findIn(run);
  if (message !== undefined) return { outcome: "confirmed", message };
  const { outcome, exitCode } = run.result;
  if (exitCode === 0 && shortfall === undefined) return { outcome: "passed", message: "" };
  if (outcome === "interrupted") {
    const { endTime, counts } = run.result;
    const work = `${shortSeconds(endTime)} and ${plural(counts.operations, "operation")}`;
    return { outcome: "inconclusive", message: `${TIME_RAN_OUT} after ${work}, and no rule had failed until then.` };
  }
  const reason = exitCode === 0 ? undefined : findReason(run.result);
  if (outcome === "violated" && reason !== undefined)
    return {
      outcome: "another rule failed",
      message: `${reason.what.join(", ")}: ${reason.headline ?? reason.message}`,
    };
  return { outcome: "inconclusive", message: [shortfall, reason?.message].filter(Boolean).join(" ") };
}

function createNoFindingError({ source }: LoadedScenario, result: RunResult): ScenarioError {
  const why = result.exitCode === 0 ? "" : ` ${findReason(result).message}`;
  return new ScenarioError({
    code: "CONFIRM",
    ...(source && { file: source.path }),
    message: `No rule or expectation fails at seed ${result.seed} in the simulator.${why}`,
    expected: "a finding, or the result of a failed run; faultline run --live runs any other scenario",
  });
}
