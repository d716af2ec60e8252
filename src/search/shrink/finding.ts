// From a failed run to a finding. Shrinking can pause after each of its stages, and go on later in any process.
import type { RunResult } from "../../results/result.ts";
import { isServiceStack } from "../../survey/fault-permissions.ts";
import { toolVersion } from "../../lab/run/tool-version.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { listTestedFaults } from "../../lab/scenario/start-order.ts";
import { fingerprintOf } from "../../examine/failure/failure.ts";
import { nameGeneratedFaults } from "../../plans/generated-faults.ts";
import type { Disruption } from "../../plans/harshness.ts";
import {
  asFound,
  nameOwnRule,
  nameShrunkScenario,
  type FindingOrigin,
  type Reduction,
  describeDraft,
  nameBaseFile,
} from "../findings/shrunk-file.ts";
import type { JudgedFailure } from "../../examine/failure/signatures.ts";
import { isExplained, listDisruptions, withPausesForRestarts } from "../strategies/disruptions.ts";
import {
  CandidateRunner,
  listLateFaults,
  openRunner,
  type Aim,
  type CandidateOptions,
  type CandidateRun,
  type Start,
} from "./candidate-runner.ts";
import { listLostPaths } from "./losses.ts";
import {
  shrink,
  type CandidateFailure,
  type ShrinkProgress,
  type ShrinkStage,
  type ShrinkStep,
  type Shrunk,
} from "./shrink.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";

/** A failure, reduced to an ordinary scenario. */
export interface Finding {
  /** Its `found` has the seed and the fingerprint. */
  readonly input: ScenarioInput & { readonly found: FindingOrigin };
  readonly run: Required<FinishedRun>;
  /** The error that a test's own judge threw for this run. */
  readonly thrown?: JudgedFailure["thrown"];
  readonly faultsBefore: number;
  readonly runs: number;
  /** Number of smaller scenarios that failed in the same way. */
  readonly shrinks: number;
  /** True if no fault can be removed; false if the run limit was reached or the user interrupted. */
  readonly isMinimal: boolean;
  /** False if shrinking ended before it had removed a fault that preceded the failure, or shown that all of those are needed. */
  readonly isShrunk: boolean;
  /** Absent for the finding of a pair, which is not shrunk. */
  readonly state?: ShrinkState;
}

/** All that shrinking needs to go on. Plain data. */
export interface ShrinkState {
  /** The smallest scenario so far, without the finding's name. */
  readonly input: ScenarioInput;
  readonly aim: Aim;
  readonly progress: ShrinkProgress;
  readonly faultsBefore: number;
  /** The same without the faults after the failure. Their removal does not count as shrinking. */
  readonly faultsTried: number;
  /** The events of the original run. */
  readonly events: number;
  readonly shrinks: number;
  /** In the search of a cluster: each set of disruptions that was seen to be enough for the failure. */
  readonly causes: readonly (readonly Disruption[])[];
}

export interface ShrinkLimits {
  /** Runs at most; default 500. */
  readonly runs?: number | undefined;
  /** True limits the trials to the work of about fifteen runs like the original one. Every machine then gets the same finding. */
  readonly limitsEvents?: boolean | undefined;
  /** The last stage; default `polish`. */
  readonly goal?: ShrinkStage | undefined;
  /** Ends the shrinking, with the smallest scenario so far. */
  readonly signal?: AbortSignal | undefined;
  /** Called for each candidate that fails as the original did. */
  readonly onStep?: ((step: ShrinkStep) => void) | undefined;
  /** Called with each such candidate. */
  readonly onSmaller?: ((draft: Finding["input"]) => void) | undefined;
}

export interface FindingOptions extends ShrinkLimits, CandidateOptions {
  /** A run of the scenario at this seed, which then need not be repeated. */
  readonly known?: Required<FinishedRun> | undefined;
  /** Default: the scenario, the seed and the rule. */
  readonly name?: string | undefined;
  /** The ids of the faults that must keep their times. */
  readonly writtenIds?: readonly string[] | undefined;
  /** Of an earlier finding, whose `state.input` the scenario is. */
  readonly earlier?: ShrinkState | undefined;
  /** Present in the search of a cluster: the causes of the findings with this signature. A failure with one of those is no finding. */
  readonly knownCauses?: ShrinkState["causes"] | undefined;
}

/** With `limitsEvents`. A storm that fails may be much shorter than a usual one, so the limit has a minimum. */
const EVENTS = { perOriginal: 15, min: 400_000 };

