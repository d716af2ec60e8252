// The survey of a list: its footprints, its noise, the validity of a rollback, and the pairs to try.
import { hashText } from "../../../data/hash.ts";
import { SURVEY_SEED } from "../../../survey/survey.ts";
import { describeEarlyEnd, moveInTime, type TimedScenario } from "../../../examine/runs/compared.ts";
import { followScript } from "../../../races/scripted-client.ts";
import type { LoadedScenario } from "../../../lab/scenario/model.ts";
import { ScenarioError } from "../../../lab/scenario/problems.ts";
import { qualifyLocation } from "../../../races/call-watch.ts";
import { compareData, takeSample, type Tolerance, createWriter } from "../../../races/compare.ts";
import type { Change, Observation, SeenCall } from "../../../races/experiment.ts";
import { joinFootprints } from "../../../races/gaps.ts";
import { createLocationMatcher, joinLocation, Noise, writeValue, type Sample } from "../../../races/noise.ts";
import { choosePairs } from "./choose-pairs.ts";
import { List } from "./list.ts";
import { findLag, nameBackground, SequentialRun, type StepResult } from "./sequential-run.ts";
import type { SurveyedStep, CallFilter, ListSurvey } from "../../../races/pair-model.ts";
import { COMMON_SHARE, findBookkeeping } from "./bookkeeping.ts";
import { examine } from "../../../examine/examine.ts";
import { ONE_SIMULATION } from "../../../examine/run-spec.ts";
import { withoutPlan } from "../../../plans/generate-plan.ts";

const surveys = new WeakMap<LoadedScenario, Promise<ListSurvey>>();

/**
 * Surveys each loaded scenario once.
 *
 * @throws {ScenarioError} `EXPLORE_UNDECIDED` if its list fails in sequence.
 */
export function surveyList(loaded: LoadedScenario): Promise<ListSurvey> {
  const survey = surveys.get(loaded) ?? runSurvey(loaded);
  surveys.set(loaded, survey);
  return survey;
}

async function runSurvey(loaded: LoadedScenario): Promise<ListSurvey> {
  const list = await List.load(loaded);
  const first = new SequentialRun(list);
  await sendList(list, first, { scenario: list.testbedScenario, seed: SURVEY_SEED });
  const second = new SequentialRun(list, first.restMs);
  await sendList(list, second, { ...moveInTime(list.testbedScenario), seed: "second-survey" });
  const hide = (locations: Iterable<string>): string[] => [
    ...new Set([...locations].map((location) => list.secrets.replace(location, () => "*"))),
  ];
  const noise = findNoise(list, first, second);
  const { random, times, unordered } = noise.locations;
  const bookkeeping = hide(findBookkeeping(list, first));
  const filter = createFilter(list, first, bookkeeping);
  const tolerance = {
    noise,
    isIgnored: createLocationMatcher(list.rules.serializable?.ignore),
    isBookkeeping: createLocationMatcher(bookkeeping),
  };
  const calls = first.results.map(({ answer }) => filterCalls(answer.calls, filter));
  const steps = calls.map((own, i) =>
    surveyStep({ list, run: first, tolerance: { ...tolerance, requests: [], probes: [] } }, i, own),
  );
  const isSameNode = first.replays.some(
    (one) => one?.onSameNode !== undefined && one.onSameNode.answer.problem === undefined,
  );
  return {
    ...filter,
    steps,
    restMs: first.restMs,
    hasJobs: findLag(first.results, new Set(first.idle.calls.map(nameBackground))) > 0,
    isSameNode,
    noise: hide(random),
    times: hide(times),
    unordered: hide(unordered),
    bookkeeping,
    ...choosePairs(list, steps, calls),
    ...describeRecording(list, steps),
    notes: listNotes(list, first, isSameNode),
  };
}

function describeRecording({ rules, facts }: List, steps: readonly SurveyedStep[]): Pick<ListSurvey, "recording"> {
  const { name, writing: recorded, leftOut = [] } = rules.serializable?.recording ?? {};
  if (name === undefined) return {};
  const routes = facts.map(({ route }) => route);
  const writing = routes.filter((_, i) => {
    const { isAccepted, changesData = false, hasHiddenState } = steps[i] as SurveyedStep;
    return isAccepted && (changesData || (hasHiddenState && facts[i]?.isRead === false));
  });
  return { recording: { name, routes, writingRoutes: [...new Set(recorded ?? writing)], leftOut } };
}

