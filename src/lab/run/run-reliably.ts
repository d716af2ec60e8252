// The runs behind one result: the set-up of a snapshot, repetitions of a starved run, and the search for an endless loop.
import { mayBeDebugged } from "../../sim/node/patches/debugger.ts";
import type { ProgramError } from "../../sim/process/node-world.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { RunResult } from "../../results/result.ts";
import type { LoadedScenario, Scenario } from "../scenario/model.ts";
import { ScenarioError } from "../scenario/problems.ts";
import { exitCodeOf } from "./outcome.ts";
import { runOnce, type FinishedRun, type RunOnceOptions } from "./run-once.ts";

export interface ReliableRunOptions extends Omit<RunOnceOptions, "listeners"> {
  /** Receive records beside the run's own rules. A function is called again for each start of the run. */
  readonly listeners?: readonly TraceListener[] | (() => readonly TraceListener[]);
}

/** Limit on the attempts of a run that the machine starves. */
const ATTEMPTS_MAX = 3;
/** Growth of the real time limit with each attempt. */
const TIMEOUT_GROWTH = 4;
/** Errors for code of a node that never ended, in real or in virtual time. */
const ENDLESS_LOOPS = ["DRAIN_WITHOUT_END", "TIME_STANDS_STILL"];
/** No event of a built-in program needs this much CPU time, ms. */
const BUILT_IN_CPU_MS_MAX = 2_000;

/**
 * Runs a scenario with the faults that are written in it, from its snapshot if it asks for one.
 *
 * If the machine gave the process too little time, the run says nothing about the scenario and is
 * repeated, unless a listener already received records and cannot be reset.
 *
 * @throws {ScenarioError} for a pattern that never ends on a printed line, or a snapshot that breaks the scenario. Other errors during the run are in the result.
 */
export async function runReliably(loaded: LoadedScenario, options: ReliableRunOptions): Promise<FinishedRun> {
  // A diagnostic run reports the calls of all programs, also those of the set-up.
  const isDiagnostic = options.onNonDeterministicCall !== undefined;
  if (loaded.scenario.snapshot !== true || isDiagnostic) return runWithRetries(loaded, options);
  const { runFromSnapshot } = await import("./snapshot/run-from-snapshot.ts");
  return runFromSnapshot(loaded, options, runWithRetries);
}

async function runWithRetries(loaded: LoadedScenario, options: ReliableRunOptions): Promise<FinishedRun> {
  const { listeners = [] } = options;
  const attemptsMax = canStartAgain(options) ? ATTEMPTS_MAX : 1;
  let timeoutFactor = options.timeoutFactor ?? 1;
  /** The first attempt, if the analysis could not confirm its verdicts. */
  let unconfirmed: FinishedRun | undefined;
  for (let attempt = 1; ; attempt++) {
    let errors: readonly ProgramError[] = [];
    const assumption = { isWrong: false };
    const attemptOptions: RunOnceOptions = {
      ...options,
      onWrongAssumption:
        attempt === 1 && attemptsMax > 1 ? () => (assumption.isWrong = true) : options.onWrongAssumption,
      timeoutFactor,
      listeners: typeof listeners === "function" ? listeners() : listeners,
      onErrors: (thrown) => {
        errors = thrown;
      },
    };
    const finished = await runOnce(loaded, attemptOptions);
    if (assumption.isWrong) unconfirmed = finished;
    if (unconfirmed !== undefined && options.signal?.aborted === true)
      return asInterrupted(unconfirmed, options.signal);
    if (assumption.isWrong) continue;
    const { error } = finished.result;
    if (error?.code === "SCENARIO_PATTERN") throw createPatternError(loaded, error.message);
    // More time would not help a built-in program, so this comes before any repetition.
    if (error !== undefined && isSlowBuiltIn(error, loaded.scenario)) {
      const bug = await (await import("./spinning.ts")).findOwnLoop(error, loaded.scenario, attemptOptions);
      if (bug !== undefined) {
        options.onErrors?.(errors);
        const outcome = "internal-error";
        return { ...finished, result: { ...finished.result, error: bug, outcome, exitCode: exitCodeOf(outcome) } };
      }
    }
    if (error?.code === "STARVED" && attempt < attemptsMax) {
      // The limit of an event that was already running when the debugger came cannot be taken back.
      if (mayBeDebugged())
        process.emitWarning("The run starts again, because the debugger was attached during a slow event.");
      timeoutFactor *= TIMEOUT_GROWTH;
      continue;
    }
    options.onErrors?.(errors);
    if (error === undefined || !ENDLESS_LOOPS.includes(error.code)) return finished;
    const { withPlace } = await import("./spinning.ts");
    const located = await withPlace(error, loaded.scenario, attemptOptions);
    return { ...finished, result: { ...finished.result, error: located } };
  }
}

/** True if the time limit has stopped a node without code of the project, after much CPU time. */
function isSlowBuiltIn({ node, facts }: NonNullable<RunResult["error"]>, { nodeList, catalog }: Scenario): boolean {
  if (Number(facts["cpuMs"] ?? 0) < BUILT_IN_CPU_MS_MAX) return false;
  const group = nodeList.members.find(({ id }) => id === node)?.group;
  if (group !== undefined) return group.run === undefined && !catalog.code.program.has(group.program);
  return !nodeList.workloads.some(({ ids, spec }) => ids.includes(node) && spec.run !== undefined);
}

/** For a run that has reached its end, and whose repetition a signal has cut short. It shows more than that repetition. */
export function asInterrupted(run: FinishedRun, signal: AbortSignal): FinishedRun {
  const outcome = run.result.outcome === "violated" ? "violated" : "interrupted";
  return { ...run, result: { ...run.result, outcome, exitCode: Number(signal.reason) } };
}

/** False if the caller watches the run in a way that a second start would confuse. */
export function canStartAgain({ listeners = [], onNonDeterministicCall, betweenBatches }: ReliableRunOptions): boolean {
  const hasFixedListeners = typeof listeners !== "function" && listeners.length > 0;
  return !hasFixedListeners && onNonDeterministicCall === undefined && betweenBatches === undefined;
}

function createPatternError({ source }: LoadedScenario, message: string): ScenarioError {
  const expected = "a pattern without nested or overlapping repetition, such as .* in place of (\\w+\\s?)*";
  return new ScenarioError([
    { code: "SCENARIO_PATTERN", path: [], message, expected, ...(source && { file: source.path }) },
  ]);
}
