// The simulations of a suite. A worker does each as one job, from plain data to plain data, and keeps nothing but its caches.
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { STORM_ROW, WRITTEN_ROW } from "../lab/scenario/suite-schema.ts";
import {
  nameFailedCalls,
  identifyFailures,
  type IdentifiedFailure,
  type KnownFailure,
} from "../examine/failure/failure-ids.ts";
import { addFaultNeeds } from "../examine/failure/fault-needs.ts";
import { withAllRulesJudged, recheck } from "../plans/generate-plan.ts";
import { SURVEY_SEED, type Survey } from "../survey/survey.ts";
import { nearest } from "../text/nearest.ts";
import { watchSimulations, type Simulation } from "../lab/run/simulations.ts";
import type { RunResult } from "../results/result.ts";
import type { WorkCount } from "../results/work-counts.ts";
import { chooseIncidents } from "./incidents/choose-incidents.ts";
import { findIncidentBase } from "./incidents/incident-base.ts";
import {
  learnPromises,
  playTiming,
  playWritten,
  readUsual,
  writeOutControl,
  type IncidentRun,
} from "./incidents/incident-run.ts";
import { judgeLoad, judgeResult, judgeTiming } from "./incidents/judge-timing.ts";
import { listIncidentCounts, VERDICT_WORDS } from "./incidents/row-words.ts";
import { fitRemedies } from "./incidents/fit-remedies.ts";
import { nameTimingSeed, parseShortSeed, parseTimingSeed, shortenSeed } from "./incidents/timings.ts";
import type { Incident } from "./incidents/incident.ts";
import { findShownPart, joinParts, playParts } from "./sweep-parts.ts";
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import { readAccepted } from "./accepted-file.ts";
import { compareCosts, describeMove } from "./compare.ts";
import { findMargins } from "./conditions.ts";
import { measureCost } from "./row-cost.ts";
import { listAllKnownFailures } from "./known-failures.ts";
import { listHits } from "./hits.ts";
import { nameControlSeed } from "../history/promises/control-seeds.ts";
import { planSuite } from "./plan-suite.ts";
import type { Accepted, Margins, PlannedRow, TimingOutcome } from "./suite.ts";
import {
  isShrunk,
  sketchTiming,
  writeTimeline,
  type ExplainedTiming,
  type JobWatch,
  type WrittenTiming,
} from "./timeline-jobs.ts";
import { exportSharedRuns, importSharedRuns } from "../examine/runs/run-cache.ts";
import { COVERAGE_VARIABLE } from "./coverage/coverage.ts";
import type { ExplainStorm } from "./storm-story.ts";
import { failsWithout } from "../examine/without.ts";

export interface TimingJob {
  readonly row: PlannedRow;
  readonly timing: number;
  readonly survey: Survey | undefined;
  /** The answer of the job `baseline`. Without it, the worker makes those runs itself. */
  readonly sharedRuns?: string | undefined;
  /** The accepted failures. */
  readonly known: readonly KnownFailure[];
  /** True if its failures will be stored, with the kinds of fault that they need. */
  readonly isUpdate?: boolean;
  /** See {@link IncidentBase.acceptedPromises}. */
  readonly promises?: PlannedRow["promises"];
  /** True if the row has an accepted result. A failure is then no reason to leave it out. */
  readonly isAccepted?: boolean;
  /** True if the ids of its failures are only shown, so that an interrupted job may leave them rough. */
  readonly mayLackIds?: boolean;
  /** See {@link Incident.onlyBreaks}. */
  readonly onlyBreaks?: readonly string[];
  /** The failures of the row's earlier timings, which need no second proof. */
  readonly confirmed: readonly { readonly rule: string; readonly id: string }[];
  /** The same for lost and repeated work. */
  readonly confirmedCounts?: readonly WorkCount[];
  /** The failures of the row's earlier timings, by their {@link PlayedTiming.failureKey}. */
  readonly identified?: readonly { readonly key: string; readonly failures: readonly IdentifiedFailure[] }[];
}

