// The further runs that rules consult, and the repetitions of a run with more detail: its baseline, the same run for longer, and the same
// run with origins. Each is a function of the written scenario and the seed, and comes from one cache.
//
// `faultline run examples/billing/draft.yaml` shows how they are shared:
//
// 1. The run itself has late writes. A rule reads the baseline, to learn which calls the fence protects.
// 2. The rule asks which tasks made those calls. A run for a page has followed them. Any other is repeated, also for its explanation.
import { CalmLoadWatch, withProbers, type LoadModel } from "../../model/calm-load.ts";
import { USUAL_CALLS } from "../../service/calls/refusals.ts";
import type { Inquiry } from "../../trace/steps.ts";
import type { RecordedCode } from "../../lab/run/variables/record-variables.ts";
import type { BaselineReading, OtherRuns, Probe, ProbeResult, Reading } from "../../lab/checkers/other-runs.ts";
import type { RunExtension, RunHooks, Steering } from "../../lab/run/extension.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { runReliably, type ReliableRunOptions } from "../../lab/run/run-reliably.ts";
import { hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import type { Lesson } from "../../history/promises/learn.ts";
import { learnFromControls, type RunControl } from "./controls.ts";
import { createControlInputs } from "../../service/runs/promise-controls.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { ROUTINE } from "../../service/regular/regular-work.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { FOLLOWED_RECORDS_MAX, type FollowedTasks } from "../../trace/tasks/steps.ts";
import { createFollower, expectMoreRequests, noteExposure } from "./following.ts";
import { announceFirstRun } from "./first-runs.ts";
import { LongRuns } from "./long-runs.ts";
import { BASELINE_SEED, createBaselineInput, loadBaseline } from "../../service/runs/related-scenarios.ts";
import { RunCache } from "./run-cache.ts";
import { OWN_CALLS } from "../../service/regular/own-calls.ts";
import { USUAL } from "../../service/outages/usual.ts";
import { LEARNED_WORK } from "../../service/units/learn.ts";
import { analyseService } from "../../service/analyse-service.ts";
import type { EndedRun } from "../../service/runs/ended-run.ts";
import { takeTurn } from "./queue.ts";

const FOLLOWED_TASKS = {};
const LESSONS = { sharedAs: "promises" };
const LOADS = { sharedAs: "loads" };

type ReadBaseline = <Fold extends TraceListener, Value>(reading: Reading<Fold, Value>) => BaselineReading<Value>;

const withoutSubject: NonNullable<RunHooks["changeRule"]> = (rule) => ({
  ...rule,
  premises: () => "another run is being judged",
});

/** What the engine may ask of any baseline. Each baseline answers all of it, so that none is made twice. */
function listCommonReadings(): Reading<TraceListener, unknown>[] {
  const readings: object[] = [ROUTINE, USUAL, LEARNED_WORK, OWN_CALLS, USUAL_CALLS];
  return readings as Reading<TraceListener, unknown>[];
}

/** For the rules of a run that is being judged, and so has the turn. */
export function createOtherRuns(run: EndedRun): OtherRuns {
  return new RelatedRuns(run, runReliably);
}

/** For a caller outside any run. Each further run waits for its turn. */
export function openRelatedRuns(run: EndedRun): RelatedRuns {
  return new RelatedRuns(run, (loaded, options) => takeTurn(() => runReliably(loaded, options)));
}

/** The runs without faults, for a caller that asks before any run is judged. The rules of later runs find them in the cache. */
export function openSharedRuns(
  loaded: LoadedScenario,
  { seed, signal, files }: Pick<EndedRun, "seed" | "files"> & { readonly signal?: AbortSignal | undefined },
): OtherRuns {
  return openRelatedRuns({ loaded, seed, signal, files, digest: "", endTime: 0, recordCount: 0, isLive: false });
}

/** The further runs of one run. */
export class RelatedRuns implements OtherRuns {
  readonly confirmedRules: readonly string[];
  readonly #longRuns: LongRuns;
  readonly #run: EndedRun;
  readonly #cache: RunCache;
  readonly #start: typeof runReliably;

  constructor(run: EndedRun, start: typeof runReliably) {
    this.#run = run;
    this.#start = start;
    const { loaded, files, digest, signal, isLive } = run;
    const onFirstMiss = digest === "" || isLive ? undefined : () => announceFirstRun({ loaded, files, digest });
    this.#cache = new RunCache({ catalog: loaded.scenario.catalog, files, signal, onFirstMiss });
    this.#longRuns = new LongRuns(run, this.#cache, start);
    this.confirmedRules = run.confirmedRules ?? [];
  }

  readBaseline<Fold extends TraceListener, Value>(reading: Reading<Fold, Value>): Promise<BaselineReading<Value>> {
    const { loaded } = this.#run;
    const input = createBaselineInput(loaded);
    const name = JSON.stringify(input);
    return this.#cache.get(reading, name, async () => {
      const baseline = loadBaseline(loaded, input);
      const read = baseline && (await this.#runBaseline(baseline, reading));
      if (read === undefined) return { problem: "the scenario is invalid without its faults" };
      for (const common of listCommonReadings())
        if (this.#cache.peek(common, name) === undefined) this.#cache.set(common, name, read(common));
      return read(reading);
    });
  }

  async learnPromises(): Promise<ProbeResult<Lesson>> {
    const inputs = createControlInputs(this.#run.loaded);
    if (inputs === undefined) return { problem: "no workload has plain steps that read" };
    return this.#cache.get(LESSONS, JSON.stringify(inputs.calm), () =>
      learnFromControls(inputs, { scenario: this.#run.loaded.scenario, runControl: this.#runControl }),
    );
  }

  measureLoads(): Promise<ProbeResult<readonly LoadModel[]>> {
    const { loaded } = this.#run;
    const { finally: _, ...input } = withProbers(loaded.scenario, createBaselineInput(loaded));
    return this.#cache.get(LOADS, JSON.stringify(input), async (): Promise<ProbeResult<readonly LoadModel[]>> => {
      const watch = new CalmLoadWatch();
      await this.#runControl(input, { seed: BASELINE_SEED, hooks: watch.hooks, purpose: "writers probe" });
      const value = watch.read();
      return value.length > 0 ? { value } : { problem: "the scenario is invalid without its faults" };
    });
  }

  readonly #runControl: RunControl = async (input, { seed, hooks, purpose = "control" }) => {
    const { loaded, signal } = this.#run;
    const control = loadBaseline(loaded, input);
    if (control === undefined) return;
    await this.#start(control, {
      purpose,
      seed,
      analysis: analyseService({ isBaseline: true }),
      strict: false,
      extensions: [() => ({ ...hooks, changeRule: withoutSubject })],
      ...(signal && { signal }),
    });
  };

  probeLongRun<Value>(
    probe: Probe<Value>,
    likely?: Value,
    confirm?: (value: Value) => boolean,
  ): Promise<ProbeResult<Value>> {
    return this.#longRuns.probeOwn(probe, likely, confirm);
  }

  probeControl<Value>(probe: Probe<Value>): Promise<ProbeResult<Value>> {
    return this.#longRuns.probeControl(probe);
  }

  probeSharedControl<Value>(probe: Probe<Value>, period: Micros): Promise<ProbeResult<Value>> {
    return this.#longRuns.probeShared(probe, period);
  }

  peekSharedControl<Value>(probe: Probe<Value>, period: Micros): Value | undefined {
    return this.#longRuns.peekShared(probe, period);
  }

  async followTasks({ expectsFailure }: { readonly expectsFailure: boolean }): Promise<FollowedTasks | undefined> {
    const { loaded, digest, recordCount, isLive, readTasks } = this.#run;
    if (isLive || recordCount > FOLLOWED_RECORDS_MAX) return undefined;
    expectMoreRequests(loaded.scenario);
    const own = readTasks?.();
    if (own !== undefined) return own;
    const name = this.#nameRepetition();
    return this.#cache.getLatest(FOLLOWED_TASKS, name, async () => {
      const follower = createFollower({ hasSteps: true, hasLines: expectsFailure, listsMessages: true });
      const again = await this.#repeat(follower.extension, { keepTrace: expectsFailure, purpose: "trace of tasks" });
      noteExposure(loaded.scenario, follower);
      if (again.result.digest !== digest) return undefined;
      if (expectsFailure) this.#cache.keepRecorded(name, again);
      return follower.readTasks();
    });
  }

  /**
   * The same run with its records and their origins. The caller compares its digest. Its verdicts rest on that run alone.
   *
   * @param listsMessages  Whether the origins must have the messages, which only a failure needs.
   */
  async repeatWithOrigins({ listsMessages }: { readonly listsMessages: boolean }): Promise<FinishedRun> {
    const kept = this.#cache.takeRecorded(this.#nameRepetition());
    if (kept?.trace?.origins !== undefined) {
      const { messages: _, clockReads: __, ...withoutMessages } = kept.trace.origins;
      if (!listsMessages) kept.trace.origins = withoutMessages;
      return kept;
    }
    return this.#repeat(createFollower({ hasSteps: false, listsMessages }).extension, {
      keepTrace: true,
      purpose: "explanation",
    });
  }

  /** @returns `undefined` if the probes have changed the run. */
  async readCode(inquiry: Inquiry | undefined): Promise<RecordedCode | undefined> {
    const { VariableRecorder } = await import("../../lab/run/variables/record-variables.ts");
    const recorder = new VariableRecorder(this.#run.loaded, inquiry);
    const { result } = await this.#repeat(recorder.extension, { keepTrace: false, purpose: "explanation" });
    return result.digest === this.#run.digest ? recorder.finish() : undefined;
  }

  async #repeat(
    extension: RunExtension,
    { keepTrace, purpose }: Required<Pick<ReliableRunOptions, "keepTrace" | "purpose">>,
  ): Promise<FinishedRun> {
    const { loaded, seed, signal } = this.#run;
    const extensions = [extension];
    if (hasComparedStep(loaded.scenario))
      extensions.unshift((await import("../../races/races.ts")).followWrittenExperiment);
    return this.#start(loaded, {
      purpose,
      seed,
      strict: false,
      keepTrace,
      extensions,
      ...(signal && { signal }),
    });
  }

  /** A call that was never sent leaves no record, so two scenarios can differ in it and still have one digest. */
  #nameRepetition(): string {
    return `${this.#run.digest} ${JSON.stringify(createBaselineInput(this.#run.loaded))}`;
  }

  /** Makes a run without rules. @returns `undefined` if the scenario turns out to be invalid. */
  async #runBaseline(
    loaded: LoadedScenario,
    { view, followsTasks = false }: Pick<Reading<TraceListener, unknown>, "view" | "followsTasks">,
  ): Promise<ReadBaseline | undefined> {
    const follower = createFollower({ hasSteps: true, hasLines: false });
    let steering: Steering;
    const hooks: RunHooks = {
      views: [view, ...listCommonReadings().map((common) => common.view)],
      changeRule: withoutSubject,
      connect: (own) => (steering = own),
    };
    const { signal } = this.#run;
    // Following costs a third of a run, and saves a second baseline for the calls that clients wait for.
    const { workload, nodes } = loaded.scenario;
    const hasHandlers = workload.length > 0 && nodes.some(({ run }) => run !== undefined);
    const extensions = [() => hooks, ...(followsTasks || hasHandlers ? [follower.extension] : [])];
    try {
      const { result } = await this.#start(loaded, {
        purpose: "baseline",
        seed: BASELINE_SEED,
        analysis: analyseService({ isBaseline: true }),
        strict: false,
        extensions,
        ...(signal && { signal }),
      });
      noteExposure(loaded.scenario, follower);
      const { error, errors: [thrown] = [], endTime } = result;
      if (error !== undefined) return () => ({ problem: `the run without faults ended with the error ${error.code}` });
      if (signal?.aborted === true) return () => ({});
      const problem = thrown && { problem: `${thrown.node} had an uncaught error in the run without faults` };
      return (reading) => ({
        value: reading.read(steering.readView(reading.view), endTime, follower.readTasks()),
        ...problem,
      });
    } catch (error) {
      if (error instanceof ScenarioError) return undefined;
      throw error;
    }
  }
}