async function sendList(
  list: List,
  script: SequentialRun,
  { scenario, delayMs, seed }: TimedScenario & { readonly seed: string },
): Promise<void> {
  const { result } = await examine({
    scenario: withoutPlan(scenario),
    ...ONE_SIMULATION,
    seed,
    extensions: [followScript(script, delayMs)],
    strict: false,
  });
  if (script.isWhole) return;
  const { length } = script.results;
  const problem = script.results.at(-1)?.answer.problem;
  const index = problem === undefined ? length : length - 1;
  const reason = problem ?? (script.testbed?.breakdown ?? describeEarlyEnd(result)).reason;
  const message = `The list fails in sequence at its step ${index + 1}, ${list.facts[index]?.name ?? ""}: ${reason}.`;
  throw new ScenarioError({
    code: "EXPLORE_UNDECIDED",
    message: list.secrets.maskValues(message),
    expected: "steps that succeed one after another; give a step that must be refused its expect",
  });
}

function findNoise({ facts }: List, first: SequentialRun, second: SequentialRun): Noise {
  const noise = new Noise();
  for (const [index, step] of facts.entries()) {
    const sample = ({ results }: SequentialRun): Sample =>
      takeSample(toObservation(results[index] as StepResult), { requests: [step], probes: [] });
    noise.learn(sample(first), sample(second));
  }
  return noise;
}

function toObservation({ answer, changes, wallMs }: StepResult): Observation {
  const end = { time: answer.answeredAt, record: -1 };
  return {
    answers: [answer],
    probes: [],
    changes,
    wallMs,
    issuedIds: new Set(),
    isKnown: () => false,
    listStored: () => [],
    failedSteps: [],
    end,
  };
}

function surveyStep(
  { list, run, tolerance }: { readonly list: List; readonly run: SequentialRun; readonly tolerance: Tolerance },
  index: number,
  calls: readonly SeenCall[],
): SurveyedStep {
  const stepResult = run.results[index] as StepResult;
  const { name = "", isRead = false, isFixture = false } = list.facts[index] ?? {};
  const dataServers = listDataServers(run);
  const isFromMemory = calls.every(({ server }) => !dataServers.includes(server));
  const { first, onSameNode = first } = run.replays[index] ?? {};
  // A new connection of a pool begins with settings, which use no data.
  const sites = new Set(
    calls
      .filter(({ reads, writes, server }) => reads.length + writes.length > 0 || !run.tables.has(server))
      .map(({ site }) => site),
  );
  const count = ({ answer }: StepResult): number => answer.calls.filter(({ site }) => sites.has(site)).length;
  const differs = (again: StepResult): boolean => {
    const { extra, missing } = compareData(toObservation(again), toObservation(stepResult), tolerance);
    const write = (one: StepResult): string =>
      writeValue(one.answer.body, name, createWriter(toObservation(one), tolerance));
    // An answer that rests on a store may also have a counter of requests, or the like.
    return (
      (isFromMemory && write(again) !== write(stepResult)) ||
      again.answer.status !== stepResult.answer.status ||
      extra.length + missing.length > 0 ||
      (isRead && count(again) < count(stepResult))
    );
  };
  const onlyReads = isRead && stepResult.changes.every((change) => isMinor(change, tolerance));
  const isSecondCheaper = onlyReads && count(run.replays[index]?.second ?? stepResult) < count(stepResult);
  const hasHiddenState = !isFixture && (onSameNode === undefined || differs(onSameNode) || (isFromMemory && !isRead));
  const readsOnlyRows = calls.length > 0 && calls.every(({ server }) => run.tables.has(server));
  return {
    ...joinFootprints(calls),
    isAccepted: stepResult.answer.type === "accepted",
    opensSession: stepResult.answer.opensSession,
    hasHiddenState: hasHiddenState || (isSecondCheaper && readsOnlyRows),
    isProbe: onlyReads && (hasHiddenState || isSecondCheaper || !readsOnlyRows),
    deletesRows: stepResult.changes.some(({ holds, type }) => holds === "rows" && type === "gone"),
    fillsCache: isRead && (isSecondCheaper || calls.some(({ writes }) => writes.length > 0)),
    changesData: stepResult.changes.some((change) => !isMinor(change, tolerance)),
  };
}

function listDataServers({ testbed }: SequentialRun): string[] {
  return testbed?.stores.all.flatMap(({ store, server }) => (store.holds === "effects" ? [] : server)) ?? [];
}

function isMinor({ server, location, column }: Change, { isIgnored, isBookkeeping }: Tolerance): boolean {
  return [joinLocation(location, column), `${server} ${location}`].some(
    (name) => isIgnored(name) || isBookkeeping(name),
  );
}

