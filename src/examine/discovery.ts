// The run without faults that shows what a scenario's programs do. Tables, searches and storms choose their faults from its survey.
import type { RunResult } from "../results/result.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { recheck, withoutPlan, withoutWrittenFaults, withStaggeredBoots } from "../plans/generate-plan.ts";
import { StartUpCost } from "../survey/start-up-cost.ts";
import { SURVEY_SEED, type Survey, type MarkedPoint } from "../survey/survey.ts";
import type { Checker } from "../lab/checkers/checker.ts";
import type { Steering } from "../lab/run/extension.ts";
import { announceFirstRun } from "./runs/first-runs.ts";
import { createOtherRuns } from "./runs/related-runs.ts";
import type { RunOptions } from "./run-spec.ts";
import type { Surveyor } from "../survey/surveyor.ts";
import { startRun } from "./runs/runs.ts";
import type { AssertionLog } from "../sim/process/assertion-log.ts";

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
  const { hasFurtherSites, withLateChecks } = await import("../survey/late-work.ts");
  const usual = await runSurvey(template, watch);
  const { files, digest, error } = usual.result;
  if (watch.signal?.aborted !== true && error === undefined)
    await announceFirstRun({ loaded: template, files, digest });
  const input = usual.result.exitCode === 0 ? withLateChecks(template, usual.survey) : undefined;
  if (input === undefined) return usual;
  const { survey, unsited, result } = await runSurvey(recheck(template, input));
  if (result.exitCode !== 0 || !hasFurtherSites(survey, usual.survey)) return usual;
  return { ...usual, unsited, survey: { ...survey, outlastsClients: true } };
}

async function runSurvey(template: LoadedScenario, watch: SurveyWatch = {}): Promise<Surveyed> {
  const { Surveyor } = await import("../survey/surveyor.ts");
  let surveyor: Surveyor | undefined;
  let assertions: AssertionLog | undefined;
  const connect = (steering: Steering): void => {
    surveyor = new Surveyor(template.scenario, steering);
    assertions = steering.cluster.assertions;
  };
  const hooks = { addsFaults: true, views: Surveyor.views, changeRule: expectNoFaults, connect };
  const extensions = [() => hooks, ...(watch.extensions ?? [])];
  let startUp: StartUpCost | undefined;
  const listeners = (): StartUpCost[] => {
    startUp = new StartUpCost(template.scenario);
    return [startUp];
  };
  const quiet = withoutPromises(withoutPlan(withStaggeredBoots(template, SURVEY_SEED)));
  const { result } = await startRun(quiet, {
    ...watch,
    purpose: "first baseline",
    seed: SURVEY_SEED,
    extensions,
    listeners,
    // The surveyor has hooks in the clocks and timers of the nodes, and would count what happens after the end.
    createOtherRuns: (run) => createOtherRuns({ ...run, assume: undefined }),
  });
  const points = listPoints(result, assertions as AssertionLog);
  const survey = { ...(surveyor as Surveyor).finish(result), ...(points.length > 0 && { points }) };
  const unsited = (surveyor as Surveyor).listUnsited(survey);
  return { survey, unsited, result, startUpShare: startUp?.findAvoidableShare(result) };
}

/** The calls that were made have their true names. The source adds the literal names of those that only a fault leads to. */
function listPoints({ properties = [] }: RunResult, { sites }: AssertionLog): MarkedPoint[] {
  const points = new Map<string, MarkedPoint>();
  for (const { kind, name: given, nodes = [] } of [
    ...sites,
    ...properties.map(({ kind, name }) => ({ kind, name, nodes: undefined })),
  ]) {
    if (kind !== "faultPoint" && kind !== "rarely") continue;
    // A fault point may count in its name, and the table of properties has `#` for each variable part.
    const name = kind === "faultPoint" ? given.replace(/\d+|#/g, "*") : given;
    const known = points.get(`${kind} ${name}`)?.nodes ?? [];
    points.set(`${kind} ${name}`, { kind, name, nodes: [...new Set([...known, ...nodes])].sort() });
  }
  return [...points.values()];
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
