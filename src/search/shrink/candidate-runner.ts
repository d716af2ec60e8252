// Runs changed forms of a failed scenario, and recognises its failure in them.
import type { RunCache } from "../../examine/runs/run-cache.ts";
import { assert } from "../../ports/errors.ts";
import { hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import type { RunResult } from "../../results/result.ts";
import type { RunExtension } from "../../lab/run/extension.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import { dropFaults } from "../../lab/scenario/drop-faults.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { hasGenerator } from "../../lab/scenario/timeline.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { findWorkload } from "../../lab/pack/lookups.ts";
import { canNoteOrigins } from "../../examine/run-spec.ts";
import { createRerun, type Judge, type Rerun } from "../../runner/failures/trial.ts";
import type { JudgedFailure } from "../../examine/failure/signatures.ts";
import { listCollisions, withEvenLatency, type SearchedScenario, isCrowd } from "../../plans/variations.ts";
import { hasAnomaly, openControlCache, blameClients } from "../../examine/without.ts";
import { withFaults } from "./candidates.ts";
import { endAtViolation } from "../../runner/failures/early-end.ts";
import { readCourse, type Course } from "./course.ts";
import type { Attempt } from "./shrink.ts";
import { listTidyForms, withoutAbsentNodes } from "./tidy.ts";
import { isMissedAfterLoad } from "../strategies/overtime.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";

const COLLISIONS_TRIED = 3;
/** Starting and judging a run costs about as much as so many of its events. */
const START_EVENTS = 2_000;

export interface CandidateOptions {
  readonly seed: string;
  readonly judge: Judge;
  /** The failure to keep; default the last one of the run. */
  readonly signature?: string | undefined;
  /** Keeps the violation of this rule instead, although others come before it. */
  readonly rule?: string | undefined;
  /** For a run of a search: the scenario that was searched. */
  readonly searched?: SearchedScenario | undefined;
  /** Ends the shrinking, with the smallest scenario so far. */
  readonly signal?: AbortSignal | undefined;
  /** Gives each trial all the evidence that the original run needed, such as the long wait for stopped work. */
  readonly isThorough?: boolean;
}

export interface CandidateRun {
  readonly loaded: LoadedScenario;
  readonly run: Required<FinishedRun>;
  readonly failures: readonly JudgedFailure[];
  /** False if it ended at the violation, or at its deadline. */
  readonly isWhole: boolean;
}

/** A scenario that fails as the original does, and from which shrinking begins. */
export interface Start {
  readonly input: ScenarioInput;
  readonly judged: CandidateRun;
  readonly target: JudgedFailure;
}

/** The failure that is kept. Plain data. */
export interface Aim {
  readonly signature: string;
  /** The rule at whose violation a trial ends. */
  readonly rule: string | undefined;
  /** False if that rule has only left the run inconclusive. */
  readonly isViolated: boolean;
  /** Rules that may be broken before it. */
  readonly ignored: readonly string[];
  /** True if the original run had too little for the rules of its workloads, so that a candidate may too. */
  readonly lacksOperations: boolean;
  /** True if it ended before its stopped work could be seen. */
  readonly isCutShort: boolean;
}

/** Finds the failure to keep in the original run. @returns `undefined` if it does not fail so. */
export async function openRunner(
  written: LoadedScenario,
  options: CandidateOptions & { readonly known?: Required<FinishedRun> | undefined },
): Promise<{ readonly runner: CandidateRunner; readonly original: Start } | undefined> {
  const { seed, judge, signature, rule, known } = options;
  const rerun = createRerun(seed);
  const run = known ?? (await rerun(written));
  const ignored = rule === undefined ? [] : listOtherViolated(run.result, rule);
  const judged = await judgeRun(written, run, { judge, rerun, ignored });
  const target = judged.failures.findLast(({ failure }) =>
    rule === undefined ? failure.fingerprint === (signature ?? failure.fingerprint) : failure.what.includes(rule),
  );
  if (target === undefined) return undefined;
  const aim = {
    signature: target.failure.fingerprint,
    rule: readMainItem(target.failure) || undefined,
    isViolated: target.failure.outcome === "violated",
    ignored,
    lacksOperations: lacksOperations(judged),
    isCutShort: isCutShort(judged),
  };
  return { runner: new CandidateRunner(written, aim, options), original: { input: written.input, judged, target } };
}

export class CandidateRunner {
  readonly aim: Aim;
  /** The work of its trials so far. The further runs of their rules do not count, since a process may have those already. */
  events = 0;
  readonly #written: LoadedScenario;
  readonly #options: CandidateOptions;
  /** Many candidates share one control. */
  #controls: RunCache | undefined;
  readonly #courses = new WeakMap<CandidateRun, Course>();

  constructor(written: LoadedScenario, aim: Aim, options: CandidateOptions) {
    this.aim = aim;
    this.#written = written;
    this.#options = options;
  }

  /** True if the faults belong to times and leaders, and not to the calls of single requests. */
  get isTimed(): boolean {
    const { searched } = this.#options;
    const { workload, explore, faults } = this.#written.scenario;
    if (workload.some(hasGenerator) || explore?.tail !== undefined) return true;
    // Outside a search, only a storm has several generated faults.
    if (searched === undefined) return faults.filter(({ optional }) => optional).length > 1;
    return searched.survey.cluster?.role === "under-test";
  }

  /** @param judged  A run with the failure. */
  findCourse(judged: CandidateRun): Course {
    return this.#courses.getOrInsertComputed(judged, ({ loaded, run, isWhole }) => {
      const failedAt = this.select(judged)?.failure.time ?? run.result.endTime;
      return readCourse(loaded.scenario, run, { failedAt, hasEndedEarly: !isWhole });
    });
  }

  /** Runs a trial, which ends at the violation unless it must be whole. @returns `undefined` for an invalid scenario. */
  async run(
    input: ScenarioInput,
    { signal, isWhole = false, deadline }: Partial<Attempt> & { readonly signal?: AbortSignal | undefined } = {},
  ): Promise<CandidateRun | undefined> {
    const { seed, judge, searched } = this.#options;
    const { rule, ignored, isViolated } = this.aim;
    const { loaded } = checkScenario(input, this.#written.scenario.catalog);
    if (loaded === undefined) return undefined;
    const confirmedRules = rule === undefined || this.#options.isThorough === true ? [] : [rule];
    const rerun = createRerun(seed, signal, { purpose: "shrinking", proof: { confirmedRules } });
    // Freezing every message costs a third of a run, and can only bring about an error.
    const aimed = isViolated
      ? { proof: { confirmedRules, soughtRule: rule }, strict: false }
      : { proof: { confirmedRules } };
    const simulate = async (own: AbortSignal | undefined, extensions: RunExtension[]): Promise<CandidateRun["run"]> => {
      const run = await createRerun(seed, own, { purpose: "shrinking", extensions, ...aimed })(loaded);
      this.events += START_EVENTS + run.result.counts.events;
      return run;
    };
    // A crowd's failure is judged by the share of all its requests, and a comparison by further runs.
    const needsEnd = isWhole || hasComparedStep(loaded.scenario) || (searched && isCrowd(input, searched.template));
    if (rule !== undefined && needsEnd !== true) {
      const end = endAtViolation(rule, signal, deadline);
      const run = await simulate(end.signal, [end.extension]);
      if (end.isOverdue()) return { loaded, run, failures: [], isWhole: false };
      const judged = { ...(await judgeRun(loaded, run, { judge, rerun, ignored })), isWhole: !end.hasEnded() };
      // Another rule may take the early end itself for a failure.
      const isOwn = judged.failures.some(({ failure }) => readMainItem(failure) === rule);
      if (judged.isWhole || isOwn) return judged;
    }
    return judgeRun(loaded, await simulate(signal, []), { judge, rerun, ignored });
  }

  select({ failures }: CandidateRun): JudgedFailure | undefined {
    return failures.find(({ failure }) => failure.fingerprint === this.aim.signature);
  }

  /** True if a candidate has become too small: its report would not show the failure, or it would be inconclusive after a fix. */
  isTooSmall(judged: CandidateRun): boolean {
    if (isCutShort(judged) && !this.aim.isCutShort) return true;
    return judged.isWhole && lacksOperations(judged) && !this.aim.lacksOperations;
  }

  /** The failure of a candidate, unless its reference shows that the candidate itself is at fault. */
  async confirm(judged: CandidateRun): Promise<JudgedFailure | undefined> {
    const { searched, signal } = this.#options;
    const failure = signal?.aborted === true ? undefined : this.select(judged);
    if (failure === undefined || searched === undefined || hasAnomaly(judged.run.result)) return failure;
    if (isMissedAfterLoad(judged.loaded.scenario, judged.run.result, searched.survey)) return undefined;
    const failed = { written: judged.loaded, result: judged.run.result };
    const cache = (this.#controls ??= openControlCache(failed, signal));
    return (await blameClients(failed, searched, { signal, cache })) === undefined ? failure : undefined;
  }

  /** A scenario of the same search that fails in the same way with a milder cause. */
  async findMilder(): Promise<Start | undefined> {
    const { searched, signal } = this.#options;
    if (searched === undefined) return undefined;
    for (const input of listMilder(this.#written, searched)) {
      if (signal?.aborted === true) break;
      const judged = await this.run(input, { signal });
      const target = judged && (await this.confirm(judged));
      if (judged !== undefined && target !== undefined) return { input, judged, target };
    }
    return undefined;
  }

  /** Drops the faults that began after the failure. That hardly ever loses it, so it is done even if the time is over. */
  async dropLateFaults(original: CandidateRun, { identity, failure }: JudgedFailure): Promise<Start | undefined> {
    const { input } = this.#written;
    const { faults = [] } = input;
    const { result } = original.run;
    const late = listLateFaults(result, failure.time);
    if (late.length === 0) return undefined;
    const candidate = withFaults(input, dropFaults(faults, late, { run: result }));
    const judged = await this.run(candidate);
    const target = judged && this.select(judged);
    const isKept = judged !== undefined && target?.identity === identity && !this.isTooSmall(judged);
    return isKept ? { input: candidate, judged, target } : undefined;
  }

  /**
   * Makes the last run, under the finding's name and with what its explanation needs. The traces of a search and the names of nodes
   * that never ran are removed from the scenario, as far as its failure stays.
   */
  async finish(
    { input: shrunk, judged, target }: Start,
    naming: (input: ScenarioInput) => ScenarioInput,
  ): Promise<Start> {
    const { seed, judge, searched } = this.#options;
    const { rule, ignored } = this.aim;
    const { result, trace } = judged.run;
    const notesOrigins = canNoteOrigins(result) && !hasComparedStep(this.#written.scenario);
    const rerun = createRerun(seed, undefined, { notesOrigins });
    const forms = searched === undefined ? [shrunk] : listTidyForms(shrunk, result, searched);
    const present = withoutAbsentNodes(forms[0] ?? shrunk, { scenario: judged.loaded.scenario, trace });
    let last: Start | undefined;
    for (const input of present === undefined ? forms : [present, ...forms]) {
      const { loaded } = checkScenario(naming(input), this.#written.scenario.catalog);
      if (loaded === undefined) continue;
      const run = await rerun(loaded);
      let whole = await judgeRun(loaded, run, { judge, rerun, ignored });
      // The trial has not shown the end of its run, at which another rule may cite an earlier record.
      if (this.select(whole) === undefined && rule !== undefined && !judged.isWhole && input === forms.at(-1))
        whole = await judgeRun(loaded, run, { judge, rerun, ignored: listOtherViolated(run.result, rule) });
      last = { input, judged: whole, target: this.select(whole) ?? target };
      if (this.select(whole)?.identity === target.identity) break;
    }
    assert(last !== undefined, "a scenario that the shrinker kept is valid");
    return last;
  }
}

/** The ids of the faults that had not started by a time. */
export function listLateFaults({ faults }: RunResult, time: number): string[] {
  return faults.flatMap(({ id, startedAt }) => (startedAt < 0 || startedAt > time ? id : []));
}

/** Scenarios of a service that may fail in the same way without any fault. */
function listMilder({ scenario }: LoadedScenario, searched: SearchedScenario): ScenarioInput[] {
  const { faults, explore } = searched.template.scenario;
  if (searched.survey.cluster?.operations === "history" && searched.survey.cluster.role === "under-test") return [];
  if (scenario.faults.length <= faults.length || explore?.without.includes("collisions") === true) return [];
  return listCollisions(searched)
    .filter((colliding) => !isCrowd(colliding, searched.template))
    .slice(0, COLLISIONS_TRIED)
    .map(({ plan: _, ...colliding }) => withEvenLatency(colliding));
}

function listOtherViolated({ verdicts }: RunResult, rule: string): string[] {
  return verdicts.flatMap(({ checker, violation }) => (violation === undefined || checker === rule ? [] : checker));
}

/** @param options.ignored  Rules whose violations do not count. */
async function judgeRun(
  loaded: LoadedScenario,
  run: Required<FinishedRun>,
  { judge, rerun, ignored }: { readonly judge: Judge; readonly rerun: Rerun; readonly ignored: readonly string[] },
): Promise<CandidateRun> {
  const verdicts = run.result.verdicts.filter(({ checker }) => !ignored.includes(checker));
  const trial = { ...run, result: { ...run.result, verdicts }, written: () => loaded };
  return { loaded, run, failures: (await judge.judge(trial, rerun)).failures, isWhole: true };
}

function isCutShort({ run }: CandidateRun): boolean {
  return run.result.verdicts.some(({ violation }) => violation?.facts?.isCutShort === true);
}

/** True if a workload's own rules find too little to judge. */
function lacksOperations({ loaded: { scenario }, run }: CandidateRun): boolean {
  const generated = scenario.workload.filter(hasGenerator);
  const rules = generated.flatMap(({ kind }) => findWorkload(scenario, kind).rules ?? []).map(({ name }) => name);
  return run.result.verdicts.some(({ checker, verdict }) => verdict === "inconclusive" && rules.includes(checker));
}
