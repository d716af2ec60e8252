// Whether a search should go on: what it can reach in its scenarios, in which run it first reached each, and how rare a missed bug may be.
import { findPropertyState, type Property } from "../../results/properties.ts";
import type { SearchProgress } from "../../report/suite/suite-model.ts";
import { compareVerdicts } from "../../runner/failures/incident-outcome.ts";
import { formatCount, plural } from "../../text/words.ts";
import type { RunNumber } from "../../examine/failure/failure.ts";
import { listCoverage, type SiteCoverage } from "./coverage.ts";
import { countRuns, type SweptScenario } from "./plan.ts";
import { countUndecidedRuns, runsIn, type SweepResult } from "./result.ts";
import { EMPTY_STATISTICS, type RunStatistics } from "./statistics.ts";

/** A search with fewer runs than this says how little they show. */
const THIN_RUNS = 100;
/** The chance of a miss that still counts as "can miss". */
const MISS_CHANCE = 0.05;

const GOAL_TITLES = {
  incident: "incidents",
  recipe: "recipes",
  pair: "pairs and requests",
  fault: "faults at injection points",
  assertion: "assertions",
} as const;

/** Something that a run of the search can reach. */
interface Goal {
  readonly kind: keyof typeof GOAL_TITLES;
  readonly name: string;
  readonly isReached: boolean;
}

/** Whatever the scenario does not permit or have is left out, and so is what a run has shown to be impossible. */
function listGoals(swept: SweptScenario, tally: RunStatistics): Goal[] {
  const { incidents = {}, tactics = {}, tacticEffects = {}, pairs = {}, sometimes, properties = [] } = tally;
  const ofIncidents = (swept.incidents ?? []).flatMap(({ id, obstacle, isUnused }): Goal[] => {
    const outcome = incidents[id];
    const isIdle = outcome !== undefined && compareVerdicts(outcome.verdict, "passed") < 0;
    if (obstacle !== undefined || isIdle || (isUnused === true && outcome === undefined)) return [];
    return [{ kind: "incident", name: id, isReached: outcome !== undefined }];
  });
  const ofRecipes = Object.entries({ ...tactics, ...tacticEffects }).map(([name, effects]): Goal => ({
    kind: "recipe",
    name,
    isReached: effects > 0,
  }));
  const ofPairs = (swept.list?.batches.flat() ?? [])
    .map((task) => task.join("+"))
    .filter((name) => pairs[name]?.verdict !== "not-tried")
    .map((name): Goal => ({ kind: "pair", name, isReached: Object.hasOwn(pairs, name) }));
  const ofSites = listCoverage(swept, tally).flatMap(({ site, actions }) =>
    actions.map(({ name, faults }): Goal => ({ kind: "fault", name: `${name} ${site}`, isReached: faults > 0 })),
  );
  const ofAssertions = [
    ...Object.entries(sometimes).map(([name, runs]) => ({ name, isReached: runs > 0 })),
    ...properties.filter(shouldBeReached).map(({ place = "", name, reached, broken }) => {
      return { name: `${place} ${name}`, isReached: reached + broken > 0 };
    }),
  ].map((goal): Goal => ({ ...goal, kind: "assertion" }));
  return [...ofIncidents, ...ofRecipes, ...ofPairs, ...ofSites, ...ofAssertions];
}

/** Some assertions hold by not being reached. */
function shouldBeReached(property: Property): boolean {
  const unreached = { ...property, reached: 0, broken: 0, unreadable: 0 };
  return !property.isForeign && findPropertyState(unreached) === "never reached";
}

function nameGoal({ kind, name }: Goal): string {
  return `${kind} ${name}`;
}

/** The value of {@link RunStatistics.firstRuns} for one run. */
export function noteReached(swept: SweptScenario, run: RunStatistics, place: RunNumber): Record<string, RunNumber> {
  // Without its aims, only the sites of this run are listed.
  const reached = listGoals({ ...swept, aims: [] }, run).filter(({ isReached }) => isReached);
  return Object.fromEntries(reached.map((goal) => [nameGoal(goal), place]));
}

