// The form of a scenario on which its incidents build: without faults, and with a load that goes on.
import type { PromiseName } from "../../history/promises/names.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { hasComparedStep } from "../../lab/scenario/check-list-rules.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { listStartOrder, listTestedFaults } from "../../lab/scenario/start-order.ts";
import { withoutWrittenFaults } from "../../plans/generate-plan.ts";
import { surveyScenario } from "../../examine/discovery.ts";
import { findFixedLoad } from "../../survey/load-end.ts";
import type { Survey } from "../../survey/survey.ts";
import type { RunResult } from "../../results/result.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { findReason } from "../../examine/failure/failure.ts";
import { measureModel } from "../../runner/faults/failover.ts";
import { hasPassed } from "../../examine/without.ts";
import type { SearchedScenario } from "../../plans/variations.ts";
import { withShutdownCalls } from "./shutdown-calls.ts";

type Workload = NonNullable<ScenarioInput["workload"]>[number];

export const NOT_REACHED = "the search did not get that far";
/** The rules know only work that repeats in a run. This is three turns of a job that runs each minute. */
export const SLOW_LOAD_LENGTH = "3m";
/** A long list is sent faster than one request a second, so that a round takes at most this many seconds. */
const ROUND_SECONDS_MAX = 20;

export interface IncidentBase extends SearchedScenario {
  /** As its author wrote it. */
  readonly loaded: LoadedScenario;
  /** Why its runs cannot last as long as an incident needs, as a clause. */
  readonly obstacle: string | undefined;
  /** The promises of the accepted results, which count as declared. */
  readonly acceptedPromises?: readonly PromiseName[] | undefined;
}

/** The keys of a workload that sends its steps slowly, again and again. */
export function createSlowLoad(stepCount: number): { readonly rate: string; readonly until: string } {
  return { rate: `${Math.ceil(stepCount / ROUND_SECONDS_MAX)}/s`, until: SLOW_LOAD_LENGTH };
}

/** @param survey  From {@link withIncidentSurvey}. */
export function findIncidentBase(loaded: LoadedScenario, survey: Survey): IncidentBase {
  const own = findOwnForm(loaded);
  const { survey: ownSurvey, obstacle = NOT_REACHED } = survey.ofIncidents ?? {};
  const usual = { template: withoutWrittenFaults(loaded), survey };
  if (own === undefined || (survey.service?.hasFailed === true && ownSurvey === undefined))
    return { ...usual, loaded, obstacle: findObstacle(usual) };
  if (ownSurvey === undefined) return { ...usual, loaded, obstacle };
  const searched = { template: own, survey: ownSurvey };
  return { ...searched, loaded, obstacle: findObstacle(searched) };
}

/** Surveys the form for incidents too, where that differs from the one that a search has surveyed. `led` is that of {@link measureModel}. */
export async function withIncidentSurvey(
  loaded: LoadedScenario,
  survey: Survey,
  led: readonly string[] = [],
): Promise<Survey> {
  const own = findOwnForm(loaded);
  const isWanted = loaded.input.incidents !== undefined || survey.service?.hasFailed === false;
  const complete = (template: LoadedScenario, usual: Survey): Promise<Survey> | Survey =>
    loaded.input.incidents === undefined || usual.service?.hasFailed !== false
      ? usual
      : withShutdownCalls(template, usual);
  if (own === undefined) return complete(withoutWrittenFaults(loaded), survey);
  if (!isWanted) return survey;
  const { survey: ownSurvey, result } = await surveyScenario(own);
  if (hasPassed(result))
    return { ...survey, ofIncidents: { survey: await complete(own, await measureModel(own, ownSurvey, led)) } };
  const index = loaded.input.workload?.findIndex((entry) => isRepeated(entry, loaded)) ?? -1;
  const obstacle =
    index < 0
      ? `the scenario does not pass without faults: ${quoteFailure(result)}`
      : `its requests cannot be repeated: ${quoteFailure(result)}. Make them repeatable, as with {uuid} or setup, and replace workload[${index}].rounds by "rate: 1/s"`;
  return { ...survey, ofIncidents: { obstacle } };
}

/** True if the first survey of a scenario is also the run without faults on which its incidents build. */
export function isSurveyedAsWritten(loaded: LoadedScenario): boolean {
  return findOwnForm(loaded) === undefined;
}

export function quoteFailure(result: RunResult): string {
  return maskSecrets(findReason(result).message).replace(/\.$/, "");
}

function findObstacle({ template: { scenario }, survey }: SearchedScenario): string | undefined {
  if (survey.service?.hasFailed === true) return "the scenario fails without faults";
  const fixedLoad = findFixedLoad(scenario, survey);
  if (fixedLoad !== undefined) return `an incident needs a load that goes on, but ${fixedLoad}`;
  const hasOwnTimes = survey.isHealingFixed || (scenario.plan?.vary ?? scenario.explore?.window) !== undefined;
  return hasOwnTimes
    ? 'plan, explore.window or expect fixes the times of the scenario; add "incidents: all"'
    : undefined;
}

const ownForms = new WeakMap<LoadedScenario, LoadedScenario | undefined>();

/** @returns `undefined` if the form that a search uses will do. */
function findOwnForm(loaded: LoadedScenario): LoadedScenario | undefined {
  if (ownForms.has(loaded)) return ownForms.get(loaded);
  const { input: usual } = withoutWrittenFaults(loaded);
  const input = withRepeatedLoad(usual.incidents === undefined ? usual : withoutOwnTimes(usual), loaded);
  const checked = input === usual ? undefined : checkScenario(input, loaded.scenario.catalog).loaded;
  const own = checked && { ...loaded, ...checked };
  ownForms.set(loaded, own);
  return own;
}

/** The key `explore` keeps the written faults in a search. In a suite they are a test of their own. */
function withoutOwnTimes(input: ScenarioInput): ScenarioInput {
  const { plan, faults: _, expect = [], explore: { window, ...explore } = {}, ...rest } = input;
  if ((plan ?? window) === undefined && expect.length === 0 && listTestedFaults(input).length === 0) return input;
  return { ...rest, explore, faults: listStartOrder(input) };
}

function withRepeatedLoad(input: ScenarioInput, loaded: LoadedScenario): ScenarioInput {
  const { duration: _, workload = [], ...rest } = input;
  if (!workload.some((entry) => isRepeated(entry, loaded))) return input;
  return { ...rest, workload: workload.map((entry) => (isRepeated(entry, loaded) ? asSlowLoad(entry) : entry)) };
}

/** A list of steps that was sent once, as one that goes on. */
export function asSlowLoad(entry: object): Workload {
  const { rounds: _, mayEndEarly: __, steps = [], ...rest } = entry as Readonly<Record<string, unknown[]>>;
  return { ...rest, ...createSlowLoad(steps.length), ...rest, steps } as Workload;
}

/** `rounds: 1` with `mayEndEarly` is what `init` and `record` write. Any other number of rounds is the user's choice, unless they ask for incidents. */
function isRepeated(entry: Workload, { scenario }: LoadedScenario): boolean {
  const { rounds, mayEndEarly, collide } = entry as Readonly<Record<string, unknown>>;
  if (rounds === undefined || collide !== undefined || hasComparedStep(scenario)) return false;
  return scenario.incidents !== undefined || (rounds === 1 && mayEndEarly === true);
}
