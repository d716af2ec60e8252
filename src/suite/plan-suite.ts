// The first job of a suite: it runs the scenario without faults, and lists the rows that fit what that run has shown.
import { listScenarioNotes } from "../lab/run/asides.ts";
import { findAcceptedPath } from "../lab/scenario/accepted-path.ts";
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import { describeCommandServices } from "../lab/scenario/services.ts";
import { listTestedFaults } from "../lab/scenario/start-order.ts";
import { DEFAULT_TIMINGS, readIncidentChoice, WRITTEN_ROW, STORM_ROW } from "../lab/scenario/suite-schema.ts";
import { describeFacts } from "../model/describe.ts";
import { findLoad } from "../model/failover.ts";
import { measureModel } from "../runner/faults/failover.ts";
import { surveyScenario, type Surveyed } from "../examine/discovery.ts";
import { hasPassed } from "../examine/without.ts";
import { describeData } from "./incidents/audited-table.ts";
import { learnPromises } from "./incidents/incident-run.ts";
import { describeSystem } from "./hits.ts";
import type { KnownSystem } from "../results/system.ts";
import { listAcceptedPromises, listAcceptedLeaders } from "./known-failures.ts";
import { SURVEY_SEED, type Survey } from "../survey/survey.ts";
import { forgetRequests } from "../examine/runs/following.ts";
import type { RunResult } from "../results/result.ts";
import { readAccepted } from "./accepted-file.ts";
import { describeFaults, describeLoad, describeSettings, findMargins } from "./conditions.ts";
import { findFirstFailure } from "./first-failure.ts";
import { checkIncidentNames, chooseIncidents } from "./incidents/choose-incidents.ts";
import {
  findIncidentBase,
  isSurveyedAsWritten,
  withIncidentSurvey,
  type IncidentBase,
} from "./incidents/incident-base.ts";
import { formatLength, type Incident } from "./incidents/incident.ts";
import { applyRenames, findRenames } from "./renames.ts";
import { planControlRows } from "./control-rows.ts";
import type { Accepted, Margins, PlannedRow } from "./suite.ts";
import { describeWrittenFaults } from "./written-title.ts";
import { describeLease } from "./incidents/list/lengths.ts";
import { measureScale } from "../examine/reactions.ts";
import { hasProjectNodes } from "../survey/fault-permissions.ts";
import { listWords, shortSeconds } from "../text/words.ts";

const NO_INCIDENTS =
  "No built-in incident fits: no node is a service that makes or gets calls, and no members of a group talk to each other. For a command that serves clients, set service: true. Or list your own incidents under incidents.add.";

/** A bug that needs two faults shows in about one storm of twenty. Fewer timings than the default ask for a quick answer. */
const STORMS_FOR_A_TIMING = 3;

export interface SuitePlan extends Pick<Surveyed, "startUpShare"> {
  readonly rows: readonly PlannedRow[];
  readonly renames: readonly (readonly [string, string])[];
  readonly margins: Margins;
  readonly notes: readonly string[];
  readonly acceptedPromises?: PlannedRow["promises"];
  readonly isDataUnjudged?: true | undefined;
  readonly system?: KnownSystem;
  /** True if the rows are meant to hit every part of that system. They are not if the scenario has chosen some with `only`. */
  readonly shouldHitAll?: boolean;
  /** With incidents: the run without faults, and what it has shown. */
  readonly faultless?: RunResult;
  readonly survey?: Survey;
  /** If the run without faults has been ended at its first failure: the scenario of that run. The plan then has no survey. */
  readonly failedStart?: ScenarioInput;
}

export interface PlanJob {
  readonly hasIncidents: boolean;
  /** The caller needs no rows of a scenario that fails without faults. */
  readonly endsAtFailure?: boolean;
  /** The caller judges no data, and so needs no control runs to learn what a cluster promises. */
  readonly skipsPromises?: boolean;
  /** The caller plays no storm, so the scale is measured only if other rows may follow from it. */
  readonly skipsStorms?: boolean;
}

