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
// 4. `run/run-result.ts` collects a *verdict* from each rule: holds, violated or not decided. `secrets` masks the result.
//
// A feature that needs more of a run joins it as an *extension* (`run/extension.ts`).
//
// Rules share *views*, which are folds over the records, such as the one topology and the one history. `run/outcome.ts` turns their
// verdicts into an exit code. The metrics enter the result last, because an outage may end only in a long run, after the verdicts.
import { saveCompiledChunks } from "../../cache/compiled-chunks.ts";
import type { ProgramError } from "../../sim/process/node-world.ts";
import type { Fields } from "../../trace/plain.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../trace/result.ts";
import type { FollowedTasks } from "../../trace/tasks/steps.ts";
import type { Trace } from "../../trace/trace.ts";
import { runsProjectCode } from "../catalog/lookups.ts";
import type { OtherRuns } from "../checkers/other-runs.ts";
import type { LoadedScenario } from "../scenario/model.ts";
import { ScenarioError } from "../scenario/problems.ts";
import { maskFindings } from "../secrets/mask-result.ts";
import { findScenarioSecrets } from "../secrets/scenario-secrets.ts";
import { assemble, type AssembleOptions } from "./assemble.ts";
import type { EndedWorld } from "../../service/runs/long-run.ts";
import type { MemoryGuard } from "./memory-guard.ts";
import { OpenWorld } from "../../service/runs/open-world.ts";
import { createResult, withMetrics, withWorkCounts } from "./run-result.ts";
import type { Metrics } from "../../trace/metrics.ts";

export interface RunOnceOptions extends AssembleOptions {
  /** Ends the run early, with a partial result. Its reason is the exit code, 130 or 143. */
  readonly signal?: AbortSignal;
  /** Ends the run as not decided shortly before the heap is full. */
  readonly guardsMemory?: boolean;
  /** Called at the end with everything that programs threw, or rejected without a handler. */
  readonly onErrors?: (errors: readonly ProgramError[]) => void;
  /** @internal Makes the further runs that rules ask for. Without it, they judge by this run alone. */
  readonly createOtherRuns?: ((run: JudgedRun) => OtherRuns) | undefined;
  /** @internal {@link OtherRuns.confirmedRules} */
  readonly confirmedRules?: readonly string[];
  /** @internal The run matters only if it breaks this rule. Once it is clear that it does not, no rule gets a further run. */
  readonly soughtRule?: string | undefined;
  /** @internal Only the verdict will be read, so lost and repeated work is learned only if `expect` limits a metric. */
  readonly skipsLearnedCounts?: boolean;
  /** @internal Called at the end of a run without an error, while its programs are still alive. */
  readonly atEnd?: (world: EndedWorld) => Promise<void>;
  /** @internal Allows {@link JudgedRun.assume}. It is called if the result is void, and the run must be made again. */
  readonly onWrongAssumption?: (() => void) | undefined;
  /** @internal Lets the world of the run that is being judged stay open beside this one. */
  readonly isBaseline?: boolean;
}

/** A run of program files that has ended, and has no verdicts yet. */
export interface JudgedRun {
  /** Its `scenario` includes the faults that were added during the run. */
  readonly loaded: LoadedScenario;
  readonly seed: string;
  readonly digest: string;
  readonly endTime: Micros;
  readonly recordCount: number;
  readonly files: RunResult["files"];
  readonly isLive: boolean;
  readonly signal: AbortSignal | undefined;
  readonly confirmedRules?: readonly string[] | undefined;
  /** Its tasks, if it has followed them itself. */
  readonly readTasks?: () => FollowedTasks | undefined;
  /** {@link OpenWorld.assume} */
  readonly assume?: OpenWorld["assume"];
}

/** A run that has ended, with its result and, if they were kept, its records. */
export interface FinishedRun {
  readonly result: RunResult;
  /** Present with `keepTrace`, unless there were more records than `keptMax`. */
  readonly trace?: Trace;
}

/**
 * Builds the world of a scenario, runs it to its end and judges it. It starts no other run itself, and draws no fault. The result
 * depends on the scenario and the seed alone, and contains any error that ended the run.
 */
