// One run under a script: an ordinary run, which is suspended while the script's own code runs.
//
// An example. A test cuts off the leader, and waits for another one:
//
//   const old = await sim.until(() => sim.leader());
//   sim.isolate(old);
//   await sim.until(() => ![old, undefined].includes(sim.leader()));
//
// 1. `turns.ts` lets simulated time pass while the script awaits a *step*, here `until`, and suspends the run when the step is over.
// 2. `script-writer.ts` turns `isolate` into an ordinary fault at the next free millisecond, and each step into an entry of the key
//    `script`. That *written scenario* is the scenario of the result. It repeats the run without the script, with the same digest.
// 3. After the script, the run ends as any other does, and the rules judge it. If the script fails, the run ends at once.
//
// `lab/stack/script-player.ts` carries out the entries of the written scenario. A failure gets its records and its explanation from a
// second run of that scenario, so the script is never called twice.
import type { RunExtension, RunHooks, Steering } from "../../lab/run/extension.ts";
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import { inquiryView } from "../../service/recovery/inquiry.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { createOtherRuns } from "../../examine/runs/related-runs.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { parseStep } from "../../lab/scenario/script-schema.ts";
import { workloadUntil } from "../../lab/scenario/timeline.ts";
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import { truncate } from "../../trace/decoder.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros, RecordId } from "../../trace/record.ts";
import { formatDuration, formatSeconds, parseDuration } from "../../text/units.ts";
import { FaultWriter, type NamedFault } from "../steering/fault-writer.ts";
import { VISITED_RUN } from "../steering/moment.ts";
import { createSim } from "./create-sim.ts";
import { MessageLog } from "./message-log.ts";
import { locateError, NamedSteps } from "./named-steps.ts";
import { OutputReader } from "./output-reader.ts";
import { describeThrown, ScriptError } from "./script-error.ts";
import { ScriptWriter } from "./script-writer.ts";
import type { Sim } from "./sim.ts";
import { StateReader } from "./state-reader.ts";
import { Turns, type ScriptEnd } from "./turns.ts";
import { WaitCursor } from "./wait-cursor.ts";
import { exitCodeOf } from "../../lab/run/outcome.ts";
import { withUnproven, withWarnings } from "../../lab/run/warnings.ts";
import type { RunResult } from "../../results/result.ts";
import type { TestScript, TestStep } from "../../results/test-script.ts";
import type { PrintedLine } from "../../results/verdict.ts";
import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import type { EndedRun } from "../../service/runs/ended-run.ts";
import type { StartRun } from "../../examine/runs/runs.ts";

const FAILURE_TEXT_MAX = 200;

export interface ScriptRunOptions {
  readonly seed: string;
  readonly keepTrace: boolean;
  /** Ends the script and the run. */
  readonly signal: AbortSignal;
}

export interface ScriptFailure {
  readonly error: unknown;
  /** True if it only follows from the early end of the run. */
  readonly isConsequence: boolean;
  readonly time: Micros;
  readonly record: RecordId;
  /** The last lines of the nodes that it may be about. */
  readonly lines: readonly PrintedLine[];
}

export interface ScriptOutcome {
  /** As the rules judged it, with the written scenario. */
  readonly run: FinishedRun;
  readonly failure: ScriptFailure | undefined;
}

interface Parts {
  readonly steering: Steering;
  readonly turns: Turns;
  readonly writer: ScriptWriter;
  readonly states: StateReader;
  readonly output: OutputReader;
  readonly namedSteps: NamedSteps;
}

export class ScriptRun {
  readonly #loaded: LoadedScenario;
  readonly #script: (sim: Sim) => unknown;
  readonly #options: ScriptRunOptions;
  #parts: Parts | undefined;
  #driver: Promise<void> | undefined;

  /** @param loaded  Has the key `script`, and no `plan`. */
  constructor(loaded: LoadedScenario, script: (sim: Sim) => unknown, options: ScriptRunOptions) {
    this.#loaded = loaded;
    this.#script = script;
    this.#options = options;
  }

  /** True while the script awaits something other than a step. */
  get isIdle(): boolean {
    return this.#parts?.turns.isIdle === true;
  }

