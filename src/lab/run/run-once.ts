// One run: scenario → world → verdicts. Everything in `lab` serves this function.
//
// An example. A scenario asks whether three nodes keep their promises when the leader loses power:
//
//   nodes: [{ program: ha-node, count: 3 }]
//   workload: [{ kind: kv }]
//   faults: [{ kind: crash, node: leader, at: 2s, for: 2s }]
//   duration: 8s
//
// 1. `scenario` checks the file, and fills in its defaults. Its *catalog* says what `ha-node`, `kv` and `crash` mean. Those come
//    from *packs*, whose parts have their types in `pack`.
// 2. `run/assemble.ts` builds the world, and `stack` starts the nodes and the clients of the *workload* in their order.
// 3. The kernel runs. Each *rule* in `checkers` reads the records as they are written.
// 4. `run/run-result.ts` collects a *verdict* from each rule: holds, violated or inconclusive. `secrets` masks the result.
//
// A feature that needs more of a run joins it as an *extension* (`run/extension.ts`). Every run has one that measures its
// outages and makes further runs for its rules: the *analysis* (`run/analysis.ts`), which `src/service` implements.
//
// Rules share *views*, which are folds over the records, such as the one topology and the one history. `run/outcome.ts` turns their
// verdicts into an exit code.
import { saveCompiledChunks } from "../../cache/compiled-chunks.ts";
import type { ProgramError } from "../../sim/process/node-world.ts";
import type { Fields } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";
import { runsProjectCode } from "../pack/lookups.ts";
import type { LoadedScenario } from "../scenario/model.ts";
import { ScenarioError } from "../scenario/problems.ts";
import { maskFindings } from "../secrets/mask-result.ts";
import { findScenarioSecrets, withReadFiles } from "../secrets/scenario-secrets.ts";
import type { AnalysisExtension, RunAnalysis } from "./analysis.ts";
import { assemble, type AssembledRun, type AssembleOptions } from "./assemble.ts";
import type { MemoryGuard } from "./memory-guard.ts";
import { createResult } from "./run-result.ts";
import { withTally, type Tally, type Purpose } from "./simulations.ts";

export interface RunOnceOptions extends AssembleOptions {
  /** Ends the run early, with a partial result. Its reason is the exit code, 130 or 143. */
  readonly signal?: AbortSignal;
  /** Ends the run as inconclusive shortly before the heap is full. */
  readonly guardsMemory?: boolean;
  /** Called at the end with everything that programs threw, or rejected without a handler. */
  readonly onErrors?: (errors: readonly ProgramError[]) => void;
  /** @internal The purpose of the run. Default: `run`. */
  readonly purpose?: Purpose;
  /** @internal Replaces the analysis of the catalog, which judges by this run alone. */
  readonly analysis?: AnalysisExtension;
  /** @internal Lets the analysis assume an answer. Called if the assumption was wrong, so that the run must be repeated. */
  readonly onWrongAssumption?: (() => void) | undefined;
}

/** A run that has ended, with its result and, if they were kept, its records. */
export interface FinishedRun {
  readonly result: RunResult;
  /** Present with `keepTrace`, unless there were more records than `keptMax`. */
  readonly trace?: Trace;
}

/**
 * Builds the world of a scenario, runs it to its end and judges it. It generates no faults. Its rules may await
 * further runs before it returns.
 *
 * The result depends on the scenario and the seed alone, and contains any error that ended the run.
 */
export function runOnce(loaded: LoadedScenario, options: RunOnceOptions): Promise<FinishedRun> {
  const { purpose = "run", seed } = options;
  return withTally({ purpose, seed }, (tally) => simulateAndJudge(loaded, options, tally));
}

async function simulateAndJudge(loaded: LoadedScenario, options: RunOnceOptions, tally: Tally): Promise<FinishedRun> {
  const { scenario } = loaded;
  const { seed, signal, onWrongAssumption, analysis: extension = scenario.catalog.analysis.extension } = options;
  const analysisHooks = extension(scenario);
  // Only the code of a project can leak.
  const memory = runsProjectCode(scenario) ? await import("./memory-guard.ts") : undefined;
  const startedAt = new Date();
  const listeners = [...(options.listeners ?? [])];
  const guard = memory && options.guardsMemory === true ? new memory.MemoryGuard(scenario.name, seed) : undefined;
  if (memory !== undefined) listeners.push(memory.watchBuffers());
  if (guard !== undefined) listeners.push(guard);

  const onTime = (now: Micros): void => {
    tally.reportProgress();
    options.onTime?.(now);
  };
  const run = await assemble(scenario, { ...options, listeners, onTime, input: loaded.input }, analysisHooks);
  tally.clock = run.kernel;
  const analysis = analysisHooks.begin(run, { seed, signal, onWrongAssumption, isLive: options.pacer !== undefined });
  let result: RunResult;
  let trace: Trace | undefined;
  try {
    const error = await runToEnd(run, { duration: scenario.duration, analysis, signal, guard });
    tally.endTime = run.kernel.now;
    const sized = run.hooks.find((hook) => "rewrite" in hook)?.rewrite?.(run.kernel.now, loaded) ?? loaded;
    const timing = { startedAt: startedAt.toISOString(), wallMs: Date.now() - startedAt.getTime() };
    if (!run.files.isEmpty) (await import("../../sim/node/loader/code-cache.ts")).saveCompiledCode();
    const conclusion = await analysis.conclude(sized, error);

    const signalExit = signal?.aborted === true ? Number(signal.reason) : undefined;
    const unmasked = createResult(run, sized, { seed, error, signalExit, timing, measured: conclusion });
    const secrets = findScenarioSecrets(withReadFiles(loaded.input, unmasked.dataFiles));
    const keys = run.files.secrets.list();
    for (const key of keys) secrets.add(key);
    result = maskFindings(unmasked, secrets);
    options.onErrors?.(run.cluster.errors.filter(({ isHandled }) => isHandled !== true));
    trace = run.trace.trace;
    if (trace !== undefined && keys.length > 0) trace.withheld = { keys };
    if (trace !== undefined) for (const hook of run.hooks) hook.annotate?.(trace, result);
    result = await conclusion.complete(result, trace, secrets.maskValues);
  } finally {
    analysis.close();
  }
  saveCompiledChunks();
  return trace === undefined ? { result } : { result, trace };
}

interface Ending {
  readonly duration: Micros;
  readonly analysis: RunAnalysis;
  readonly signal: AbortSignal | undefined;
  readonly guard: MemoryGuard | undefined;
}

/** @returns the error that ended the run early. */
async function runToEnd({ kernel, trace }: AssembledRun, ending: Ending): Promise<RunResult["error"]> {
  const { duration, analysis, signal, guard } = ending;
  const stop = (): void => kernel.stop();
  if (guard !== undefined) guard.onFull = stop;
  signal?.addEventListener("abort", stop);
  let error: RunResult["error"];
  try {
    if (signal?.aborted !== true) await kernel.run(duration);
    error = guard?.error;
    if (error === undefined) await analysis.goOn();
  } catch (thrown) {
    if (thrown instanceof ScenarioError) throw thrown;
    error = describeError(thrown);
  } finally {
    signal?.removeEventListener("abort", stop);
    analysis.onStop(error);
  }
  try {
    trace.flush();
  } catch (thrown) {
    error ??= describeError(thrown);
  }
  return error;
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
