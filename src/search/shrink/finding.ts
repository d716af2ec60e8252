import { assert } from "../../system/ports/errors.ts";
import { canonicalJson } from "../../trace/plain.ts";
import { hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import type { RunResult } from "../../trace/result.ts";
import { isServiceStack } from "../../runner/survey/fault-permissions.ts";
import { measureDisruption, withTimeToSettle } from "../../runner/plans/settling.ts";
import { toolVersion } from "../../lab/run/tool-version.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { hasGenerator } from "../../lab/scenario/timeline.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { canNoteOrigins } from "../../runner/explain-run.ts";
import { listLostPaths } from "./losses.ts";
import { isStartOrder } from "../../runner/plans/generate-plan.ts";
import { withFaults } from "./candidates.ts";
import { collectEvidence, type Evidence } from "./evidence.ts";
import { pinFiles, removeFaults } from "./refit.ts";
import { fingerprintOf } from "../findings/failure.ts";
import { shrink, type CandidateFailure, type ShrinkStep, type Shrunk } from "./shrink.ts";
import {
  asFound,
  nameOwnRule,
  nameShrunkScenario,
  type FindingOrigin,
  type Reduction,
  describeDraft,
} from "../findings/shrunk-file.ts";
import { createRerun, type Judge, type JudgedFailure, type Rerun } from "../findings/trial.ts";
import {
  createReference,
  hasAnomaly,
  isSound,
  listCollisions,
  withEvenLatency,
  type SearchedScenario,
  isCrowd,
} from "../strategies/sites/variations.ts";
import { runAlone } from "../../runner/run-alone.ts";
import { findWorkload } from "../../lab/catalog/lookups.ts";

const COLLISIONS_TRIED = 3;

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
}

export interface ShrinkLimits {
  /** Runs at most; default 500. */
  readonly runs?: number | undefined;
  /** Ends the shrinking, with the smallest scenario so far. */
  readonly signal?: AbortSignal | undefined;
  /** Called for each candidate that fails as the original did. */
  readonly onStep?: ((step: ShrinkStep) => void) | undefined;
  /** Called with each such candidate. */
  readonly onSmaller?: ((draft: Finding["input"]) => void) | undefined;
}

export interface FindingOptions extends ShrinkLimits {
  /** A run of the scenario at this seed, which then need not be repeated. */
  readonly known?: Required<FinishedRun> | undefined;
  readonly seed: string;
  readonly judge: Judge;
  /** The failure to keep; default the last one of the run. */
  readonly signature?: string | undefined;
  /** Default: the scenario, the seed and the rule. */
  readonly name?: string | undefined;
  /** For a run of a search: the scenario that was searched. */
  readonly searched?: SearchedScenario | undefined;
}

/**
 * Shrinks a failed run: its faults first, then its clients and requests. A searched stack keeps its nodes, which a fix may need.
 *
 * @returns `undefined` if the scenario does not fail so.
 */
