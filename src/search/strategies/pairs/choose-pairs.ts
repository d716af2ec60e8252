// Chooses the pairs of a list that may race, by the tables and keys that their calls use, and shares them among runs.
import type { SeenCall } from "../../../races/experiment.ts";
import { findGaps, conflict, shareLocation } from "../../../races/gaps.ts";
import { createLocationMatcher } from "../../../races/noise.ts";
import type { List } from "./list.ts";
import type { PairTask, SurveyedStep, ListSurvey } from "../../../races/pair-model.ts";
import type { Footprint } from "../../../trace/calls/call.ts";
import { LIST_DEFAULTS } from "../../../lab/scenario/list-rules.ts";

/** Each run starts the stack and sends the list once, so their number is bounded too. */
const BATCHES_MAX = 12;
const BATCH_MIN = 8;
/** The flows of a recording already keep several workers busy, and each batch confirms its races again. */
const RECORDED_BATCH_MIN = 32;
const NEAREST_TRIED = 4;
/** Pairs of two different steps of one route, beyond its first two steps. */
const NEIGHBOURS_MAX = 2;

/** The base of a pair's rank, by its kind. A shared write adds to it, and so does a location that few routes read. */
const SCORES = {
  sameStep: 4,
  refusedPartner: 3,
  cacheFill: 3,
  readEachOther: 2,
  oneReadsOther: 1,
  oneCreatesForOther: 0.5,
  sharedWrite: 0.5,
  withoutGap: 0.25,
} as const;

type Pair = readonly [number, number];

/** The steps of a list, each with its calls. */
interface SurveyedList {
  readonly list: List;
  readonly steps: readonly SurveyedStep[];
  readonly calls: readonly (readonly SeenCall[])[];
}

export function findPairLimit({ rules, facts }: Pick<List, "rules" | "facts">): number {
  return rules.serializable?.pairs ?? LIST_DEFAULTS.pairs + LIST_DEFAULTS.pairsPerStep * facts.length;
}

/** The calls of a request before which another one may run. @returns their indexes. */
export function listGaps(
  calls: readonly SeenCall[],
  own: SurveyedStep,
  other: Footprint & Partial<SurveyedStep>,
): number[] {
  if (own.hasHiddenState) return calls.map((_, i) => i);
  const gaps = findGaps(calls, other);
  if (gaps.length > 0 || other.deletesRows !== true) return gaps;
  // A foreign key ties a new row to one that the other request deletes.
  const first = calls.findIndex((call) => conflict(call, other));
  return first < 0 ? [] : calls.flatMap(({ writes }, i) => (i > first && writes.length > 0 ? i : [])).slice(0, 1);
}

export function choosePairs(
  list: List,
  steps: readonly SurveyedStep[],
  calls: readonly (readonly SeenCall[])[],
): Pick<ListSurvey, "batches" | "skipped" | "unpaired"> {
  const { rules } = list;
  const ranked = rules.serializable === undefined ? [] : rankPairs({ list, steps, calls });
  const pairs = ranked.slice(0, findPairLimit(list));
  const writers = rules.atomic === undefined ? [] : [...groupByRoute(list, steps, rules.atomic.ignore)];
  const singles = writers.flatMap(([index = 0]): PairTask[] => (list.facts[index]?.isRead === true ? [] : [[index]]));
  const size = isRecorded(list) ? RECORDED_BATCH_MIN : BATCH_MIN;
  return {
    batches: [...split(pairs, size), ...split(singles, size)],
    skipped: ranked.length - pairs.length,
    unpaired: rules.serializable === undefined ? [] : listUnpairedRoutes(list, steps, pairs),
  };
}

function isRecorded({ rules }: List): boolean {
  return rules.serializable?.recording !== undefined;
}

/** The routes that are meant to change something, and are in none of these pairs. */
function listUnpairedRoutes({ facts, rules }: List, steps: readonly SurveyedStep[], pairs: readonly Pair[]): string[] {
  const isIgnored = createLocationMatcher(rules.serializable?.ignore);
  const paired = new Set(pairs.flat().map((index) => facts[index]?.route));
  const writing = facts.filter(({ name, route, isRead, isFixture }, i) => {
    const writes = !isRead || steps[i]?.changesData === true;
    return writes && !isFixture && !isIgnored(name) && !isIgnored(route);
  });
  return [...new Set(writing.map(({ route }) => route))].filter((route) => !paired.has(route));
}

