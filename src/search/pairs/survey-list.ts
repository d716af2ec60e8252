// The survey of a list: its footprints, its noise, the validity of a rollback, and the pairs to try.
import { hashText } from "../../trace/hash.ts";
import { SURVEY_SEED } from "../plan/survey.ts";
import { describeEarlyEnd, moveInTime } from "../../races/run-compared.ts";
import { runReliably } from "../../lab/run/run-reliably.ts";
import { followScript } from "../../races/take-over.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { findScenarioSecrets } from "../../lab/secrets/scenario-secrets.ts";
import { namePlace } from "../../races/call-watch.ts";
import { compareData, takeSample, type Tolerance, createWriter } from "../../races/compare.ts";
import type { Change, Outcome, SeenCall } from "../../races/experiment.ts";
import { joinUses } from "../../races/gaps.ts";
import { createPlaceMatcher, findNoise, joinPlace, writeValue } from "../../races/noise.ts";
import { choosePairs } from "./choose-pairs.ts";
import { List } from "./list.ts";
import { findLag, nameBackground, Walk, type Visit } from "./walk.ts";
import type { SurveyedStep, CallFilter, ListSurvey } from "./model.ts";
import { COMMON_SHARE, findBookkeeping } from "./bookkeeping.ts";

const surveys = new WeakMap<LoadedScenario, Promise<ListSurvey | string>>();

/** Surveys each loaded scenario once. @returns a sentence if its list does not work in sequence. */
export function surveyList(loaded: LoadedScenario): Promise<ListSurvey | string> {
  const survey = surveys.get(loaded) ?? runSurvey(loaded);
  surveys.set(loaded, survey);
  return survey;
}

async function runSurvey(loaded: LoadedScenario): Promise<ListSurvey | string> {
  const list = await List.load(loaded);
  const secrets = findScenarioSecrets(loaded.input);
  const walk = async (script: Walk, scenario: LoadedScenario, seed: string): Promise<string | undefined> => {
    const { result } = await runReliably(scenario, { seed, extensions: [followScript(script)], strict: false });
    if (script.isWhole) return undefined;
    const { length } = script.visits;
    const problem = script.visits.at(-1)?.answer.problem;
    const at = problem === undefined ? length : length - 1;
    const reason = problem ?? (script.stage?.breakdown ?? describeEarlyEnd(result)).reason;
    return secrets.maskValues(
      `The list fails in sequence at its step ${at + 1}, ${list.facts[at]?.name ?? ""}: ${reason}.`,
    );
  };
  const first = new Walk(list);
  const problem = await walk(first, list.stage, SURVEY_SEED);
  const second = new Walk(list, first.restMs);
  const failure = problem ?? (await walk(second, moveInTime(list.stage), "second-survey"));
  if (failure !== undefined) return failure;
  const hide = (places: Iterable<string>): string[] => [
    ...new Set([...places].map((place) => secrets.replace(place, () => "*"))),
  ];
  const noise = hide(
    list.facts.flatMap((facts, i) => {
      const [a, b] = [first, second].map(({ visits }) =>
        takeSample(toOutcome(visits[i] as Visit), { requests: [facts], probes: [] }),
      );
      return a === undefined || b === undefined ? [] : findNoise(a, b);
    }),
  );
  const bookkeeping = hide(findBookkeeping(list, first));
  const filter = createFilter(list, first, bookkeeping);
  const tolerance = {
    noise: new Set(noise),
    isIgnored: createPlaceMatcher(list.rules.serializable?.ignore),
    isBookkeeping: createPlaceMatcher(bookkeeping),
  };
  const calls = first.visits.map(({ answer }) => filterCalls(answer.calls, filter));
  const steps = calls.map((own, i) =>
    surveyStep({ list, walk: first, tolerance: { ...tolerance, requests: [], probes: [] } }, i, own),
  );
  const isSameNode = first.revisits.some(
    (one) => one?.onSameNode !== undefined && one.onSameNode.answer.problem === undefined,
  );
  return {
    ...filter,
    steps,
    restMs: first.restMs,
    hasJobs: findLag(first.visits, new Set(first.idle.calls.map(nameBackground))) > 0,
    isSameNode,
    noise,
    bookkeeping,
    ...choosePairs(list, steps, calls),
    notes: listNotes(list, first, isSameNode),
  };
}

function toOutcome({ answer, changes, wallMs }: Visit): Outcome {
  const end = { time: answer.answeredAt, record: -1 };
  return {
    answers: [answer],
    probes: [],
    changes,
    wallMs,
    issuedIds: new Set(),
    isKnown: () => false,
    failedSteps: [],
    end,
  };
}