export async function runOnce(loaded: LoadedScenario, options: RunOnceOptions): Promise<FinishedRun> {
  const { scenario } = loaded;
  const { seed, signal, isBaseline = false } = options;
  OpenWorld.closeIdle({ mayWait: isBaseline });
  // Only the code of a project can leak.
  const memory = runsProjectCode(scenario) ? await import("./memory-guard.ts") : undefined;
  const startedAt = new Date();
  const listeners = [...(options.listeners ?? [])];
  const guard = memory && options.guardsMemory === true ? new memory.MemoryGuard(scenario.name, seed) : undefined;
  if (memory !== undefined) listeners.push(memory.watchBuffers());
  if (guard !== undefined) listeners.push(guard);

  const run = await assemble(scenario, { ...options, listeners });
  const world = new OpenWorld(run, scenario, options);
  let result: RunResult;
  let trace: Trace | undefined;
  try {
    const error = await runToEnd(world, { ...options, guard });
    const sized = run.hooks.find((hook) => "rewrite" in hook)?.rewrite?.(run.kernel.now) ?? loaded;
    const timing = { startedAt: startedAt.toISOString(), wallMs: Date.now() - startedAt.getTime() };
    if (!run.files.isEmpty) (await import("../../sim/node/loader/code-cache.ts")).saveCompiledCode();
    if (error === undefined && signal?.aborted !== true) await consultOtherRuns(world, sized, options);
    if (!world.hasAssumption) world.close();
    if (isBaseline) OpenWorld.closeIdle({ mayWait: error === undefined });

    const signalExit = signal?.aborted === true ? Number(signal.reason) : undefined;
    const measure = run.meter?.read(run.kernel.now) ?? ((): Metrics => ({}));
    const countWork = run.workMeter?.read(run.kernel.now);
    const metrics = { ...measure(), ...countWork?.().metrics };
    const unmasked = createResult(run, sized, { seed, error, signalExit, timing, metrics });
    const secrets = findScenarioSecrets(loaded.input);
    result = maskFindings(unmasked, secrets);
    options.onErrors?.([...run.cluster.errors]);
    trace = annotateTrace(world, result);
    if (world.hasAssumption) {
      if (!(await world.checkAssumption())) options.onWrongAssumption?.();
      result = { ...result, verdicts: run.checkers.addLateFacts(result.verdicts, secrets.maskValues) };
    }
    const work = countWork?.();
    result = withMetrics(result, { ...measure(trace?.annotations), ...work?.metrics }, secrets.maskValues);
    result = withWorkCounts(result, work?.counts, secrets.maskValues);
  } finally {
    world.close();
  }
  saveCompiledChunks();
  return trace === undefined ? { result } : { result, trace };
}

/** @returns the kept records. */
function annotateTrace({ run, hasAssumption }: OpenWorld, result: RunResult): Trace | undefined {
  const { trace } = run.trace;
  if (trace === undefined) return undefined;
  for (const hook of run.hooks) hook.annotate?.(trace, result);
  // Open tasks and waits would still change while the world goes on.
  if (hasAssumption && trace.origins !== undefined) trace.origins = structuredClone(trace.origins);
  return trace;
}

/** Programs that are no files may share variables with a test, which a further run would change. */
async function consultOtherRuns(world: OpenWorld, loaded: LoadedScenario, options: RunOnceOptions): Promise<void> {
  const { run } = world;
  const { createOtherRuns, seed, signal, pacer, confirmedRules } = options;
  const { scenario } = loaded;
  if (createOtherRuns === undefined || !scenario.nodes.some((group) => group.run !== undefined)) return;
  const endTime = run.kernel.now;
  const limitsMetric = scenario.expect.some(({ metric }) => metric !== undefined);
  const others = createOtherRuns({
    loaded: { ...loaded, scenario: { ...scenario, faults: [...scenario.faults, ...run.addedFaults] } },
    seed,
    digest: run.trace.digest(),
    endTime,
    recordCount: run.trace.count,
    files: run.files.all,
    isLive: pacer !== undefined,
    signal,
    confirmedRules,
    readTasks: () => run.code?.readTasks(),
    // A limit needs the final value of its metric before the verdicts.
    assume: (check) => !limitsMetric && world.assume(check),
  });
  await run.checkers.consult(others, endTime, options.soughtRule);
  if (options.soughtRule !== undefined) return;
  await run.meter?.consult(others);
  if (options.skipsLearnedCounts === true && !limitsMetric) return;
  const hasFailed = run.checkers.rules.some((rule) => rule.isDone && rule.isViolated(endTime));
  await run.workMeter?.consult(others, { endTime, hasFailed });
}

interface Ending extends Pick<RunOnceOptions, "signal" | "atEnd"> {
  readonly guard: MemoryGuard | undefined;
}

/** @returns the error that ended the run early. */
async function runToEnd(world: OpenWorld, { signal, guard, atEnd }: Ending): Promise<RunResult["error"]> {
  const { kernel, trace } = world.run;
  const stop = (): void => kernel.stop();
  if (guard !== undefined) guard.onFull = stop;
  signal?.addEventListener("abort", stop);
  let error: RunResult["error"];
  try {
    if (signal?.aborted !== true) await kernel.run(world.scenario.duration);
    error = guard?.error;
    if (error === undefined) await atEnd?.(world);
  } catch (thrown) {
    if (thrown instanceof ScenarioError) throw thrown;
    error = describeError(thrown);
  } finally {
    signal?.removeEventListener("abort", stop);
    if (error === undefined) world.onEnd();
    else world.close();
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