export interface PlayedTiming {
  readonly outcome: TimingOutcome;
  /** The run as an ordinary scenario. */
  readonly written: ScenarioInput;
  /** What its replay repeats. */
  readonly identity: Pick<RunResult, "digest" | "outcome" | "files">;
  /** Of the first timing of written faults. */
  readonly result?: RunResult;
  /** See {@link nameFailedCalls}. */
  readonly failureKey?: string | undefined;
}

/** The simulation that a job is making. */
export interface JobProgress extends Simulation {
  /** Present once a timing has failed for certain. It stands if the job is interrupted, but its ids lack their calls and lines. */
  readonly failed?: PlayedTiming | undefined;
}

interface TimingWatch extends JobWatch {
  readonly onFailed: (failed: PlayedTiming) => void;
}

const SUITE_JOBS = {
  plan: planSuite,
  baseline: makeSharedRuns,
  timing: runTiming,
  replay: replayTiming,
  timeline: writeTimeline,
  sketch: sketchTiming,
  input: readInput,
};

type Jobs = typeof SUITE_JOBS;

export type JobOf<Type extends keyof Jobs> = Parameters<Jobs[Type]>[1];
export type AnswerOf<Type extends keyof Jobs> = Awaited<ReturnType<Jobs[Type]>>;

/** Has a job done, here or in a worker. @returns `undefined` after an interruption. */
export type DoJob = <Type extends keyof Jobs>(
  type: Type,
  job: JobOf<Type>,
  onProgress?: (progress: JobProgress) => void,
) => Promise<AnswerOf<Type> | undefined>;

export function createLocalJobs(loaded: LoadedScenario, signal: AbortSignal, explainStorm?: ExplainStorm): DoJob {
  return async (type, job, onProgress) => {
    const counter = process.env[COVERAGE_VARIABLE] === "on" ? await import("./coverage/count.ts") : undefined;
    await counter?.startCounting();
    let failed: PlayedTiming | undefined;
    const onFailed = (played: PlayedTiming): void => {
      // An interrupted proof has found no objection, and proves nothing.
      if (!signal.aborted) failed ??= played;
    };
    const unwatch = watchSimulations({ onProgress: (simulation) => onProgress?.({ ...simulation, failed }) });
    try {
      const answer = await SUITE_JOBS[type](loaded, job as never, { signal, explainStorm, onFailed });
      // An interrupted storm still has its smallest run so far.
      if (signal.aborted && !(type === "timeline" && isShrunk(answer as ExplainedTiming))) return undefined;
      const hasCoverage = counter !== undefined && (type === "timing" || type === "plan");
      return (hasCoverage ? { ...(answer as object), coverage: await counter.takeCoverage() } : answer) as never;
    } finally {
      unwatch();
    }
  };
}

/** Has the runs without faults made once, before the first timing of an incident, and gives their results to every timing. */
export function withSharedRuns(doJob: DoJob, onShared?: (sharedRuns: string | undefined) => void): DoJob {
  let shared: Promise<string | undefined> | undefined;
  return (type, job, onProgress) => {
    const { row, survey } = job as Partial<TimingJob>;
    if (type !== "timing" || survey === undefined || row?.name === WRITTEN_ROW) return doJob(type, job, onProgress);
    shared ??= doJob("baseline", { survey }, onProgress);
    // After an interruption, this job has no answer either.
    return shared.then((sharedRuns) => {
      onShared?.(sharedRuns);
      return doJob(type, { ...job, sharedRuns }, onProgress);
    });
  };
}

async function makeSharedRuns(
  loaded: LoadedScenario,
  { survey }: { readonly survey: Survey },
  { signal }: JobWatch,
): Promise<string> {
  const base = findIncidentBase(loaded, survey);
  const options = { seed: SURVEY_SEED, signal };
  if (base.obstacle === undefined) await readUsual(base, options);
  await learnPromises(base, options);
  return exportSharedRuns(loaded.scenario.catalog);
}