export function measureProgress(result: SweepResult): SearchProgress {
  const { plan, tallies, spans } = result;
  const runs = runsIn(result);
  const numberRun = (place: RunNumber): number =>
    countRuns(spans.filter(({ from }) => from <= place).map(({ from, to }) => ({ from, to: Math.min(to, place + 1) })));
  const goals = plan.scenarios.flatMap((swept, i) => {
    const tally = tallies[i] ?? EMPTY_STATISTICS;
    return listGoals(swept, tally).map((goal) => ({ ...goal, place: tally.firstRuns?.[nameGoal(goal)] }));
  });
  const reached = goals.filter(({ isReached }) => isReached);
  // A search up to version 0.14 has not noted its first runs, and neither has a seed that an interruption ended halfway.
  const hasFirstRuns = tallies.some(({ firstRuns }) => firstRuns !== undefined);
  const firsts = hasFirstRuns ? reached.map(({ place }) => (place === undefined ? runs : numberRun(place))) : [];
  const steps = [...Map.groupBy(firsts, (run) => run)]
    .map(([run, { length }]) => ({ run, count: length }))
    .sort((a, b) => a.run - b.run);
  const kinds = [...Map.groupBy(goals, ({ kind }) => kind)].map(([kind, own]) => ({
    title: GOAL_TITLES[kind],
    reached: own.filter(({ isReached }) => isReached).length,
    total: own.length,
  }));
  const sites = plan.scenarios.flatMap((swept, i) => listCoverage(swept, tallies[i] ?? EMPTY_STATISTICS));
  const counts = { runs, reached: reached.length, total: goals.length, steps };
  return {
    ...counts,
    kinds,
    advice: advise(counts, isThin(result)),
    missedBug: describeMissedBug(result),
    untried: describeUntried(sites),
  };
}

function advise(
  { runs, reached, total, steps }: Pick<SearchProgress, "runs" | "reached" | "total" | "steps">,
  hasFewRuns: boolean,
): string {
  const last = steps.at(-1)?.run ?? runs;
  if (reached === total)
    return hasFewRuns
      ? "Search longer: it has reached everything, but in few runs"
      : "It has reached everything; further runs vary only timings and combinations";
  if (hasFewRuns || 2 * last > runs)
    return `Search longer: ${formatCount(total - reached)} of ${plural(total, "situation")} not reached yet`;
  return `It has levelled off: nothing new in the last ${plural(runs - last, "run")}`;
}

/** The runs that a bug has had to show in. 0 for a shard, and for a search of pairs, which counts its pairs instead. */
function countTrials(result: SweepResult): number {
  const { plans, scenarios } = result.plan;
  const isRandom = plans === "search" && result.shard === undefined && scenarios.every(({ list }) => !list);
  return isRandom ? runsIn(result) - countUndecidedRuns(result) : 0;
}

export function isThin(result: SweepResult): boolean {
  const trials = countTrials(result);
  return trials > 0 && trials < THIN_RUNS;
}

/** A clause with the largest share of runs in which a bug may show, and yet in none of these. */
export function describeMissedBug(result: SweepResult): string | undefined {
  const trials = countTrials(result);
  if (trials === 0 || result.failures.length > 0) return undefined;
  const percent = 100 * (1 - MISS_CHANCE ** (1 / trials));
  const bug = `a bug that shows in up to ${percent < 1 ? Number(percent.toPrecision(1)) : Math.round(percent)}% of runs`;
  return isThin(result) ? `too few runs to rule out ${bug}` : `it could still have missed ${bug}`;
}

export function describeUntried(sites: readonly SiteCoverage[]): string | undefined {
  const untried = sites.flatMap(({ actions }) => actions).filter(({ faults }) => faults === 0).length;
  if (untried === 0) return undefined;
  return `${plural(untried, "combination")} of an injection point and a fault ${untried === 1 ? "was" : "were"} not tried. To search longer, raise --runs or --for.`;
}
