// One run of a scenario, as a user asks for it: plan → comparison → snapshot → `runOnce`.
//
// An example. `faultline run shop.yaml --seed 7` gets a scenario with `plan: random`:
//
// 1. The shop's programs are the project's own, so `survey` first makes one run without faults, to see what they do.
// 2. `plans` draws a *plan* from the seed: a list of random faults that fit the survey. The scenario is then an ordinary one.
// 3. `runReliably` runs it. If a step has `overlap` or `interrupt`, `races` makes further runs to compare it with.
// 4. A rule may consult `service/runs` before its verdict, such as for what the programs do without faults.
//
// With the option `live`, the folder `live` puts real processes behind the nodes of that same run.
//
// The other files repeat a run. `replay.ts` compares it with a stored run, and `verify.ts` with a second run of the same seed.
// `doctor.ts` looks for the cause of a difference, and `explain-run.ts` notes the line of code behind each step of a failure.
import type { RunResult } from "../results/result.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { findCatalog } from "../catalog/catalog.ts";
import { hasProjectNodes } from "./survey/fault-permissions.ts";
import {
  drawsNoFaults,
  recheck,
  withoutPlan,
  withoutWrittenFaults,
  withStaggeredBoots,
} from "./plans/generate-plan.ts";
import { StartUpCost } from "./survey/start-up-cost.ts";
import { SURVEY_SEED, type Survey } from "./survey/survey.ts";
import type { Checker } from "../lab/checkers/checker.ts";
import type { Steering } from "../lab/run/extension.ts";
import { runReliably, type ReliableRunOptions } from "../lab/run/run-reliably.ts";
import { hasComparedStep } from "../lab/scenario/check-list-rules.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import { runAnticipating } from "../service/runs/following.ts";
import { createOtherRuns } from "../service/runs/related-runs.ts";
import { resolveRunOptions, type RunOptions } from "./run-options.ts";
import type { Surveyor } from "./survey/surveyor.ts";
import { drawVariations } from "./plans/variation.ts";

/**
 * Runs a scenario once. If it has a `plan`, its faults are generated from the seed first, and the result contains them.
 *
 * @throws {ScenarioError} for an invalid scenario that was not loaded before; or a pattern that never ends on a printed
 * line. Other errors during the run are in the result.
 */
export async function runScenario(
  scenario: LoadedScenario | ScenarioInput,
  options: Omit<RunOptions, "seed"> & { readonly seed: string | number },
): Promise<FinishedRun> {
  const seed = String(options.seed);
  const { live = false } = options;
  if (live !== false) {
    const { runLive } = await import("./live/run-live.ts");
    const resolved = await resolveRunOptions({ ...options, seed, notesOrigins: false, createOtherRuns });
    return runLive(toLoadedScenario(scenario), resolved, live === true ? {} : live);
  }
  return runWritten(await generatePlan(toLoadedScenario(scenario), seed), { ...options, seed });
}

/** Runs a scenario with the faults that are written in it. Further runs judge its `overlap` or `interrupt`. */
export async function runWritten(loaded: LoadedScenario, options: RunOptions): Promise<FinishedRun> {
  if (hasComparedStep(loaded.scenario))
    return (await import("../races/races.ts")).runCompared(loaded, await resolveRunOptions(options));
  const { notesOrigins = false } = options;
  const consulting = await resolveRunOptions({ createOtherRuns, ...options });
  return notesOrigins ? runReliably(loaded, consulting) : runAnticipating(loaded, consulting, options);
}

/** Repeats a written scenario with its records and their origins. */
export function runWithOrigins(loaded: LoadedScenario, options: ReliableRunOptions): Promise<FinishedRun> {
  return runRepeated(loaded, { ...options, keepTrace: true, notesOrigins: true });
}

/** Repeats a written scenario. An `overlap` or `interrupt` is carried out, but not judged. */
export async function runRepeated(loaded: LoadedScenario, options: RunOptions): Promise<FinishedRun> {
  const compared = hasComparedStep(loaded.scenario)
    ? [(await import("../races/races.ts")).followWrittenExperiment]
    : [];
  const extensions = [...compared, ...(options.extensions ?? [])];
  const consulting = compared.length > 0 ? options : { ...options, createOtherRuns };
  return runReliably(loaded, await resolveRunOptions({ ...consulting, extensions }));
}

/**
 * Checks a scenario as written; one that was loaded already stays as it is.
 *
 * @throws {ScenarioError} for an invalid scenario.
 */
export function toLoadedScenario(scenario: LoadedScenario | ScenarioInput): LoadedScenario {
  if ("scenario" in scenario) return scenario;
  const { loaded, problems } = checkScenario(scenario, findCatalog(scenario));
  if (loaded === undefined) throw new ScenarioError(problems);
  return loaded;
}