async function runTiming(given: LoadedScenario, job: TimingJob, watch: TimingWatch): Promise<PlayedTiming> {
  const loaded = job.isUpdate === true || job.known.length > 0 ? withAllRulesJudged(given) : given;
  if (job.sharedRuns !== undefined) importSharedRuns(loaded.scenario.catalog, job.sharedRuns);
  if (job.row.control !== undefined) return runControl(loaded, job, watch);
  const parts = await playParts(
    (part, finishedSites) => runPart(loaded, { ...job, timing: job.timing + part - 1, finishedSites }, watch),
    { readBreaks: ({ outcome }) => (watch.signal.aborted ? undefined : outcome.breaks) },
  );
  const outcomes = parts.map(({ outcome }) => outcome);
  const shown = parts[outcomes.indexOf(findShownPart(outcomes))] as PlayedTiming;
  return { ...shown, outcome: joinParts(outcomes) };
}

/** A control is the same run without faults, so its failure needs no further proof. It has no costs. */
async function runControl(loaded: LoadedScenario, job: TimingJob, { signal }: JobWatch): Promise<PlayedTiming> {
  const base = { ...findIncidentBase(loaded, job.survey as Survey), acceptedPromises: job.promises };
  const seed = nameControlSeed(job.row.control ?? "");
  const written = writeOutControl(base, seed) as LoadedScenario;
  const { trial } = await playWritten(written, { seed, strict: false, signal });
  const { result } = trial;
  const verdict = judgeResult(result, []);
  const failures =
    verdict.verdict === "failed" ? await identifyFailures(trial, { written, known: job.known, signal }) : [];
  const isRefused = job.row.control === "calm" && failures.some(({ known }) => known.length === 0);
  const advice = ["A failure without faults cannot be accepted. Fix it, or deny its promise under the key promises."];
  const outcome = { ...verdict, seed, failures, judged: [], ...(isRefused && { exitCode: result.exitCode, advice }) };
  return { outcome, written: written.input, identity: identifyRun(result) };
}

function identifyRun({ digest, outcome, files }: RunResult): PlayedTiming["identity"] {
  return { digest, outcome, ...(files && { files }) };
}