/**
 * Shrinks a failed run: its faults first, then its clients and requests. A searched stack keeps its nodes, which a fix may need.
 *
 * @returns `undefined` if the scenario does not fail so, or for a known cause.
 */
export async function shrinkFailure(written: LoadedScenario, options: FindingOptions): Promise<Finding | undefined> {
  const { seed, earlier, knownCauses } = options;
  const begun = await (earlier === undefined ? begin(written, options) : resume(written, earlier, options));
  if (begun === undefined) return undefined;
  const { runner, start, faultsTried, events } = begun;
  const faultsBefore = earlier?.faultsBefore ?? written.scenario.faults.length;
  const what = readMainItem(start.target.failure);
  const name = options.name ?? nameShrunkScenario(written.scenario.name, seed, what);
  const { shrunk, best, shrinks } = await runTrials(runner, start, { ...options, name, faultsTried, events });

  const causes = knownCauses === undefined ? [] : await listCauses(runner, best, options);
  if (causes.some((cause) => isExplained(cause, knownCauses ?? []))) return undefined;
  const reduction = findReduction(shrunk, { isFinding: written.input.found !== undefined, faultsBefore, faultsTried });
  const former = written.input.found?.seed === seed ? written.input.found : undefined;
  const own = { ...shrunk, unfinished: !shrunk.progress.finished.includes("cause") };
  const { needs = [], runsWithout = {}, unfinished = false } = (reduction === "unchanged" && former) || own;
  const evidence = {
    faultsBefore: former?.faultsBefore ?? faultsBefore,
    ...(unfinished && { unfinished }),
    ...(needs.length > 0 && !unfinished && { needs: [...needs] }),
    ...(Object.keys(runsWithout).length > 0 && { runsWithout }),
  };
  const generated = nameGeneratedFaults(best.judged.loaded);
  const found = {
    seed,
    fingerprint: "-",
    version: toolVersion(),
    ...evidence,
    ...generated,
    ...nameBaseFile(written),
    reduction,
  };
  const last = await runner.finish(best, (input) => asFound(input, name, found));
  // Trials wait less than the last run, and may have turned stopped work into a long outage.
  if (isProvisional(best.judged) && runner.select(last.judged) === undefined)
    return shrinkFailure(written, { ...options, known: undefined, isThorough: true });
  const { thrown, crash } = last.target;
  const { result, trace } = last.judged.run;
  const input = asFound(last.input, name, { ...found, ...nameFailure(last), ...(crash !== undefined && { crash }) });
  const { runs, isMinimal, progress } = shrunk;
  return {
    input,
    run: { result: { ...result, scenario: input as RunResult["scenario"] }, trace },
    ...(thrown && { thrown }),
    faultsBefore,
    runs,
    shrinks,
    isMinimal,
    isShrunk: reduction === "shrunk" || reduction === "minimal",
    state: { input: shrunk.input, aim: runner.aim, progress, faultsBefore, faultsTried, events, shrinks, causes },
  };
}

function isProvisional({ run }: CandidateRun): boolean {
  return run.result.verdicts.some(({ violation }) => violation?.facts?.isProvisional === true);
}

interface Beginning extends Pick<ShrinkState, "faultsTried" | "events"> {
  readonly runner: CandidateRunner;
  readonly start: Start;
}

async function begin(written: LoadedScenario, options: FindingOptions): Promise<Beginning | undefined> {
  const opened = await openRunner(written, options);
  if (opened === undefined) return undefined;
  const { runner, original } = opened;
  const { result } = original.judged.run;
  const faultsTried = result.faults.length - listLateFaults(result, original.target.failure.time).length;
  const sizes = { faultsTried, events: result.counts.events };
  if (options.runs === 0) return { runner, start: original, ...sizes };
  // A storm loses its late faults together with its time.
  const trim = (): Promise<Start | undefined> | undefined =>
    runner.isTimed ? undefined : runner.dropLateFaults(original.judged, original.target);
  return { runner, start: (await runner.findMilder()) ?? (await trim()) ?? original, ...sizes };
}

async function resume(
  written: LoadedScenario,
  { input, aim, faultsTried, events }: ShrinkState,
  options: FindingOptions,
): Promise<Beginning | undefined> {
  const runner = new CandidateRunner(written, aim, options);
  const judged = await runner.run(input);
  const target = judged && runner.select(judged);
  return judged && target && { runner, start: { input, judged, target }, faultsTried, events };
}

