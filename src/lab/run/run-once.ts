import type { ProgramError } from "../../sim/process/node-world.ts";
import type { Fields, Plain } from "../../trace/plain.ts";
import { ALWAYS_JUDGED } from "../../trace/findings.ts";
import { RECORD_KINDS } from "../../trace/record.ts";
import { RESULT_VERSION, type RunResult } from "../../trace/result.ts";
import type { LoadedScenario } from "../scenario/model.ts";
import { ScenarioError } from "../scenario/problems.ts";
import { maskFindings } from "../secrets/mask-result.ts";
import { findScenarioSecrets } from "../secrets/scenario-secrets.ts";
import { assemble, type AssembledRun, type AssembleOptions } from "./assemble.ts";
import { runsProjectCode } from "../catalog/lookups.ts";
import type { MemoryGuard } from "./memory-guard.ts";
import { decideOutcome, unprovenOf } from "./outcome.ts";
import { errorOutcomes } from "./program-errors.ts";
import { explainMissingCalls } from "./missing-calls.ts";
import { noFailedExit } from "../checkers/stack/no-failed-exit.ts";
import { toolVersion } from "./tool-version.ts";
import { hasComparedStep } from "../scenario/check-list-rules.ts";
import { listUnjudgedRules } from "./checks.ts";
import type { FinishedRun, RunOptions } from "./run-options.ts";

export type { FinishedRun, RunOptions };

/** Limit on the attempts of a run that the machine starves. */
const ATTEMPTS = 3;
/** Growth of the real time limit with each attempt. */
const TIMEOUT_GROWTH = 4;

/**
 * Runs a scenario with the faults that are written in it. The result depends on the scenario and the seed alone.
 *
 * If the machine gave the process too little time, the run says nothing about the scenario and is
 * repeated, unless a listener already received records and cannot be reset.
 *
 * @throws {ScenarioError} for a pattern that never ends on a printed line, or a snapshot that breaks the scenario. Other errors during the run are in the result.
 */
export async function runOnce(loaded: LoadedScenario, options: RunOptions): Promise<FinishedRun> {
  const isCompared =
    options.script === undefined && options.skipsReferences !== true && hasComparedStep(loaded.scenario);
  if (!isCompared) return runFromStart(loaded, options);
  return (await import("./compared/run-compared.ts")).runCompared(loaded, options, runFromStart);
}

async function runFromStart(loaded: LoadedScenario, options: RunOptions): Promise<FinishedRun> {
  // A diagnostic run reports the calls of all programs, also those of the set-up.
  const isDiagnostic = (options.onNonDeterministicCall ?? options.onEscape) !== undefined;
  if (loaded.scenario.snapshot !== true || isDiagnostic) return runWithRetries(loaded, options);
  const { runFromSnapshot } = await import("./snapshot/run-from-snapshot.ts");
  return runFromSnapshot(loaded, options, runWithRetries);
}

async function runWithRetries(loaded: LoadedScenario, options: RunOptions): Promise<FinishedRun> {
  const { listeners, patience, sliceEvents, betweenSlices, onEscape, ...current } = options;
  const others = {
    ...(sliceEvents === undefined ? {} : { batchEvents: sliceEvents }),
    ...(betweenSlices === undefined ? {} : { betweenBatches: betweenSlices }),
    ...(onEscape === undefined ? {} : { onNonDeterministicCall: onEscape }),
    ...current,
  };
  let timeoutFactor = options.timeoutFactor ?? patience ?? 1;
  const isObserved =
    (Array.isArray(listeners) && listeners.length > 0) ||
    others.onNonDeterministicCall !== undefined ||
    others.betweenBatches !== undefined;
  for (let attempt = 1; ; attempt++) {
    const { finished, errors } = await attemptRun(loaded, {
      ...others,
      timeoutFactor,
      ...(listeners === undefined ? {} : { listeners: typeof listeners === "function" ? listeners() : listeners }),
    });
    const { error } = finished.result;
    if (error?.code === "SCENARIO_PATTERN") throw patternError(loaded, error.message);
    if (error?.code === "STARVED" && attempt < ATTEMPTS && !isObserved) {
      timeoutFactor *= TIMEOUT_GROWTH;
      continue;
    }
    options.onErrors?.(errors);
    return finished;
  }
}