async function runPart(
  loaded: LoadedScenario,
  job: TimingJob & Pick<Incident, "finishedSites">,
  watch: TimingWatch,
): Promise<PlayedTiming> {
  const { row, timing, survey, known, confirmed, confirmedCounts, identified = [] } = job;
  const { signal } = watch;
  const base =
    row.name === WRITTEN_ROW
      ? undefined
      : { ...findIncidentBase(loaded, survey as Survey), acceptedPromises: job.promises };
  const incident = base && chooseIncidents(base, new Map([[row.name, row]])).find(({ name }) => name === row.name);
  const subject = base &&
    incident && {
      base,
      incident: {
        ...incident,
        onlyBreaks: job.onlyBreaks,
        finishedSites: job.finishedSites,
        ...(job.isAccepted === true && { unless: undefined }),
      },
    };
  const seed = subject ? nameTimingSeed(row.name, timing) : String(timing);
  // Freezing every message costs a third of a run, and one timing shows whether a program changes them.
  const options = {
    seed,
    strict: timing === 1,
    proof: { confirmedRules: confirmed.map(({ rule }) => rule), confirmedCounts },
    signal,
  };
  const run = await (subject
    ? playTiming(subject.base, { incident: subject.incident, timing }, options)
    : playWritten(loaded, options));
  const { result } = run.trial;
  const written = run.trial.written();
  const judged = result.verdicts.flatMap(({ checker, judged: count }) => (count > 0 ? checker : []));
  const advised = subject && {
    ...subject,
    incident: await fitRemedies(subject.incident, run.trial, options),
  };
  const outcome: TimingOutcome = {
    ...judgeTiming(run, advised),
    failures: [],
    judged,
    hits: listHits(loaded.scenario, result.faults),
    ...(result.properties && { properties: result.properties }),
  };
  const finish = (more: Partial<TimingOutcome>): PlayedTiming => ({
    outcome: { ...outcome, ...more },
    written: written.input,
    identity: identifyRun(result),
    ...(base === undefined && timing === 1 && { result }),
  });
  if (outcome.verdict !== "failed" || signal.aborted) return finish({});
  if (result.outcome !== "violated") return finish({ exitCode: result.exitCode });

  /** @returns the outcome of a failure that does not need the incident. */
  const blameOthers = async (): Promise<Partial<TimingOutcome> | undefined> => {
    if (base !== undefined) return judgeLoad(run.trial, base, signal);
    if ((await failsWithout({ written, result }, "all", { signal })) !== "fails too") return undefined;
    const reason = `it fails without faults too, which cannot be accepted: ${outcome.reason ?? ""}`;
    return { exitCode: result.exitCode, reason };
  };
  const identify = (isProvisional: boolean): Promise<IdentifiedFailure[]> =>
    identifyFailures(run.trial, { written, known, signal, isProvisional, isAimed: incident?.ways !== undefined });

  // The first failure of a row needs its proof whatever its ids are. With the proof first, the verdict does not wait for them.
  const isFirst = confirmed.length === 0;
  const ofFirst = isFirst ? await blameOthers() : undefined;
  if (ofFirst !== undefined) return finish(ofFirst);
  if (isFirst && job.mayLackIds === true) watch.onFailed(finish({ failures: await identify(true) }));

  const failureKey = nameFailedCalls(result);
  const named = identified.find(({ key }) => key === failureKey)?.failures ?? (await identify(false));
  // Any other row has the faults under which it was accepted.
  const trials = job.isUpdate === true ? "all" : row.isStorm ? "known" : "none";
  const failures = await addFaultNeeds({ written, result }, named, { known, trials, signal });
  const failed = { ...finish({ failures }), failureKey };
  if (isFirst || failures.every(({ id }) => confirmed.some((earlier) => earlier.id === id))) return failed;
  if (result.verdicts.some(({ violation }) => violation?.facts?.isProvisional === true))
    return runPart(loaded, { ...job, confirmed: [] }, watch);
  const ofLater = await blameOthers();
  return ofLater === undefined ? failed : finish(ofLater);
}

/** Runs a timing that another version of the code has written out. */
async function replayTiming(
  loaded: LoadedScenario,
  {
    written: input,
    seed,
    known,
    confirmed,
    confirmedCounts,
  }: WrittenTiming & Pick<TimingJob, "known" | "confirmed" | "confirmedCounts">,
  { signal }: JobWatch,
): Promise<TimingOutcome> {
  const written = recheck(loaded, input);
  const proof = { confirmedRules: confirmed.map(({ rule }) => rule), confirmedCounts };
  const options = { seed, strict: false, proof, signal };
  const run = await playWritten(written, options);
  const outcome = judgeTiming(run);
  const failures = outcome.verdict === "failed" ? await identifyFailures(run.trial, { written, known, signal }) : [];
  return { ...outcome, failures, judged: [] };
}

function readInput({ input }: LoadedScenario, _job: object): Promise<ScenarioInput> {
  return Promise.resolve(input);
}

export interface ResolvedTiming {
  /** The timing as an ordinary scenario. */
  readonly loaded: LoadedScenario;
  /** The seed with which to run it, which is never the short form. */
  readonly seed: string;
  /** What its table says about it. Present if it was judged. */
  readonly row?: NonNullable<RunResult["row"]>;
  /** Why the table takes the timing for inconclusive, whatever its rules say. */
  readonly doubt?: string;
  /** Present if it comes from the cache. If the replay differs, it drops what came with it, and returns false. */
  readonly confirm?: (replay: RunResult) => boolean;
}