function surveyStep(
  { list, walk, tolerance }: { readonly list: List; readonly walk: Walk; readonly tolerance: Tolerance },
  index: number,
  calls: readonly SeenCall[],
): SurveyedStep {
  const visit = walk.visits[index] as Visit;
  const { name = "", isRead = false, isFixture = false } = list.facts[index] ?? {};
  const dataServers = listDataServers(walk);
  const isFromMemory = calls.every(({ server }) => !dataServers.includes(server));
  const { first, onSameNode = first } = walk.revisits[index] ?? {};
  const count = ({ answer }: Visit): number =>
    answer.calls.filter(({ site }) => calls.some((call) => call.site === site)).length;
  const differs = (again: Visit): boolean => {
    const { extra, missing } = compareData(toOutcome(again), toOutcome(visit), tolerance);
    const write = (one: Visit): string => writeValue(one.answer.body, name, createWriter(toOutcome(one), tolerance));
    // An answer that rests on a store may also have a counter of requests, or the like.
    return (
      (isFromMemory && write(again) !== write(visit)) ||
      again.answer.status !== visit.answer.status ||
      extra.length + missing.length > 0 ||
      (isRead && count(again) < count(visit))
    );
  };
  const onlyReads = isRead && visit.changes.every((change) => isMinor(change, tolerance));
  const isSecondCheaper = onlyReads && count(walk.revisits[index]?.second ?? visit) < count(visit);
  const hasHiddenState = !isFixture && (onSameNode === undefined || differs(onSameNode) || (isFromMemory && !isRead));
  const readsOnlyRows = calls.length > 0 && calls.every(({ server }) => walk.tables.has(server));
  return {
    ...joinUses(calls),
    isAccepted: visit.answer.type === "accepted",
    opensSession: visit.answer.opensSession,
    hasHiddenState: hasHiddenState || (isSecondCheaper && readsOnlyRows),
    isProbe: onlyReads && (hasHiddenState || isSecondCheaper || !readsOnlyRows),
    deletesRows: visit.changes.some(({ holds, type }) => holds === "rows" && type === "gone"),
  };
}

function listDataServers({ stage }: Walk): string[] {
  return stage?.stores.all.flatMap(({ store, server }) => (store.holds === "effects" ? [] : server)) ?? [];
}

function isMinor({ place, column }: Change, { isIgnored, isBookkeeping }: Tolerance): boolean {
  return isIgnored(joinPlace(place, column)) || isBookkeeping(joinPlace(place, column));
}

function hashCall(call: SeenCall): string {
  return hashText(nameBackground(call))
    .map((half) => (half >>> 0).toString(36))
    .join("");
}

function createFilter(
  { facts, rules }: List,
  { visits, idle, tables }: Walk,
  bookkeeping: readonly string[],
): CallFilter {
  const uses = visits.map(({ answer }) => joinUses(answer.calls));
  const names = [...new Set(uses.flatMap(({ reads, writes }) => [...reads, ...writes]))];
  const known = new Set([...tables].flatMap(([server, places]) => places.map((place) => namePlace(server, place))));
  const isIgnored = createPlaceMatcher(rules.serializable?.ignore);
  const isBookkeeping = createPlaceMatcher(bookkeeping);
  const countRoutes = (name?: string): number =>
    new Set(facts.filter((_, i) => name === undefined || uses[i]?.writes.includes(name)).map(({ route }) => route))
      .size;
  const common = Math.max(3, COMMON_SHARE * countRoutes());
  const isUnused = (name: string): boolean => {
    const place = name.slice(name.indexOf(" ") + 1);
    // A cache is bookkeeping too, and the requests that use one do meet.
    return isIgnored(place) || (isBookkeeping(place) && (known.has(name) || countRoutes(name) > common));
  };
  const servers = new Set([...tables.keys()].map((server) => server.toLowerCase()));
  return {
    background: [...new Set(idle.calls.map(hashCall))],
    unused: names.filter(isUnused),
    unknown: names.filter((name) => servers.has(name.split(" ")[0] ?? "") && !known.has(name)),
  };
}

export function filterCalls(calls: readonly SeenCall[], { background, unused, unknown }: CallFilter): SeenCall[] {
  return calls.flatMap((call) => {
    if (background.length > 0 && background.includes(hashCall(call))) return [];
    const keep = (names: readonly string[]): string[] =>
      names
        .filter((name) => !unused.includes(name))
        .map((name) => (unknown.includes(name) ? namePlace(call.server, "*") : name));
    return { ...call, reads: keep(call.reads), writes: keep(call.writes) };
  });
}

function listNotes({ facts, rules }: List, walk: Walk, isSameNode: boolean): string[] {
  const changes = walk.visits.flatMap((visit) => visit.changes);
  const names = [
    ...facts.flatMap(({ name, route }) => [name, route]),
    ...changes.flatMap(({ server, place, column, key }) => [
      joinPlace(place, column),
      `${server} ${place}`,
      ...(typeof key === "string" ? [key] : []),
    ]),
  ];
  // An entry may name a part of a place, such as a column of a new row.
  const isKnown = (entry: string): boolean =>
    names.some((name) => createPlaceMatcher([entry])(name) || entry.toLowerCase().startsWith(`${name.toLowerCase()}.`));
  const strangers = Object.values(rules).flatMap(({ ignore = [] }) => ignore.filter((entry) => !isKnown(entry)));
  const hasData = listDataServers(walk).length > 0;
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
