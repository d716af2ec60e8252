import type { KnownFailure } from "../../examine/failure/failure-ids.ts";
import { assumePromises } from "../../plans/assumed-promises.ts";
import { toLoadedScenario } from "../../examine/run-spec.ts";
import { surveyScenario } from "../../examine/discovery.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { inProcess, WorkerLostError, type Executor } from "./executor.ts";
import { Journal } from "./journal.ts";
import {
  findGaps,
  findStrides,
  RunIndex,
  createSweepPlan,
  selectShard,
  splitIntoBatches,
  withSoftware,
  withCode,
  type RunRange,
  type SearchFacts,
} from "./plan.ts";
import { createSweepResult, type SweepResult } from "./result.ts";
import { isUndecidedExit } from "../../lab/run/outcome.ts";
import type { RunEvent, SweepSource } from "./run-batch.ts";
import type { BatchResult } from "./statistics.ts";
import type { PlanMode } from "../strategies/strategies.ts";
import { findListSurvey } from "../strategies/pairs/pair-seeds.ts";
import { sharePairs } from "../strategies/pairs/recorded-flows.ts";
import { parseSeeds } from "../../runner/seeds.ts";
import { UNLIMITED_RUNS } from "./verdict.ts";
import type { Lengths } from "../../suite/incidents/choose-incidents.ts";
import { listVariants } from "../../plans/matrix-variants.ts";
import { describeSystem } from "../../suite/hits.ts";

export interface SweepScenarioOptions {
  /** `"1..200"`, `"7,nightly-3"`. */
  readonly seeds: string;
  /** `random` generates the faults of every seed; default `written`. */
  readonly plans?: PlanMode;
  /** Ends the sweep; what was done until then is in the result. */
  readonly signal?: AbortSignal;
  /** Called for each finished run. */
  readonly onRun?: (run: RunEvent) => void;
}

/** Remaining work of a sweep, for its executor. */
export interface SweepWork extends SweepSource {
  /** Runs that are still to be done. */
  readonly open: readonly RunRange[];
  /** True if the sweep continues an interrupted one. */
  readonly isResumed: boolean;
}

export interface SweepOptions extends SweepScenarioOptions, Pick<SweepSource, "local"> {
  /** Runs one part of several, as `2/4`; `faultline merge` makes the whole of all of them. */
  readonly shard?: string | undefined;
  /** File that logs finished batches, so that an interrupted sweep can resume. It remains after the sweep. */
  readonly journal?: string | undefined;
  /** @internal For each scenario, a hash of the modules that it imports. */
  readonly code?: readonly (string | undefined)[];
  /** @internal For each scenario of a search, what its accepted results and open cases say. */
  readonly accepted?: readonly { readonly known: readonly KnownFailure[]; readonly lengths: Lengths }[] | undefined;
  /** Resumes from the journal. */
  readonly resume?: boolean;
  /** Number of failed runs after which no new batch starts; 0 for no limit. */
  readonly bail?: number;
  /** Creates the executor; default: this process, one run after another. */
  readonly executor?: (work: SweepWork) => Executor | Promise<Executor>;
}

/** Thrown if the workers or the queue of a sweep fail before all seeds have run. */
export class SweepCutError extends Error {
  override name = "SweepCutError";
  readonly code: string;
  /** Results until then. */
  readonly result: SweepResult;
  constructor(result: SweepResult, cause: WorkerLostError) {
    super(cause.message, { cause });
    this.code = cause.code;
    this.result = result;
  }
}

/**
 * Runs scenarios with many seeds, and groups failures by their signature. The result does not depend on the machine:
 * any executor and any number of shards give the same bytes.
 *
 * @throws {ScenarioError} for an invalid scenario, and for invalid seeds.
 * @throws {SweepCutError} with the results so far, if the executor fails.
 */
export async function sweep(
  scenarios: readonly (LoadedScenario | ScenarioInput)[],
  options: SweepOptions,
): Promise<SweepResult> {
  const { seeds, plans = "written", shard, journal: path, local } = options;
  const loaded = scenarios
    .map((one) => assumePromises(toLoadedScenario(one)))
    .flatMap((one) => (plans === "search" ? one : listVariants(one)));
  const searches = plans === "search" ? await prepareSearches(loaded, options) : [];
  const plan = withCode(await withSoftware(createSweepPlan(loaded, { seeds, plans }, searches), loaded), options.code);
  const { total } = new RunIndex(plan);
  const earlier = options.resume === true && path !== undefined ? Journal.resume(path, plan) : undefined;
  const parts = [...(earlier?.parts ?? [])];
  const open = findGaps(selectShard(total, shard), parts);
  const work: SweepWork = {
    plan,
    scenarios: loaded,
    open,
    isResumed: earlier !== undefined,
    isBailing: options.bail === 1,
    ...(local && { local }),
  };
  const executor = await (options.executor ?? inProcess)(work);
  let lost: WorkerLostError | undefined;
  try {
    const journal = earlier?.journal ?? (path === undefined ? undefined : Journal.begin(path, plan));
    for await (const part of runBatches(splitIntoBatches(open, total, executor.batchMax), executor, options)) {
      journal?.add(part);
      executor.forget?.(part);
      parts.push(part);
    }
  } catch (error) {
    if (!(error instanceof WorkerLostError)) throw error;
    lost = error;
  } finally {
    await executor.close();
  }
  const result = createSweepResult(plan, parts, { spans: parts, shard });
  if (lost !== undefined) throw new SweepCutError(result, lost);
  return result;
}