export async function shrinkFailure(written: LoadedScenario, options: FindingOptions): Promise<Finding | undefined> {
  const { seed, judge, searched, runs: runsMax, signal, onStep, onSmaller } = options;
  const original = await runJudged(written, { judge, rerun: createRerun(seed), known: options.known });
  const signature = options.signature ?? original.failures.at(-1)?.failure.fingerprint;
  const runner = new CandidateRunner(written, { ...options, signature });
  const first = runner.select(original);
  if (first === undefined) return undefined;

  const start =
    runsMax === 0 ? undefined : ((await runner.findMilder()) ?? (await runner.dropLateFaults(original, first)));
  const target = start?.target ?? first;
  let best = start?.judged ?? original;
  const faultsBefore = written.scenario.faults.length;
  // The faults after the failure are no part of it, so their removal does not count as shrinking.
  const faultsTried = start?.isTrimmed === true ? countFaults(start.input) : faultsBefore;
  /** The candidates since `best` that failed in the same way. The shrinker keeps one of them, or none. */
  const failed = new Map<ScenarioInput, JudgedRun>();
  const name = options.name ?? nameShrunkScenario(written.scenario.name, seed, target.failure.what[0] ?? "");
  let shrinks = 0;
  const shrunk = await shrink({
    input: start?.input ?? written.input,
    target: toCandidateFailure(target),
    async attempt(input) {
      const judged = await runner.run(input, signal);
      if (judged === undefined) return "invalid";
      const failure = await runner.confirm(judged);
      if (failure === undefined || (lacksOperations(judged) && !lacksOperations(original))) return "passes";
      if (failure.identity === target.identity) failed.set(input, judged);
      return toCandidateFailure(failure);
    },
    ...(runsMax !== undefined && { runsMax }),
    ...(searched && {
      sites: searched.survey.sites.map((site) => site.name),
      keepsNodes: isServiceStack(searched.template.scenario, searched.survey),
    }),
    ...(signal && { signal }),
    ...(runner.isCluster && { findEvidence: () => runner.findEvidence(best) }),
    listLostPaths: () => listLostPaths(best.run.trace),
    onStep: (step, input) => {
      shrinks++;
      best = failed.get(input) ?? best;
      failed.clear();
      onStep?.(step);
      onSmaller?.(
        describeDraft(
          input,
          { name, seed, reduction: countFaults(input) < faultsTried ? "shrunk" : "not-shrunk" },
          target,
        ),
      );
    },
  });

  const reduction = findReduction(shrunk, { original: written.input, faultsTried });
  const earlier =
    reduction === "unchanged" && written.input.found?.seed === seed ? written.input.found.needs : undefined;
  const needs = earlier ?? [...shrunk.needs];
  const found = { seed, fingerprint: "-", version: toolVersion(), ...(needs.length > 0 && { needs }), reduction };
  const naming = (input: ScenarioInput): ScenarioInput => asFound(input, name, found);
  const { input, last } = await runner.finish(shrunk.input, { result: best.run.result, target, naming });
  const { thrown, identity, failure } = runner.select(last) ?? target;
  const { result, trace } = last.run;
  const fingerprint = thrown ? identity : fingerprintOf(result, trace);
  const kept = asFound(input, name, { ...found, fingerprint, ...nameOwnRule(result, failure) });
  return {
    input: kept,
    run: { result: { ...result, scenario: kept as RunResult["scenario"] }, trace },
    ...(thrown && { thrown }),
    faultsBefore,
    runs: shrunk.runs,
    shrinks,
    isMinimal: shrunk.isMinimal,
    isShrunk: reduction === "shrunk" || reduction === "minimal",
  };
}

function findReduction(
  { input, isMinimal, needs }: Shrunk,
  { original, faultsTried }: { readonly original: ScenarioInput; readonly faultsTried: number },
): Reduction {
  const areAllNeeded = (input.faults ?? []).every((fault) => isStartOrder(fault) || needs.includes(fault.id ?? ""));
  const hasFewer = countFaults(input) < countFaults(original);
  if (isMinimal || areAllNeeded || countFaults(input) < faultsTried) return hasFewer ? "shrunk" : "minimal";
  return original.found === undefined || hasFewer ? "not-shrunk" : "unchanged";
}

function countFaults({ faults = [] }: ScenarioInput): number {
  return faults.length;
}

/** A scenario that fails as the original does, and from which shrinking begins. */
interface Start {
  readonly input: ScenarioInput;
  readonly judged: JudgedRun;
  readonly target: JudgedFailure;
  /** True if it lacks only faults that cannot have mattered. */
  readonly isTrimmed?: boolean;
}

/** Runs changed forms of a failed scenario, and recognises its failure in them. */
class CandidateRunner {
  readonly #written: LoadedScenario;
  readonly #options: FindingOptions;
  /** The results of references, by their scenario. Many candidates share one. */
  readonly #references = new Map<string, RunResult>();
  readonly #evidence = new WeakMap<JudgedRun, Evidence>();

  constructor(written: LoadedScenario, options: FindingOptions) {
    this.#written = written;
    this.#options = options;
  }

  /** True if the faults belong to times and leaders, and not to the calls of single requests. */
  get isCluster(): boolean {
    const standing = this.#options.searched?.survey.cluster?.standing;
    return standing === "subject" || this.#written.scenario.workload.some(hasGenerator);
  }

  /** @param judged  A run with the failure. */
  findEvidence(judged: JudgedRun): Evidence {
    const failedAt = this.select(judged)?.failure.time ?? judged.run.result.endTime;
    const evidence = this.#evidence.get(judged) ?? collectEvidence(judged.loaded.scenario, judged.run, failedAt);
    this.#evidence.set(judged, evidence);
    return evidence;
  }

