// Chooses the pairs of a list that may race, by the tables and keys that their calls use, and shares them among runs.
import type { SeenCall } from "../../races/experiment.ts";
import { findGaps, conflict, shareLocation } from "../../races/gaps.ts";
import { createLocationMatcher } from "../../races/noise.ts";
import type { List } from "./list.ts";
import type { PairTask, SurveyedStep, ListSurvey } from "./model.ts";
import type { Footprint } from "../../trace/calls/call.ts";

/** The default limit grows with the list, and not with its square. */
const PAIRS = 120;
const PAIRS_PER_STEP = 2;
/** Each run starts the stack and sends the list once, so their number is bounded too. */
const BATCHES_MAX = 12;
const BATCH_MIN = 8;
const NEAREST_TRIED = 4;

export function findPairLimit({ rules, facts }: Pick<List, "rules" | "facts">): number {
  return rules.serializable?.pairs ?? PAIRS + PAIRS_PER_STEP * facts.length;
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
): Pick<ListSurvey, "batches" | "skipped"> {
  const { rules } = list;
  const ranked = rules.serializable === undefined ? [] : rankPairs(list, steps, calls);
  const pairs = ranked.slice(0, findPairLimit(list));
  const writers = rules.atomic === undefined ? [] : [...groupByRoute(list, steps, rules.atomic.ignore)];
  const singles = writers.flatMap(([index = 0]): PairTask[] => (list.facts[index]?.isRead === true ? [] : [[index]]));
  return { batches: [...split(pairs), ...split(singles)], skipped: ranked.length - pairs.length };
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

/** One pair for two routes, and one for each way in which a route works. */
function rankPairs(list: List, steps: readonly SurveyedStep[], calls: readonly (readonly SeenCall[])[]): PairTask[] {
  const routes = [...groupByRoute(list, steps, list.rules.serializable?.ignore)];
  const stepAt = (index: number): SurveyedStep => steps[index] as SurveyedStep;
  const readers = new Map<string, number>();
  for (const [index = 0] of routes)
    for (const location of stepAt(index).reads) readers.set(location, (readers.get(location) ?? 0) + 1);
  const score = (a: number, b: number): number => {
    const x = stepAt(a);
    const y = stepAt(b);
    const areHidden = x.hasHiddenState && y.hasHiddenState;
    if (!conflict(x, y) && !areHidden) return 0;
    if (!areHidden && listGaps(calls[a] ?? [], x, y).length + listGaps(calls[b] ?? [], y, x).length === 0) return 0;
    const isMutual = shareLocation(x.writes, y.reads) && shareLocation(y.writes, x.reads);
    // A location that every route reads, such as the sessions, says little.
    const shared = [
      ...x.writes.filter((one) => y.reads.includes(one)),
      ...y.writes.filter((one) => x.reads.includes(one)),
    ];
    const rarity = Math.max(0, ...shared.map((location) => 1 / (1 + (readers.get(location) ?? 0))));
    // Two requests seldom fit together if one makes the object of the other.
    if (a !== b && list.facts[b]?.uses.some((name) => name in (list.facts[a]?.keeps ?? {})) === true)
      return 0.5 + rarity;
    return (a === b ? 4 : isMutual ? 2 : 1) + (shareLocation(x.writes, y.writes) ? 0.5 : 0) + rarity;
  };
  const scored = routes.flatMap((own, i) => {
    const ways = new Map(
      own.toReversed().map((index) => [JSON.stringify([stepAt(index).reads, stepAt(index).writes]), index]),
    );
    const alone = [...ways.values()].reverse().map((index) => [index, index] as const);
    const across = routes.slice(i + 1).flatMap((other) =>
      listNearest(own, other)
        .filter((pair) => score(...pair) > 0)
        .slice(0, 1),
    );
    return [...alone, ...across].map((pair) => ({ pair, score: score(...pair) }));
  });
  const distance = ([a, b]: readonly [number, number]): number => b - a;
  return scored
    .filter((one) => one.score > 0)
    .sort((x, y) => y.score - x.score || distance(x.pair) - distance(y.pair))
    .map(({ pair }) => pair);
}

/** Neighbouring steps of two routes, the closest first. They most likely concern the same data. */
function listNearest(first: readonly number[], second: readonly number[]): (readonly [number, number])[] {
  const all = [...first, ...second].sort((a, b) => a - b);
  const isFirst = new Set(first);
  const pairs = all
    .slice(1)
    .flatMap((b, i) => (isFirst.has(b) === isFirst.has(all[i] as number) ? [] : [[all[i] as number, b] as const]));
  return pairs.sort((x, y) => x[1] - x[0] - (y[1] - y[0])).slice(0, NEAREST_TRIED);
}

/** The first batches are smaller, so that the likeliest pairs have their results soon. */
function split(tasks: readonly PairTask[]): PairTask[][] {
  const count = Math.min(BATCHES_MAX, Math.ceil(tasks.length / BATCH_MIN));
  const border = (i: number): number => Math.round((tasks.length * i * (i + count)) / (2 * count * count));
  const batches = Array.from({ length: count }, (_, i) => tasks.slice(border(i), border(i + 1)));
  return batches.filter(({ length }) => length > 0).map((batch) => batch.toSorted((x, y) => x[0] - y[0]));
}