/** A run costs as much as so many records before its first event. */
const START_COST = 2_000;

async function prepareSearches(
  scenarios: readonly LoadedScenario[],
  { seeds, accepted = [] }: SweepOptions,
): Promise<SearchFacts[]> {
  // If only a time limit ends the search, cheap scenarios get more runs than dear ones.
  const sharesTime = parseSeeds(seeds).count >= UNLIMITED_RUNS;
  const { findIncidentBase, withIncidentSurvey } = await import("../../suite/incidents/incident-base.ts");
  const { SearchSpace } = await import("../../plans/aimed/search-space.ts");
  const { Permit } = await import("../../plans/permit.ts");
  const { describeProbed, probeSurvey } = await import("../strategies/probed-survey.ts");
  const { planIncidents } = await import("../strategies/incidents/incident-seeds.ts");
  const { countOpeningRuns } = await import("../strategies/search-table.ts");
  const searches = [];
  const lists = [];
  const costs = [];
  for (const [index, loaded] of scenarios.entries()) {
    const { known = [], lengths } = accepted[index] ?? {};
    const { survey: faultless, unsited, result } = await surveyScenario(loaded);
    let survey = await probeSurvey(loaded, faultless);
    if (seeds.includes("incident")) survey = await withIncidentSurvey(loaded, survey);
    lists.push(await findListSurvey(loaded));
    costs.push(START_COST + result.counts.records);
    const space = new SearchSpace(loaded.scenario, survey, new Permit(loaded.scenario, survey));
    const incidents = planIncidents(findIncidentBase(loaded, survey), lengths);
    const targeted = new Set(space.targets.map(({ site }) => site));
    const forbidden = survey.sites.filter((site) => !targeted.has(site) && site.from !== site.to);
    const unreachable = [...forbidden.map(({ name }) => `${name} (no fault is permitted there)`), ...unsited];
    searches.push({
      ...space.describe(),
      ...(unreachable.length > 0 && { unreachable }),
      ...(incidents.length > 0 && { incidents }),
      ...(known.length > 0 && { known }),
      openingRuns: countOpeningRuns({ loaded, survey }),
      system: describeSystem(loaded.scenario, survey, describeProbed(loaded, survey)),
    });
  }
  const shared = sharePairs(lists);
  // Each seed of a list stands for certain pairs, which must not wait.
  const strides = sharesTime && lists.every((list) => list === undefined) ? findStrides(costs) : [];
  return searches.map((search, i) => ({
    ...search,
    ...(shared[i] && { list: shared[i] }),
    ...((strides[i] ?? 1) > 1 && { stride: strides[i] }),
  }));
}

/**
 * Runs batches concurrently, and yields their results in order of completion. After an abort or enough failures no
 * batch starts, but running ones still yield.
 *
 * @throws the executor's error, after the running batches have ended.
 */
export async function* runBatches(
  units: Iterable<RunRange>,
  executor: Executor,
  { signal, onRun, bail }: Pick<SweepOptions, "signal" | "onRun" | "bail"> = {},
): AsyncGenerator<BatchResult, void> {
  const waiting = units[Symbol.iterator]();
  const running = new Map<
    RunRange,
    Promise<{ readonly unit: RunRange; readonly part?: BatchResult; readonly error?: unknown }>
  >();
  let isOver = signal?.aborted === true;
  let lost: { readonly error: unknown } | undefined;
  let failures = 0;
  const stop = (): void => {
    isOver = true;
    executor.stop();
  };
  const hear = (run: RunEvent): void => {
    onRun?.(run);
    if (run.what !== "" && !isUndecidedExit(run.exitCode) && ++failures === bail) stop();
  };
  const begin = (): void => {
    while (!isOver && running.size < executor.width) {
      const next = waiting.next();
      if (next.done === true) return;
      const unit = next.value;
      const ended = executor.run(unit, hear).then(
        (part) => ({ unit, part }),
        (error: unknown) => ({ unit, error }),
      );
      running.set(unit, ended);
    }
  };
  signal?.addEventListener("abort", stop);
  try {
    begin();
    while (running.size > 0) {
      const { unit, part, error } = await Promise.race(running.values());
      running.delete(unit);
      if (part === undefined) {
        lost ??= { error };
        stop();
      } else if (part.from < part.to) yield part;
      begin();
    }
    if (lost !== undefined) throw lost.error;
  } finally {
    signal?.removeEventListener("abort", stop);
  }
}

/**
 * Runs a scenario at many seeds, one after another in this process, and groups failures by their signature.
 *
 * @remarks `faultline sweep` gives the same result, byte for byte, from all CPU cores of a machine.
 * @throws {ScenarioError} for an invalid scenario or invalid seeds.
 */
export function sweepScenario(
  scenario: LoadedScenario | ScenarioInput,
  options: SweepScenarioOptions,
): Promise<SweepResult> {
  return sweep([scenario], options);
}