function patternError({ source }: LoadedScenario, message: string): ScenarioError {
  const expected = "a pattern without nested or overlapping repetition, such as .* in place of (\\w+\\s?)*";
  return new ScenarioError([
    { code: "SCENARIO_PATTERN", path: [], message, expected, ...(source && { file: source.path }) },
  ]);
}

async function attemptRun(
  loaded: LoadedScenario,
  options: Omit<RunOptions, "listeners"> & AssembleOptions,
): Promise<{ readonly finished: FinishedRun; readonly errors: readonly ProgramError[] }> {
  const buffers = runsProjectCode(loaded.scenario) ? [(await import("./memory-guard.ts")).watchBuffers()] : [];
  const startedAt = new Date();
  const guard = await createMemoryGuard(loaded, options);
  const listeners = [...(options.listeners ?? []), ...buffers, ...(guard === undefined ? [] : [guard])];
  const assembled = await assemble(loaded.scenario, { ...options, listeners });
  const { kernel } = assembled;
  const stop = (): void => {
    kernel.stop();
  };
  if (guard !== undefined) guard.onFull = stop;
  options.signal?.addEventListener("abort", stop);
  let error: RunResult["error"];
  try {
    if (options.signal?.aborted !== true) await kernel.run(loaded.scenario.duration);
    error = guard?.error;
  } catch (thrown) {
    error = describeError(thrown);
    if (isSpinning(error)) {
      const { withPlace } = await import("./spinning.ts");
      error = await withPlace(error, loaded.scenario, options);
    }
  } finally {
    options.signal?.removeEventListener("abort", stop);
    assembled.cluster.close();
  }
  try {
    assembled.trace.flush();
  } catch (thrown) {
    error ??= describeError(thrown);
  }
  const wallMs = Date.now() - startedAt.getTime();
  if (!assembled.files.isEmpty) (await import("../../sim/node/loader/code-cache.ts")).saveCompiledCode();
  const signalExit = options.signal?.aborted === true ? Number(options.signal.reason) : undefined;
  const whole = finish(assembled, loaded, {
    seed: options.seed,
    error,
    signalExit,
    timing: { startedAt: startedAt.toISOString(), wallMs },
  });
  const result = maskFindings(whole, findScenarioSecrets(loaded.input));
  const { trace } = assembled.trace;
  if (trace !== undefined && assembled.origins !== undefined) trace.origins = assembled.origins.finish(result);
  return { finished: { result, ...(trace === undefined ? {} : { trace }) }, errors: assembled.cluster.errors };
}

/** Only the code of a project can leak. */
async function createMemoryGuard(
  { scenario }: LoadedScenario,
  { seed, guardsMemory }: Pick<RunOptions, "seed" | "guardsMemory">,
): Promise<MemoryGuard | undefined> {
  if (guardsMemory !== true || !runsProjectCode(scenario)) return undefined;
  return new (await import("./memory-guard.ts")).MemoryGuard(scenario.name, seed);
}

/** True if code of a node never ended, in real or in virtual time. */
function isSpinning(error: RunResult["error"]): error is NonNullable<RunResult["error"]> {
  return error?.code === "DRAIN_WITHOUT_END" || error?.code === "TIME_STANDS_STILL";
}

interface Ending {
  readonly seed: string;
  readonly error: RunResult["error"];
  readonly signalExit: number | undefined;
  readonly timing: RunResult["timing"];
}