/** The scenario that a seed runs: of one with a `plan`, its faults drawn; any other as it is. */
export async function generatePlan(loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  return loaded.scenario.plan === undefined ? loaded : regeneratePlan(loaded, seed);
}

/** The scenario with faults that its seed draws. Only a run shows what a project's programs do, so they are surveyed first. */
export async function regeneratePlan(loaded: LoadedScenario, seed: string): Promise<LoadedScenario> {
  if (drawsNoFaults(loaded)) return withoutPlan(drawVariations(loaded, seed));
  // fast-check is loaded only for random faults.
  const { drawPlan } = await import("./plans/random-plan.ts");
  const survey = hasProjectNodes(loaded.scenario) ? (await surveyScenario(loaded)).survey : undefined;
  return drawPlan(loaded, seed, undefined, survey);
}

export interface Surveyed {
  readonly survey: Survey;
  /** Traffic that is at no site, each with the reason. */
  readonly unsited: readonly string[];
  readonly result: RunResult;
  /** Share of the real time before the clients started, if `snapshot: true` would save much of it. */
  readonly startUpShare?: number | undefined;
}

type SurveyWatch = Pick<RunOptions, "signal" | "extensions">;

const surveys = new WeakMap<LoadedScenario, Promise<Surveyed>>();

/** Lists the sites of a scenario, from a run without generated faults. Each loaded scenario is surveyed once. */
export function surveyScenario(loaded: LoadedScenario): Promise<Surveyed> {
  const survey = surveys.get(loaded) ?? surveyAllWork(withoutWrittenFaults(loaded));
  surveys.set(loaded, survey);
  return survey;
}

/** As {@link surveyScenario}, for a caller that watches the run or may end it. A survey that was ended is not kept. */
export async function surveyWatched(loaded: LoadedScenario, watch: SurveyWatch): Promise<Surveyed> {
  const surveyed = await (surveys.get(loaded) ?? surveyAllWork(withoutWrittenFaults(loaded), watch));
  if (watch.signal?.aborted !== true) adoptSurvey(loaded, surveyed);
  return surveyed;
}

/** Takes the survey that another process has made. */
export function adoptSurvey(loaded: LoadedScenario, surveyed: Surveyed): void {
  surveys.set(loaded, Promise.resolve(surveyed));
}

/** A final check that holds only at its usual time keeps that time. */
async function surveyAllWork(template: LoadedScenario, watch: SurveyWatch = {}): Promise<Surveyed> {
  const { hasFurtherSites, withLateChecks } = await import("./survey/late-work.ts");
  const usual = await runSurvey(template, watch);
  const input = usual.result.exitCode === 0 ? withLateChecks(template, usual.survey) : undefined;
  if (input === undefined) return usual;
  const { survey, unsited, result } = await runSurvey(recheck(template, input));
  if (result.exitCode !== 0 || !hasFurtherSites(survey, usual.survey)) return usual;
  return { ...usual, unsited, survey: { ...survey, outlastsClients: true } };
}

async function runSurvey(template: LoadedScenario, watch: SurveyWatch = {}): Promise<Surveyed> {
  const [{ Surveyor }, { withShortClusterWindow }] = await Promise.all([
    import("./survey/surveyor.ts"),
    import("./survey/cluster-window.ts"),
  ]);
  let surveyor: Surveyor | undefined;
  const connect = (steering: Steering): void => {
    surveyor = new Surveyor(template.scenario, steering);
  };
  const hooks = { addsFaults: true, views: Surveyor.views, changeRule: expectNoFaults, connect };
  const extensions = [() => hooks, ...(watch.extensions ?? [])];
  let startUp: StartUpCost | undefined;
  const listeners = (): StartUpCost[] => {
    startUp = new StartUpCost(template.scenario);
    return [startUp];
  };
  const quiet = withoutPromises(withoutPlan(withStaggeredBoots(template, SURVEY_SEED)));
  const { result } = await runWritten(quiet, {
    ...watch,
    purpose: "discovery",
    seed: SURVEY_SEED,
    extensions,
    listeners,
    // The surveyor has hooks in the clocks and timers of the nodes, and would count what happens after the end.
    createOtherRuns: (run) => createOtherRuns({ ...run, assume: undefined }),
  });
  const survey = withShortClusterWindow((surveyor as Surveyor).finish(result), template);
  const unsited = (surveyor as Surveyor).listUnsited(survey);
  return { survey, unsited, result, startUpShare: startUp?.findAvoidableShare(result) };
}

/** The requests of an auditor are no work of the programs, and no place for a fault. */
function withoutPromises(loaded: LoadedScenario): LoadedScenario {
  const { promises, ...input } = loaded.input;
  return promises === undefined ? loaded : recheck(loaded, input);
}

/** A survey prepares for faults as a search does, but adds none. A rule that needs a fault must give that as its reason. */
function expectNoFaults(rule: Checker): Checker {
  return { ...rule, premises: (run) => rule.premises?.({ ...run, mayAddFaults: false }) };
}