/** One timing cannot make a row worse, so the result only names its costs that are above the accepted limits. */
export function describeTiming(
  planned: PlannedRow,
  outcome: TimingOutcome,
  { accepted, margins }: { readonly accepted: Accepted | undefined; readonly margins: Margins },
): Pick<ResolvedTiming, "row" | "doubt"> {
  const { name } = planned;
  const { verdict, reason } = outcome;
  const old = accepted?.get(name);
  const moves = old ? compareCosts(old, measureCost(planned, [outcome]), margins, { row: name }).regressions : [];
  const excess = moves.filter(({ after, limit = 0 }) => after.most > limit).map(describeMove);
  const counts = listIncidentCounts(outcome);
  const row = {
    name,
    verdict: VERDICT_WORDS[verdict].verdictText,
    ...(reason && { reason }),
    ...(counts.length > 0 && { counts }),
    ...(excess.length > 0 && { excess }),
  };
  return { row, ...(verdict === "inconclusive" && { doubt: reason ?? "" }) };
}

export function readLimits(loaded: LoadedScenario): Parameters<typeof describeTiming>[2] {
  return { accepted: readAccepted(findAcceptedPath(loaded)), margins: findMargins(loaded.scenario) };
}

/** Plays the timing for which a seed stands, as its table does. @throws {ScenarioError} `SEED` if it names no incident that can run. */
export async function writeOutTiming(
  loaded: LoadedScenario,
  seed: string,
  { isJudged }: { readonly isJudged: boolean },
): Promise<ResolvedTiming> {
  const timing = parseTimingSeed(seed) ?? parseShortSeed(seed) ?? 1;
  const isMeant = (name: string): boolean => {
    const whole = nameTimingSeed(name, timing);
    return seed === whole || seed === shortenSeed(whole);
  };
  const job = { hasIncidents: true, skipsPromises: !isJudged, skipsStorms: !isMeant(STORM_ROW) };
  const { rows, survey, acceptedPromises } = await planSuite(loaded, job);
  const limits = readLimits(loaded);
  const judged = listAllKnownFailures(limits.accepted).length > 0 ? withAllRulesJudged(loaded) : loaded;
  const base = { ...findIncidentBase(judged, survey as Survey), acceptedPromises };
  const control = writeOutControl(base, seed);
  if (control !== undefined) return { loaded: control, seed };
  const incidents = chooseIncidents(base, new Map(rows.map((row) => [row.name, row])));
  const meant = incidents.filter(({ name }) => isMeant(name));
  const seeds = [...new Set(meant.map(({ name }) => nameTimingSeed(name, timing)))];
  if (seeds.length > 1)
    throw new ScenarioError({
      code: "SEED",
      file: "--seed",
      message: "Several rows have this short seed.",
      expected: seeds.join(" or "),
      got: JSON.stringify(seed),
    });
  const [incident] = meant;
  if (incident === undefined || incident.obstacle !== undefined)
    throw new ScenarioError({
      code: "SEED",
      file: "--seed",
      message: `${loaded.scenario.name} ${incident?.obstacle === undefined ? "has no such incident" : `cannot run that incident: ${incident.obstacle}`}.`,
      expected: "the seed of a row in its table",
      got: JSON.stringify(seed),
      nearest: incident
        ? undefined
        : nearest(
            seed,
            incidents.map(({ name }) => nameTimingSeed(name, timing)),
          ),
    });
  const play = (number: number, finishedSites?: readonly string[]): Promise<IncidentRun> =>
    playTiming(
      base,
      { incident: { ...incident, finishedSites }, timing: number },
      { seed: nameTimingSeed(incident.name, number), ...(!isJudged && { createOtherRuns: undefined }) },
    );
  const runs =
    incident.ways === undefined
      ? [await play(timing)]
      : await playParts(play, { readBreaks: ({ cost }) => cost.breaks, last: timing });
  const run = runs.at(-1) as IncidentRun;
  const resolved = { loaded: run.trial.written(), seed: nameTimingSeed(incident.name, timing) };
  if (!isJudged) return resolved;
  const outcome = { ...judgeTiming(run, { base, incident }), ...(await judgeLoad(run.trial, base)) };
  const row = rows.find(({ name }) => name === incident.name) as PlannedRow;
  return { ...resolved, ...describeTiming(row, { ...outcome, failures: [], judged: [] }, limits) };
}