function finish(run: AssembledRun, loaded: LoadedScenario, ending: Ending): RunResult {
  const endTime = run.kernel.now;
  const verdicts = run.checkers.finish(endTime).map((verdict) => run.printed.quote(run.limits.excuseVerdict(verdict)));
  const unjudged = listUnjudgedRules(loaded.scenario);
  const expects = run.expects.finish(endTime).map((judged) => run.limits.excuseExpect(judged));
  const { faults, notes: gone } = explainMissingCalls(loaded.scenario, run.faults.outcomes());
  const errors = errorOutcomes(run.cluster.errors);
  const isWhole = ending.error === undefined && ending.signalExit === undefined;
  const activeClients = new Set([...run.outcomes.clients, ...run.cluster.senders()]);
  const shown = { verdicts, expects: expects.map(({ outcome }) => outcome), activeClients };
  // Missing output of a program that died says nothing about patterns.
  const hasDied = verdicts.some(
    ({ checker, violation }) => [ALWAYS_JUDGED, noFailedExit.name].includes(checker) && violation !== undefined,
  );
  const { unknownStates, unmatched } = hasDied ? { unknownStates: [], unmatched: [] } : run.observed;
  // A stack that never started explains everything else that is missing.
  const unfinished = run.stack.describeUnfinished();
  const missing = unfinished.length > 0 ? unfinished : [...unprovenOf(loaded, shown), ...unknownStates];
  const unproven = isWhole ? missing : [];
  const shared = run.kernel.sharedBuiltins.map(
    (name) => `A program assigned ${name} after its start, so all nodes saw the change. Assign it while a file loads.`,
  );
  const open = verdicts.flatMap(({ checker, note }) => (note === undefined ? [] : `${checker}: ${note}.`));
  const notes = [...gone, ...run.notes.all, ...run.separate.notes, ...shared, ...open];
  const { outcome, exitCode } = decideOutcome({
    error: ending.error?.code,
    signalExit: ending.signalExit,
    verdicts,
    expects,
    faults,
    unproven,
  });
  return {
    schema: RESULT_VERSION,
    tool: { name: "faultline", version: toolVersion() },
    nodeVersion: process.version,
    scenario: loaded.input as Plain,
    scenarioName: loaded.scenario.name,
    ...(loaded.source === undefined ? {} : { source: loaded.source }),
    seed: ending.seed,
    nodes: run.nodes,
    ...(run.files.isEmpty ? {} : { files: run.files.all }),
    faults,
    verdicts: [...verdicts, ...unjudged],
    expects: expects.map((judged) => judged.outcome),
    ...(errors.length === 0 ? {} : { errors }),
    ...(unproven.length === 0 ? {} : { unproven }),
    ...(unmatched.length === 0 ? {} : { unmatched }),
    ...(notes.length === 0 ? {} : { notes }),
    ...run.story.finish(endTime),
    digest: run.trace.digest(),
    endTime,
    counts: countsOf(run),
    outcome,
    exitCode,
    ...(ending.error === undefined ? {} : { error: ending.error }),
    timing: ending.timing,
  };
}

function countsOf(run: AssembledRun): RunResult["counts"] {
  const { trace, kernel, outcomes } = run;
  const of = (kind: (typeof RECORD_KINDS)[number]): number => trace.counts[RECORD_KINDS.indexOf(kind)] as number;
  return {
    records: trace.count,
    events: kernel.events,
    sent: of("sent"),
    delivered: of("delivered"),
    dropped: of("dropped"),
    operations: of("invoke"),
    ok: outcomes.ok,
    fail: outcomes.fail,
    info: outcomes.info,
  };
}

function describeError(thrown: unknown): NonNullable<RunResult["error"]> {
  const error = thrown as { code?: unknown; message?: unknown; facts?: Fields; stack?: unknown };
  const facts = error.facts ?? {};
  const isOwn = typeof error.code === "string" && error.facts !== undefined;
  return {
    code: isOwn ? (error.code as string) : "INTERNAL",
    message: String(error.message ?? thrown),
    node: String(facts["node"] ?? ""),
    facts: isOwn ? facts : { stack: typeof error.stack === "string" ? error.stack : "" },
  };
}