/** The accepted steps that write something, by route. */
function groupByRoute(
  { facts }: List,
  steps: readonly SurveyedStep[],
  ignore: readonly string[] | undefined,
): Iterable<number[]> {
  const isIgnored = createLocationMatcher(ignore);
  const routes = new Map<string, number[]>();
  for (const [i, { name, route, isFixture }] of facts.entries()) {
    const step = steps[i] as SurveyedStep;
    if (isFixture || !step.isAccepted || isIgnored(name) || isIgnored(route)) continue;
    if (step.writes.length > 0 || step.hasHiddenState) routes.set(route, [...(routes.get(route) ?? []), i]);
  }
  return routes.values();
}

/** Returns the pairs that may race, the likeliest first. */
function rankPairs(surveyed: SurveyedList): Pair[] {
  const { list, steps } = surveyed;
  const routes = [...groupByRoute(list, steps, list.rules.serializable?.ignore)];
  const score = createScorer(surveyed, routes);
  const scored = new Map<string, { readonly pair: Pair; readonly score: number }>();
  const add = (pair: Pair, points = score(pair)): void => {
    if (points > (scored.get(pair.join())?.score ?? 0)) scored.set(pair.join(), { pair, score: points });
  };
  for (const [i, own] of routes.entries()) {
    for (const index of listDistinctSteps(own, steps)) add([index, index]);
    for (const pair of listNeighbours(own, list)) add(pair);
    for (const other of routes.slice(i + 1)) {
      const nearest = listNearest(own, other).find((pair) => score(pair) > 0);
      if (nearest === undefined) continue;
      add(nearest);
      const fill = findCacheFill([...own, ...other], surveyed);
      if (fill !== undefined && score(fill) > 0) add(fill, SCORES.cacheFill);
    }
  }
  for (const pair of listRefusedPartners(surveyed, routes.flat())) add(pair, SCORES.refusedPartner);
  // A service whose races were all fixed by single statements has no gaps left. Its requests are still sent at one moment.
  if (scored.size === 0)
    for (const [index = 0] of routes) {
      const step = steps[index] as SurveyedStep;
      if (conflict(step, step)) add([index, index], SCORES.sameStep);
    }
  // The user has not chosen the routes of a recording, so each that changes data is at least sent twice at one moment.
  if (isRecorded(list))
    for (const own of routes) {
      const index = own.find((one) => steps[one]?.changesData === true);
      if (index !== undefined) add([index, index], SCORES.withoutGap);
    }
  return [...scored.values()]
    .sort((x, y) => y.score - x.score || measureDistance(x.pair) - measureDistance(y.pair))
    .map(({ pair }) => pair);
}

/** @returns a function that gives 0 to a pair that cannot race. */
function createScorer({ list, steps, calls }: SurveyedList, routes: readonly number[][]): (pair: Pair) => number {
  const readers = new Map<string, number>();
  for (const [index = 0] of routes)
    for (const location of steps[index]?.reads ?? []) readers.set(location, (readers.get(location) ?? 0) + 1);
  return ([a, b]) => {
    const x = steps[a] as SurveyedStep;
    const y = steps[b] as SurveyedStep;
    const hasGap = listGaps(calls[a] ?? [], x, y).length + listGaps(calls[b] ?? [], y, x).length > 0;
    const mayRace = (x.hasHiddenState && y.hasHiddenState) || (conflict(x, y) && hasGap);
    if (!mayRace) return 0;
    // A location that every route reads, such as the sessions, says little.
    const shared = [
      ...x.writes.filter((one) => y.reads.includes(one)),
      ...y.writes.filter((one) => x.reads.includes(one)),
    ];
    const rarity = Math.max(0, ...shared.map((location) => 1 / (1 + (readers.get(location) ?? 0))));
    // Two requests seldom fit together if one makes the object of the other.
    const kept = list.facts[a]?.keeps ?? {};
    if (a !== b && list.facts[b]?.uses.some((name) => name in kept) === true) return SCORES.oneCreatesForOther + rarity;
    const isMutual = shareLocation(x.writes, y.reads) && shareLocation(y.writes, x.reads);
    const ofTwo = isMutual ? SCORES.readEachOther : SCORES.oneReadsOther;
    return (a === b ? SCORES.sameStep : ofTwo) + (shareLocation(x.writes, y.writes) ? SCORES.sharedWrite : 0) + rarity;
  };
}