function hashCall(call: SeenCall): string {
  return hashText(nameBackground(call))
    .map((half) => (half >>> 0).toString(36))
    .join("");
}

function createFilter(
  { facts, rules }: List,
  { results, idle, tables }: SequentialRun,
  bookkeeping: readonly string[],
): CallFilter {
  const uses = results.map(({ answer }) => joinFootprints(answer.calls));
  const names = [...new Set(uses.flatMap(({ reads, writes }) => [...reads, ...writes]))];
  const known = new Set(
    [...tables].flatMap(([server, locations]) => locations.map((location) => qualifyLocation(server, location))),
  );
  const isIgnored = createLocationMatcher(rules.serializable?.ignore);
  const isBookkeeping = createLocationMatcher(bookkeeping);
  const countRoutes = (name?: string): number =>
    new Set(facts.filter((_, i) => name === undefined || uses[i]?.writes.includes(name)).map(({ route }) => route))
      .size;
  const common = Math.max(3, COMMON_SHARE * countRoutes());
  const isUnused = (name: string): boolean => {
    const location = name.slice(name.indexOf(" ") + 1);
    // A cache is bookkeeping too, and the requests that use one do conflict.
    const isIncidental = isBookkeeping(location) || isBookkeeping(name);
    return isIgnored(location) || (isIncidental && (known.has(name) || countRoutes(name) > common));
  };
  const servers = new Set([...tables.keys()].map((server) => server.toLowerCase()));
  return {
    background: [...new Set(idle.calls.map(hashCall))],
    unused: names.filter(isUnused),
    unknown: names.filter((name) => servers.has(name.split(" ")[0] ?? "") && !known.has(name)),
    indirect: findIndirectWrites(results, isUnused),
  };
}

/** A table that changed without a statement that names it was changed by one of the step's other writes. */
function findIndirectWrites(
  results: readonly StepResult[],
  isUnused: (name: string) => boolean,
): Record<string, string[]> {
  const indirect: Record<string, string[]> = {};
  for (const { answer, changes } of results) {
    const { writes } = joinFootprints(answer.calls);
    for (const { server, location, holds } of changes) {
      const changed = qualifyLocation(server, location);
      if (holds !== "rows" || writes.includes(changed) || isUnused(changed)) continue;
      for (const written of writes.filter((name) => name.startsWith(qualifyLocation(server, ""))))
        indirect[written] = [...new Set([...(indirect[written] ?? []), changed])];
    }
  }
  return indirect;
}

export function filterCalls(calls: readonly SeenCall[], filter: CallFilter): SeenCall[] {
  const { background, unused, unknown, indirect = {} } = filter;
  return calls.flatMap((call) => {
    if (background.length > 0 && background.includes(hashCall(call))) return [];
    const keep = (names: readonly string[]): string[] =>
      names
        .filter((name) => !unused.includes(name))
        .map((name) => (unknown.includes(name) ? qualifyLocation(call.server, "*") : name));
    // A trigger may also read the rows that it changes.
    const further = call.writes.flatMap((name) => indirect[name] ?? []);
    return { ...call, reads: keep([...call.reads, ...further]), writes: keep([...call.writes, ...further]) };
  });
}

function listNotes({ facts, rules }: List, run: SequentialRun, isSameNode: boolean): string[] {
  const changes = run.results.flatMap((stepResult) => stepResult.changes);
  const names = [
    ...facts.flatMap(({ name, route }) => [name, route]),
    ...changes.flatMap(({ server, location, column, key }) => [
      joinLocation(location, column),
      `${server} ${location}`,
      ...(typeof key === "string" ? [key] : []),
    ]),
  ];
  // An entry may name a part of a location, such as a column of a new row.
  const isKnown = (entry: string): boolean =>
    names.some(
      (name) => createLocationMatcher([entry])(name) || entry.toLowerCase().startsWith(`${name.toLowerCase()}.`),
    );
  const strangers = Object.values(rules).flatMap(({ ignore = [] }) => ignore.filter((entry) => !isKnown(entry)));
  const hasData = listDataServers(run).length > 0;
  return [
    ...strangers.map(
      (entry) => `"${entry}" under ignore is no route of the list, and no table, column or key that it changes.`,
    ),
    ...(hasData
      ? []
      : ["No node is a store whose data can be read, so only answers, later reads and effects at stubs are compared."]),
    ...(isSameNode
      ? ["Some requests work only on the node that got the earlier ones, so both requests of a pair go to that node."]
      : []),
  ];
}