  /** @throws the reason of the signal, and a `ScriptError` if fake timers made the run unusable. */
  async run(start: StartRun): Promise<ScriptOutcome> {
    const { seed, keepTrace, signal } = this.#options;
    const stop = new AbortController();
    const onAbort = (): void => {
      this.#parts?.turns.interrupt({ how: "aborted", error: signal.reason });
      // The next test has begun, and may have installed fake timers.
      if (this.#parts !== undefined) sandbox.keepsMocks = true;
      stop.abort(130);
    };
    signal.throwIfAborted();
    signal.addEventListener("abort", onAbort);
    let run: FinishedRun;
    try {
      const options = { ...VISITED_RUN, seed, keepTrace, signal: stop.signal, extensions: [this.#extension] };
      const judging = { createOtherRuns: this.#createOtherRuns, skipsComparison: true };
      const assumption = { isWrong: false };
      const onWrongAssumption = (): void => void (assumption.isWrong = true);
      run = await start(this.#loaded, { ...options, ...judging, onWrongAssumption });
      if (assumption.isWrong && !signal.aborted) run = await start(this.#loaded, { ...options, ...judging });
    } finally {
      signal.removeEventListener("abort", onAbort);
      this.#endScript();
      await this.#driver;
    }
    signal.throwIfAborted();
    return this.#judge(run, this.#parts as Parts);
  }

  /** Further runs are made from the written scenario, because the script runs only once. */
  readonly #createOtherRuns = (run: EndedRun): OtherRuns => {
    const { loaded = run.loaded } = checkScenario(this.#parts?.writer.written, this.#loaded.scenario.catalog);
    // A script that still awaits a step would wake up in a world that goes on.
    const hasEnded = this.#parts?.turns.end !== undefined;
    return createOtherRuns({ ...run, loaded, assume: hasEnded ? run.assume : undefined });
  };

  readonly #extension: RunExtension = (): RunHooks => ({
    addsFaults: true,
    views: [inquiryView],
    connect: (steering) => (this.#parts === undefined ? this.#start(steering) : this.#repeat(steering, this.#parts)),
  });

  #start(steering: Steering): void {
    const { scenario } = this.#loaded;
    const { cluster: world } = steering;
    const writer = new ScriptWriter(steering, this.#loaded);
    const parts = {
      turns: new Turns(world),
      writer,
      namedSteps: new NamedSteps(() => Math.max(writer.actedAt, world.kernel.now)),
      states: new StateReader(world, scenario),
      output: new OutputReader(world),
      messages: new MessageLog(world, scenario),
    };
    this.#parts = { ...parts, steering };
    const { seed, signal } = this.#options;
    const createRunsSoFar = (): OtherRuns => {
      const soFar = { digest: world.trace.digest(), endTime: world.kernel.now, recordCount: world.trace.count };
      return this.#createOtherRuns({ ...soFar, loaded: this.#loaded, seed, signal, files: undefined, isLive: false });
    };
    const cursor = new WaitCursor(world, parts.writer);
    parts.output.watch(cursor.add);
    parts.messages.follow(cursor.add);
    const sim = createSim({
      ...parts,
      cursor,
      readiness: steering.readiness,
      world,
      scenario,
      seed,
      faults: steering.faults,
      readView: steering.readView,
      createOtherRuns: createRunsSoFar,
    });
    const onEnd = (end: ScriptEnd): void => {
      const failure = findFailure(end, parts);
      parts.writer.close(
        failure ? { text: `The script fails: ${summarize(failure.error)}`, fails: true } : { text: "The script ends." },
      );
    };
    this.#driver = parts.turns.run(() => this.#script(sim), onEnd);
  }

  /** A wrong assumption, or the search for an endless loop, starts the run again. A script runs only once, so that run gets its actions. */
  #repeat(steering: Steering, { writer }: Parts): void {
    const faults = new FaultWriter(steering, this.#loaded.scenario);
    for (const fault of writer.faults) faults.start(fault);
    for (const step of writer.written.script ?? []) steering.script?.add(parseStep(step));
  }

  /** Ends a script that has outlived its run. */
  #endScript(): void {
    if (this.#parts === undefined) return;
    const { turns, steering } = this.#parts;
    if (turns.end === undefined) {
      const { openStep } = turns;
      const { duration, isOpenEnded } = this.#loaded.scenario;
      const { now } = steering.cluster.kernel;
      const advice = isOpenEnded ? "For a longer run, set duration." : "Raise duration, or leave it out.";
      const message = `The run ended at ${formatSeconds(now)}, while the script awaited ${openStep?.name ?? "a step"}.${now < duration ? "" : ` ${advice}`}`;
      const error = new ScriptError("SCRIPT_ENDED", message);
      turns.interrupt({ how: "outlived", error: openStep?.site.blame(error) ?? error });
    }
    turns.onRunEnd();
  }

  #judge({ result, trace }: FinishedRun, parts: Parts): ScriptOutcome {
    const { steering, turns, writer, states, output, namedSteps } = parts;
    const end = turns.end as ScriptEnd;
    if (end.how === "aborted") throw end.error;
    const unknownKeys = states.listUnknownKeys();
    const typo = unknownKeys.find(({ isTypo }) => isTypo);
    const found = findFailure(end, parts) ?? typo;
    const isOutlived = end.how === "outlived";
    const failure = found && {
      error: found.error,
      isConsequence: isOutlived && result.endTime < this.#loaded.scenario.duration,
      time: isOutlived ? result.endTime : Math.min(writer.actedAt, result.endTime),
      record: Math.max(0, steering.script?.lastRecord ?? 0),
      lines: output.quote(states.askedNodes),
    };
    const skipped = end.how === "threw" && turns.openStep?.isAwaited === false ? turns.openStep : undefined;
    const mistakes = [
      ...(skipped === undefined ? [] : [`${skipped.name} was not awaited, so no simulated time passed for it.`]),
      ...this.#describeMissingLoad(writer),
    ];
    // A run that ended early had no time for the last faults.
    const unstarted = isOutlived ? [] : listUnstarted(writer.requiredFaults, result);
    const warnings = [
      ...mistakes.map((text): Warning => ({ kind: "script", text, nodes: [] })),
      ...unstarted.map(warnOfUnstartedFault),
    ];
    const test = describeTest(namedSteps.list(failure?.time ?? result.endTime), failure, result);
    const written = withWarnings({ ...result, scenario: writer.written as Plain, ...(test && { test }) }, warnings);
    const unknown = unknownKeys.filter((key) => key !== found).map(({ error }) => error.message);
    const judged = unknown.reduce(withUnproven, withRequiredFaults(written, unstarted));
    return { run: { result: judged, ...(trace && { trace }) }, failure };
  }

  /** A fault after the end of the workloads tests less than its author expects. */
  #describeMissingLoad({ faults }: ScriptWriter): string[] {
    const { scenario } = this.#loaded;
    const { workload, isOpenEnded } = scenario;
    if (!isOpenEnded || workload.length === 0 || workload.some(({ until, run }) => (until ?? run) !== undefined))
      return [];
    const until = Math.max(...workload.map((spec) => workloadUntil(scenario, spec)));
    const late = faults.find(({ at }) => (parseDuration((isAtCall(at) ? at.since : at) as string) as Micros) > until);
    if (late === undefined) return [];
    return [
      `The fault ${late.id} began after the default end of the workloads, ${formatDuration(until)}. Give them a later "until".`,
    ];
  }
}

/** An error that only follows from a broken rule is none of the test's. */
function describeTest(
  steps: readonly TestStep[],
  failure: ScriptFailure | undefined,
  { exitCode }: RunResult,
): TestScript | undefined {
  if (failure === undefined || (failure.isConsequence && exitCode !== 0))
    return steps.length === 0 ? undefined : { steps };
  const { time, record, error } = failure;
  return { steps, failure: { time, record, message: summarize(error), place: locateError(error) } };
}

function listUnstarted(written: readonly NamedFault[], { faults }: RunResult): NamedFault[] {
  return written.filter((fault) => faults.some(({ id, startedAt }) => id === fault.id && startedAt < 0));
}

function warnOfUnstartedFault({ id, kind, at, until, optional: _, ...fields }: NamedFault): Warning {
  const reason = isAtCall(at)
    ? `"${readAtCall(at).text}" did not happen${(at.nth ?? 1) > 1 ? ` ${at.nth} times` : ""} after ${at.since}${until === undefined ? "" : ", and before its end"}.`
    : `it found no target at ${at as string}. Name a node, or wait with sim.until() until one has that role.`;
  const text = `The fault ${id} (${kind} ${JSON.stringify(fields)}) never started, because ${reason}`;
  return { kind: "fault-not-started", text, nodes: [] };
}

/** A script's faults are written as optional, since they may have no effect. Those that never started have tested nothing. */
function withRequiredFaults(result: RunResult, unstarted: readonly NamedFault[]): RunResult {
  if (unstarted.length === 0) return result;
  const require = <Fault extends { readonly id?: string | undefined }>(fault: Fault): Fault =>
    unstarted.some(({ id }) => id === fault.id) ? { ...fault, optional: false } : fault;
  const input = result.scenario as ScenarioInput;
  const isDecided = result.outcome !== "holds" && result.outcome !== "inconclusive";
  return {
    ...result,
    scenario: { ...input, faults: input.faults?.map(require) } as Plain,
    faults: result.faults.map(require),
    ...(!isDecided && { outcome: "inert-fault", exitCode: exitCodeOf("inert-fault") }),
  };
}

/** An error in one line. The lines after the first one of a `ScriptError` are advice, and those of an assertion have its values. */
function summarize(error: unknown): string {
  const [first = "", ...rest] = describeThrown(error).split("\n");
  const values =
    error instanceof ScriptError ? [] : rest.filter((line) => !/^[\s^]*$|^\+ actual - expected/.test(line));
  return truncate([first, ...values].join(" ").replace(/\s+/g, " "), FAILURE_TEXT_MAX);
}

/** A script that returns while a step is under way has skipped whatever was to follow that step. */
function findFailure(
  end: ScriptEnd,
  { turns: { openStep }, namedSteps: { open } }: Pick<Parts, "turns" | "namedSteps">,
): { readonly error: unknown } | undefined {
  if (end.how !== "returned") return end;
  if (open !== undefined) {
    const message = `The script ended while sim.step(${JSON.stringify(open.name)}) was still under way. Await it.`;
    return { error: open.site.blame(new ScriptError("SCRIPT_NOT_AWAITED", message)) };
  }
  if (openStep === undefined) return undefined;
  const message = openStep.isAwaited
    ? `The script ended while ${openStep.name} was still under way. Await the function that calls it, and every step of a Promise.race().`
    : `${openStep.name} was not awaited. Simulated time passes only while the script awaits a step.`;
  return { error: openStep.site.blame(new ScriptError("SCRIPT_NOT_AWAITED", message)) };
}