/** The first step for each way in which a route works. */
function listDistinctSteps(route: readonly number[], steps: readonly SurveyedStep[]): number[] {
  const firsts = new Map<string, number>();
  for (const index of route) {
    const footprint = JSON.stringify([steps[index]?.reads, steps[index]?.writes]);
    if (!firsts.has(footprint)) firsts.set(footprint, index);
  }
  return [...firsts.values()];
}

/** The last consecutive steps of a route that differ; they are closest to any limit. The first two belong to the route's own pair. */
function listNeighbours(route: readonly number[], list: List): Pair[] {
  const pairs = route.slice(2).map((index, i): Pair => [route[i + 1] as number, index]);
  return pairs.filter(([a, b]) => list.facts[a]?.isRead !== true && !list.areEqual(a, b)).slice(-NEIGHBOURS_MAX);
}

/** A refused step may have been refused because of the last write that it read, or of the last success of its own route. */
function listRefusedPartners({ list, steps }: SurveyedList, writers: readonly number[]): Pair[] {
  const isIgnored = createLocationMatcher(list.rules.serializable?.ignore);
  const inOrder = writers.toSorted((a, b) => a - b);
  return list.facts.flatMap(({ name, route, isRead, isFixture }, refused) => {
    const step = steps[refused] as SurveyedStep;
    if (step.isAccepted || isRead || isFixture || isIgnored(name) || isIgnored(route)) return [];
    const earlier = inOrder.filter((index) => index < refused && list.facts[index]?.isRead !== true);
    const causes = earlier.filter((index) => step.hasHiddenState || conflict(steps[index] as SurveyedStep, step));
    const partners = new Set([causes.at(-1), causes.findLast((index) => list.facts[index]?.route === route)]);
    return [...partners].flatMap((index): Pair[] => (index === undefined ? [] : [[index, refused]]));
  });
}

/** Returns a read that filled a cache and a write that changed data, preferably about one key, and close to each other. */
function findCacheFill(indexes: readonly number[], { list, steps, calls }: SurveyedList): Pair | undefined {
  const reads = indexes.filter((index) => steps[index]?.fillsCache === true);
  const writes = indexes.filter((index) => list.facts[index]?.isRead === false && steps[index]?.changesData === true);
  const listKeys = (index: number): string[] =>
    (calls[index] ?? []).flatMap(({ step, server, writes: written }) => {
      const { subject } = step.request ?? {};
      return subject === undefined || written.length === 0 ? [] : `${server} ${subject.name} ${subject.ids.join()}`;
    });
  const pairs = reads.flatMap((read) => writes.map((write): Pair => [Math.min(read, write), Math.max(read, write)]));
  // A write that follows the read changes the very value that the read has stored.
  const isWriteFirst = ([first]: Pair): number => Number(writes.includes(first));
  pairs.sort((x, y) => measureDistance(x) - measureDistance(y) || isWriteFirst(x) - isWriteFirst(y));
  return pairs.find(([a, b]) => shareLocation(listKeys(a), listKeys(b))) ?? pairs[0];
}

function measureDistance([a, b]: Pair): number {
  return b - a;
}

/** Neighbouring steps of two routes, the closest first. They most likely concern the same data. */
function listNearest(first: readonly number[], second: readonly number[]): Pair[] {
  const all = [...first, ...second].sort((a, b) => a - b);
  const isFirst = new Set(first);
  const pairs = all
    .slice(1)
    .flatMap((b, i) => (isFirst.has(b) === isFirst.has(all[i] as number) ? [] : [[all[i] as number, b] as const]));
  return pairs.sort((x, y) => measureDistance(x) - measureDistance(y)).slice(0, NEAREST_TRIED);
}

/** The first batches are smaller, so that the likeliest pairs have their results soon. */
function split(tasks: readonly PairTask[], size: number): PairTask[][] {
  const count = Math.min(BATCHES_MAX, Math.ceil(tasks.length / size));
  const border = (i: number): number => Math.round((tasks.length * i * (i + count)) / (2 * count * count));
  const batches = Array.from({ length: count }, (_, i) => tasks.slice(border(i), border(i + 1)));
  return batches.filter(({ length }) => length > 0).map((batch) => batch.toSorted((x, y) => x[0] - y[0]));
}