export async function planSuite(
  loaded: LoadedScenario,
  { hasIncidents, endsAtFailure = false, skipsPromises = false, skipsStorms = false }: PlanJob,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<SuitePlan> {
  const withoutRows = { rows: [], renames: [], margins: findMargins(loaded.scenario), notes: [] };
  if (!hasIncidents) return { ...withoutRows, rows: planWrittenRow(loaded) };

  checkIncidentNames(loaded);
  if (endsAtFailure && isSurveyedAsWritten(loaded)) {
    const failure = await findFirstFailure(loaded, signal);
    if (failure !== undefined) return { ...withoutRows, faultless: failure.result, failedStart: failure.written };
    if (signal?.aborted === true) return withoutRows;
  }
  const plan = await planIncidents(loaded, { skipsPromises, skipsStorms });
  return { ...plan, rows: [...plan.rows, ...planWrittenRow(loaded)] };
}

/** Random faults change with the code, so their costs cannot be compared, and they get no row. */
function planWrittenRow(loaded: LoadedScenario): PlannedRow[] {
  const { faults = [], plan, found } = loaded.input;
  if ((plan ?? found) !== undefined || listTestedFaults(loaded.input).length === 0) return [];
  const { timings = DEFAULT_TIMINGS } = readIncidentChoice(loaded.scenario);
  const conditions = { load: describeLoad(loaded.scenario), faults: describeFaults(faults) };
  const title = describeWrittenFaults(loaded);
  return [{ name: WRITTEN_ROW, title, target: "", timings, ...describeSettings(loaded), ...conditions }];
}

async function planIncidents(
  loaded: LoadedScenario,
  { skipsPromises, skipsStorms }: Required<Pick<PlanJob, "skipsPromises" | "skipsStorms">>,
): Promise<SuitePlan> {
  const { scenario } = loaded;
  const surveyed = await surveyScenario(loaded);
  const stored: Accepted = readAccepted(findAcceptedPath(loaded)) ?? new Map();
  const led = listAcceptedLeaders(stored);
  const measured = await measureModel(loaded, surveyed.survey, led);
  const survey = await withScale(loaded, await withIncidentSurvey(loaded, measured, led), { skipsStorms });
  const base = findIncidentBase(loaded, survey);
  // Under the key `explore`, the first survey has kept the written faults.
  const { result: faultless } = base.survey === survey ? surveyed : await surveyScenario(base.template);
  forgetRequests(scenario);

  const incidents = chooseIncidents(base);
  const { only } = readIncidentChoice(scenario);
  const hasOnlyStorms = only?.includes(STORM_ROW) === true;
  const labels = scenario.nodeList.groups.map(({ label }) => label);
  const renames = findRenames(stored, incidents, labels);
  const accepted = applyRenames(stored, renames);
  const acceptedPromises = listAcceptedPromises(accepted);
  const hasRuns = !skipsPromises && incidents.length > 0 && hasPassed(faultless);
  const taught = hasRuns ? await learnPromises(base, { seed: SURVEY_SEED }) : undefined;
  const data = hasRuns ? describeData({ ...base, acceptedPromises }, taught) : undefined;
  const controls = taught?.value && planControlRows(taught.value, { held: data?.held ?? [], accepted });
  const writers = listLeaderGroups(base);
  const settings = {
    load: describeLoad(base.template.scenario),
    ...describeSettings(loaded),
    promises: data?.promises,
    ...(writers && { writers }),
  };
  const facts =
    hasPassed(faultless) && incidents.length > 0
      ? describeFacts(base.template.scenario, { ...base.survey, storage: data?.promises && base.survey.storage })
      : [];
  const { promiseLine = [], notes: ofData = [] } = data ?? {};
  const unjudged = [...ofData, ...(only === undefined ? describeUnreadFiles(base) : [])];
  return {
    rows: [
      ...(controls ?? []).map((row) => ({ ...row, ...settings })),
      ...chooseIncidents(base, accepted).map((incident) => {
        const row = {
          ...planRow(incident, base, accepted),
          ...(writers && { writers }),
          ...(data?.promises && { promises: data.promises }),
        };
        const { length = 0, lengthMax = 0 } = incidents.find(({ name }) => name === incident.name) ?? {};
        if (incident.isStorm) {
          const longestTimer = `reaction takes ${shortSeconds(lengthMax)}`;
          return lengthMax > (incident.lengthMax ?? 0)
            ? { ...row, outgrown: { length: lengthMax, longestTimer } }
            : row;
        }
        return length > incident.length ? { ...row, outgrown: { length, longestTimer: describeLease(base) } } : row;
      }),
    ],
    renames: [...renames],
    margins: findMargins(base.template.scenario),
    notes: [
      ...[...renames].map(([old, node]) => `${node} is taken to be the renamed ${old}.`),
      ...(incidents.every(({ isStorm }) => isStorm) && !hasOnlyStorms
        ? [NO_INCIDENTS]
        : describeCommandServices(base.template.scenario)),
      ...facts.map(({ text }) => text),
      ...(promiseLine.length === 0 ? [] : [promiseLine.join(" ")]),
      ...unjudged,
      ...listScenarioNotes(faultless, { judgesData: data?.promises !== undefined && !data.isUnjudged }),
    ],
    system: describeSystem(scenario, base.survey, [
      ...facts,
      ...promiseLine.map((text, i) => ({ text, isUnknown: i > 0 })),
      ...unjudged.map((text) => ({ text, isUnknown: true })),
    ]),
    shouldHitAll: only === undefined && base.obstacle === undefined,
    acceptedPromises,
    ...(data?.isUnjudged === true && { isDataUnjudged: true }),
    faultless,
    survey,
    startUpShare: surveyed.startUpShare,
  };
}

/** The groups with one writer. Several writers are not stored, since that would hide a leader that the design gets later. */
function listLeaderGroups({ template: { scenario }, survey }: IncidentBase): PlannedRow["writers"] {
  const led = scenario.nodeList.groups.filter(({ ids }) => findLoad(survey.loads, ids)?.writers.value === "one");
  return led.length === 0 ? undefined : Object.fromEntries(led.map(({ label }) => [label, "one" as const]));
}

/** No client asks a consumer, so if its only effect is a file, no rule sees work that it loses or repeats. */
function describeUnreadFiles({ template: { scenario }, survey }: IncidentBase): string[] {
  const isCalled = (id: string): boolean =>
    survey.cluster?.peers.includes(id) === true ||
    survey.sites.some(({ type, from, to }) => type === "call" && to === id && from !== id);
  const consumers = scenario.nodeList.groups.filter(
    ({ ids }) =>
      !ids.some(isCalled) &&
      survey.service?.groups.some(({ node, dependencies }) => ids.includes(node) && dependencies.length > 0) &&
      survey.nodes.some(({ id, gaps }) => ids.includes(id) && "disk" in gaps),
  );
  if (consumers.length === 0 || scenario.finally.length > 0) return [];
  const names = listWords(consumers.map(({ label }) => label));
  return [`No rule reads the files of ${names}, so work that ends there was not judged. Check them under "finally".`];
}

/** Adds the scale to the survey on which the incidents build, if the length of a row of the project's programs follows from it. */
async function withScale(
  loaded: LoadedScenario,
  survey: Survey,
  { skipsStorms }: Pick<PlanJob, "skipsStorms">,
): Promise<Survey> {
  const base = findIncidentBase(loaded, survey);
  const lacksFailover = base.survey.cluster?.failover === undefined;
  if (skipsStorms === true && !lacksFailover) return survey;
  const needsScale = chooseIncidents(base).some(
    ({ isStorm, takesTurns, leader, obstacle }) =>
      (isStorm || ((takesTurns ?? leader) && lacksFailover)) && obstacle === undefined,
  );
  if (!needsScale || !hasProjectNodes(loaded.scenario)) return survey;
  const scaled = await measureScale(base.template, base.survey);
  return base.survey === survey ? scaled : { ...survey, ofIncidents: { survey: scaled } };
}

function planRow(incident: Incident, { loaded, template }: IncidentBase, accepted: Accepted): PlannedRow {
  const { timings = DEFAULT_TIMINGS } = readIncidentChoice(loaded.scenario);
  const { name, target, length, describe, obstacle, isUnused, own, timingsMax = timings } = incident;
  const usual =
    incident.isStorm && timings >= DEFAULT_TIMINGS ? STORMS_FOR_A_TIMING * timings : Math.min(timings, timingsMax);
  const count = isUnused === true ? 1 : usual;
  // One timing shows only the shortest length, so its costs could not stand for a range.
  const lengthMax =
    count > 1 || incident.isStorm === true || accepted.get(name)?.lengthMax !== undefined
      ? incident.lengthMax
      : undefined;
  return {
    name,
    title: describe(formatLength(length, lengthMax)),
    target,
    timings: obstacle === undefined ? count : 0,
    obstacle,
    isUnused,
    ...(incident.isStorm && { isStorm: true }),
    load: describeLoad(template.scenario),
    ...(own ? { faults: describeFaults(own.faults) } : length > 0 && { length }),
    ...(lengthMax !== undefined && { lengthMax }),
    ...describeSettings(loaded),
  };
}