  /** @returns `undefined` for an invalid scenario. */
  async run(input: ScenarioInput, signal?: AbortSignal, notesOrigins = false): Promise<JudgedRun | undefined> {
    const { seed, judge } = this.#options;
    const { loaded } = checkScenario(input, this.#written.scenario.catalog);
    return loaded && runJudged(loaded, { judge, rerun: createRerun(seed, signal, { notesOrigins }) });
  }

  select({ failures }: JudgedRun): JudgedFailure | undefined {
    return failures.find(({ failure }) => failure.fingerprint === this.#options.signature);
  }

  /** The failure of a candidate, unless its reference shows that the candidate itself is at fault. */
  async confirm(judged: JudgedRun): Promise<JudgedFailure | undefined> {
    const { seed, searched, signal } = this.#options;
    const failure = signal?.aborted === true ? undefined : this.select(judged);
    if (failure === undefined || searched === undefined || hasAnomaly(judged.run.result)) return failure;
    const reference = createReference(judged.loaded, searched);
    if (reference === undefined) return failure;
    const key = JSON.stringify(reference.input);
    const options = { seed, strict: false, ...(signal && { signal }) };
    const result = this.#references.get(key) ?? (await runAlone(reference, options)).result;
    this.#references.set(key, result);
    return isSound(result, judged.run.result, searched) ? failure : undefined;
  }

  /** A scenario of the same search that fails in the same way with a milder cause. */
  async findMilder(): Promise<Start | undefined> {
    const { searched, signal } = this.#options;
    if (searched === undefined) return undefined;
    for (const input of listMilder(this.#written, searched)) {
      if (signal?.aborted === true) break;
      const judged = await this.run(input, signal);
      const target = judged && (await this.confirm(judged));
      if (judged !== undefined && target !== undefined) return { input, judged, target };
    }
    return undefined;
  }

  /** Drops the faults that began after the failure. That hardly ever loses it, so it is done even if the time is over. */
  async dropLateFaults(original: JudgedRun, { identity, failure }: JudgedFailure): Promise<Start | undefined> {
    const { input } = this.#written;
    const { faults = [] } = input;
    const late = original.run.result.faults.filter(({ startedAt }) => startedAt < 0 || startedAt > failure.time);
    const early = faults.filter((fault) => !late.some(({ id }) => id === fault.id));
    const candidates = early.length < faults.length ? [withFaults(input, early)] : [];
    if (this.isCluster) {
      const evidence = this.findEvidence(original);
      const pinned = pinFiles(input, evidence, { isExact: false });
      const idle = (pinned.faults ?? []).filter(
        (fault) => late.some(({ id }) => id === fault.id) || !(evidence.of(fault).hadEffect || isStartOrder(fault)),
      );
      if (idle.length > 0) candidates.unshift(removeFaults(pinned, idle, { evidence, timing: { closesGap: true } }));
      else if (canonicalJson(pinned) !== canonicalJson(input)) candidates.unshift(pinned);
    }
    for (const candidate of candidates) {
      const judged = await this.run(candidate);
      const target = judged && this.select(judged);
      if (judged === undefined || target?.identity !== identity) continue;
      if (!lacksOperations(judged) || lacksOperations(original))
        return { input: candidate, judged, target, isTrimmed: true };
    }
    return undefined;
  }

  /**
   * Makes the last run, under the finding's name and with what its explanation needs. The traces of a search are removed from the
   * scenario, as far as its failure stays.
   *
   * @param options.result  Of the shrunk scenario.
   */
  async finish(
    shrunk: ScenarioInput,
    options: { result: RunResult; target: JudgedFailure; naming: (input: ScenarioInput) => ScenarioInput },
  ): Promise<{ input: ScenarioInput; last: JudgedRun }> {
    const { result, target, naming } = options;
    const { searched } = this.#options;
    const notesOrigins = searched !== undefined && canNoteOrigins(result) && !hasComparedStep(this.#written.scenario);
    const strict = searched === undefined ? shrunk : withRequiredFaults(shrunk, result);
    const tidied = searched === undefined ? strict : withOwnSettings(strict, result, searched);
    if (canonicalJson(tidied) !== canonicalJson(strict)) {
      const last = await this.run(naming(tidied), undefined, notesOrigins);
      if (last !== undefined && this.select(last)?.identity === target.identity) return { input: tidied, last };
    }
    const last = await this.run(naming(strict), undefined, notesOrigins);
    assert(last !== undefined, "a scenario that the shrinker kept is valid");
    return { input: strict, last };
  }
}

/** Scenarios of a service that may fail in the same way without any fault. */
function listMilder({ scenario }: LoadedScenario, searched: SearchedScenario): ScenarioInput[] {
  const { faults, explore } = searched.template.scenario;
  if (searched.survey.cluster?.operations === "history" && searched.survey.cluster.standing === "subject") return [];
  if (scenario.faults.length <= faults.length || explore?.without.includes("collisions") === true) return [];
  return listCollisions(searched)
    .filter((colliding) => !isCrowd(colliding, searched.template))
    .slice(0, COLLISIONS_TRIED)
    .map(({ plan: _, ...colliding }) => withEvenLatency(colliding));
}

interface JudgedRun {
  readonly loaded: LoadedScenario;
  readonly run: Required<FinishedRun>;
  readonly failures: readonly JudgedFailure[];
}

async function runJudged(
  loaded: LoadedScenario,
  { judge, rerun, known }: Pick<FindingOptions, "judge" | "known"> & { readonly rerun: Rerun },
): Promise<JudgedRun> {
  const run = known ?? (await rerun(loaded));
  return { loaded, run, failures: (await judge.judge({ ...run, written: () => loaded }, rerun)).failures };
}

/** True if a workload's own rules find too little to judge. After a fix, such a scenario would be undecided for ever. */
function lacksOperations({ loaded: { scenario }, run }: JudgedRun): boolean {
  const generated = scenario.workload.filter(hasGenerator);
  const rules = generated.flatMap(({ kind }) => findWorkload(scenario, kind).rules ?? []).map(({ name }) => name);
  return run.result.verdicts.some(({ checker, verdict }) => verdict === "inconclusive" && rules.includes(checker));
}

function toCandidateFailure({ identity, failure }: JudgedFailure): CandidateFailure {
  return { fingerprint: identity, time: failure.time };
}

/** A kept fault that no longer acts must be noticed. */
function withRequiredFaults(input: ScenarioInput, { faults: outcomes }: RunResult): ScenarioInput {
  const faults = input.faults?.map((fault, i) => {
    const { optional: _, ...required } = fault;
    return (outcomes[i]?.touched ?? 0) > 0 ? required : fault;
  });
  return { ...input, ...(faults && { faults }) };
}

/** Takes back what the search changed for faults that are gone. The boot times stay. */
function withOwnSettings(
  input: ScenarioInput,
  result: RunResult,
  { template, survey }: SearchedScenario,
): ScenarioInput {
  if (!isServiceStack(template.scenario, survey) || template.input.plan?.vary !== undefined) return input;
  const own = withTimeToSettle(template, survey, measureDisruption(input.faults ?? [], template.scenario.catalog));
  const hasCrashed =
    result.errors !== undefined || result.verdicts.some((one) => one.checker === "no-failed-exit" && one.violation);
  const hasAllWorkloads = input.workload?.length === own.workload?.length;
  const workload = input.workload?.map((entry, i) =>
    hasAllWorkloads ? withSettlingOf(entry, own.workload?.[i] ?? {}, template.scenario) : entry,
  );
  const { explore, ...rest } = input;
  const { window, writeBack } = explore ?? {};
  const limits = { ...own.explore, ...(window && { window }), ...(writeBack !== undefined && { writeBack }) };
  const ownNodes = template.input.nodes.map((group, i) => {
    const stagger = input.nodes[i]?.stagger;
    return stagger === undefined ? group : { ...group, stagger };
  });
  return {
    ...rest,
    nodes: hasCrashed ? input.nodes : ownNodes,
    ...(workload && { workload }),
    ...(Object.keys(limits).length > 0 && { explore: limits }),
  };
}

type WorkloadInput = NonNullable<ScenarioInput["workload"]>[number];

/** A workload with the time to settle that another form of it has, or with none if that has none. */
function withSettlingOf(entry: WorkloadInput, source: object, scenario: Scenario): WorkloadInput {
  const key = entry.kind === undefined ? undefined : findWorkload(scenario, entry.kind).settling?.key;
  const kept = Object.entries(entry).filter(([name]) => name !== key);
  const settling = Object.entries(source).filter(([name]) => name === key);
  return Object.fromEntries([...kept, ...settling]);
}