async function runTrials(
  runner: CandidateRunner,
  start: Start,
  options: FindingOptions & Pick<ShrinkState, "faultsTried" | "events"> & { readonly name: string },
): Promise<{ readonly shrunk: Shrunk; readonly best: Start; readonly shrinks: number }> {
  const { seed, name, searched, earlier, faultsTried, runs: runsMax, goal, signal, onStep, onSmaller } = options;
  const { target } = start;
  const eventsMax =
    options.limitsEvents === true ? Math.max(EVENTS.min, EVENTS.perOriginal * options.events) : Infinity;
  let best = start.judged;
  let shrinks = earlier?.shrinks ?? 0;
  /** The candidates since `best` that failed in the same way. The shrinker keeps one of them, or none. */
  const failed = new Map<ScenarioInput, CandidateRun>();
  const shrunk = await shrink({
    input: start.input,
    target: toCandidateFailure(target),
    async attempt(input, attempt) {
      const judged = await runner.run(input, { ...attempt, signal });
      if (judged === undefined) return "invalid";
      const failure = await runner.confirm(judged);
      if (failure === undefined || runner.isTooSmall(judged)) return "passes";
      // A control is never kept, and its records would pile up.
      if (failed.size > 1) failed.delete(failed.keys().next().value as ScenarioInput);
      if (failure.identity === target.identity) failed.set(input, judged);
      return toCandidateFailure(failure);
    },
    goal,
    progress: earlier?.progress,
    ...(runsMax !== undefined && { runsMax }),
    ...(searched && {
      sites: searched.survey.sites.map((site) => site.name),
      keepsNodes: isServiceStack(searched.template.scenario, searched.survey),
    }),
    ...(signal && { signal }),
    hasEventsLeft: () => runner.events < eventsMax,
    isTimed: runner.isTimed,
    written: options.writtenIds,
    findCourse: () => runner.findCourse(best),
    listLostPaths: () => listLostPaths(best.run.trace),
    onStep: (step, input) => {
      shrinks++;
      best = failed.get(input) ?? best;
      failed.clear();
      onStep?.(step);
      const reduction = countFaults(input) < faultsTried ? "shrunk" : "not-shrunk";
      onSmaller?.(describeDraft(input, { name, seed, reduction }, target));
    },
  });
  return { shrunk, best: { input: shrunk.input, judged: best, target }, shrinks };
}

/** The disruptions of the remaining faults, and milder ones that show the failure too. */
async function listCauses(
  runner: CandidateRunner,
  { input, judged, target }: Start,
  { signal }: FindingOptions,
): Promise<Disruption[][]> {
  const { faultKinds } = judged.loaded.scenario.catalog;
  const paused = signal?.aborted === true ? undefined : withPausesForRestarts(input, judged.run.result);
  const milder = paused && (await runner.run(paused, { signal }));
  const stays = milder !== undefined && runner.select(milder)?.identity === target.identity;
  return [input, ...(stays ? [milder.loaded.input] : [])].map((one) => listDisruptions(one, faultKinds));
}

/** In a run that breaks several rules, the fingerprint is that of the finding's own one. */
function nameFailure({ judged, target }: Start): Pick<FindingOrigin, "fingerprint" | "rule"> {
  const { result, trace } = judged.run;
  const { rule } = nameOwnRule(result, target.failure);
  const verdicts = result.verdicts.filter(({ checker }) => checker === (rule ?? checker));
  const fingerprint = target.thrown ? target.identity : fingerprintOf({ ...result, verdicts }, trace);
  return { fingerprint, ...(rule !== undefined && { rule }) };
}

/** @param before.isFinding  True if the original scenario was a finding already. */
function findReduction(
  { input, isMinimal, needs }: Shrunk,
  before: Pick<ShrinkState, "faultsBefore" | "faultsTried"> & { readonly isFinding: boolean },
): Reduction {
  const hasFewer = countFaults(input) < before.faultsBefore;
  if (isMinimal || areAllNeeded(input, needs) || countFaults(input) < before.faultsTried)
    return hasFewer ? "shrunk" : "minimal";
  return !before.isFinding || hasFewer ? "not-shrunk" : "unchanged";
}

/** True if the cause of a failure is established. */
function areAllNeeded(input: ScenarioInput, needs: readonly string[] = []): boolean {
  return listTestedFaults(input).every(({ id = "" }) => needs.includes(id));
}

function countFaults({ faults = [] }: ScenarioInput): number {
  return faults.length;
}

function toCandidateFailure({ identity, failure }: JudgedFailure): CandidateFailure {
  return { fingerprint: identity, time: failure.time };
}
