import type { Failure } from "../search/findings/failure.ts";
import { parseSeeds } from "../runner/seeds.ts";
import { TACTICS } from "../search/strategies/nemesis/tactics.ts";
import { listCoverage } from "../search/sweep/coverage.ts";
import { RunIndex, type SweptScenario } from "../search/sweep/plan.ts";
import {
  countFailedRuns,
  findQuickest,
  runsIn,
  scenarioAt,
  type SweepResult,
  groupUndecided,
} from "../search/sweep/result.ts";
import { sortRows, type RunStatistics } from "../search/sweep/statistics.ts";
import {
  CELLS_MAX,
  type CoverageRow,
  type RunsCell,
  type RunsPageModel,
  type RunsRow,
} from "../report/page/runs-page.ts";
import { describeChecks } from "../report/words.ts";
import { formatCount, plural } from "../trace/words.ts";
import { byCodeUnit } from "../trace/plain.ts";
import { listPairReports } from "./pairs-report.ts";

interface SweepPageOptions {
  /** Command that repeats a failed run. */
  readonly replayOf: (failure: Failure) => string;
  /** Timeline of a failed run, relative to the page; `undefined` where none was written. */
  readonly hrefOf: (failure: Failure) => string | undefined;
}

/** Model of a sweep's page. Merged shards give the same page as the whole sweep. */
export function sweepPageModel(result: SweepResult, options: SweepPageOptions): RunsPageModel {
  const { plan, groups, total, tool } = result;
  const isSearch = plan.plans === "search";
  const verb = isSearch ? "search" : "sweep";
  // A search with a time limit plans far more seeds than it runs.
  const planned = isSearch && result.shard === undefined ? (result.spans.at(-1)?.to ?? 0) : total;
  const places = new RunIndex(plan);
  const runsOfEach = plan.scenarios.map((_, index) => places.countRunsOf(index, { from: 0, to: planned }));
  const perScenario = Math.max(0, ...runsOfEach);
  const [only] = plan.scenarios;
  const ways = groups.map((group) => {
    const shown = findQuickest(result, group);
    const href = options.hrefOf(shown);
    return {
      ...group,
      scenario: plan.scenarios[scenarioAt(result, shown)]?.name ?? "",
      replay: options.replayOf(shown),
      ...(href === undefined ? {} : { href }),
    };
  });
  const wayOf = new Map(groups.map(({ fingerprint }, index) => [fingerprint, index]));
  return {
    subject:
      plan.scenarios.length === 1
        ? `${verb} of ${only?.name ?? ""}`
        : `${verb} of ${String(plan.scenarios.length)} scenarios`,
    version: `${tool.name} ${tool.version}`,
    seeds: plan.seeds,
    runs: runsIn(result),
    planned,
    failed: countFailedRuns(result),
    ways,
    undecided: plan.scenarios.flatMap((_, index) =>
      groupUndecided(result, index).map(({ reason, count, runs }) => ({
        reason,
        count,
        seeds: runs.map(({ seed }) => seed),
        replay: runs[0] === undefined ? "" : options.replayOf(runs[0]),
      })),
    ),
    rows: plan.scenarios.map(({ name }, index): RunsRow => {
      const tally = result.tallies[index];
      const cells = cellsOf(result, index, { perScenario, wayOf, hrefOf: options.hrefOf });
      return {
        scenario: name,
        runs: tally?.runs ?? 0,
        failed: cells.reduce((sum, { failed }) => sum + failed, 0),
        cells,
      };
    }),
    coverage: plan.scenarios.flatMap((swept, index) => {
      const tally = result.tallies[index];
      if (tally === undefined || tally.runs === 0) return [];
      return [
        {
          of: swept.name,
          runs: tally.runs,
          rows: [
            ...coverageOf(tally),
            ...describePairs(tally),
            ...describeTactics(tally),
            ...describeSites(swept, tally),
            ...describeUntested(swept),
          ],
        },
      ];
    }),
  };
}

interface CellOptions extends Pick<SweepPageOptions, "hrefOf"> {
  readonly perScenario: number;
  readonly wayOf: ReadonlyMap<string, number>;
}

function cellsOf(result: SweepResult, scenario: number, options: CellOptions): RunsCell[] {
  const { perScenario, wayOf, hrefOf } = options;
  const seeds = parseSeeds(result.plan.seeds);
  const size = Math.max(1, Math.ceil(perScenario / CELLS_MAX));
  const places = new RunIndex(result.plan);
  const failed = new Map<number, Failure[]>();
  for (const failure of result.failures) {
    const cell = Math.floor(places.findSeedIndex(failure.place) / size);
    if (places.resolveScenario(failure.place) === scenario) failed.set(cell, [...(failed.get(cell) ?? []), failure]);
  }
  const undecided = new Map<number, number>();
  for (const { place } of result.undecided ?? []) {
    const cell = Math.floor(places.findSeedIndex(place) / size);
    if (places.resolveScenario(place) === scenario) undecided.set(cell, (undecided.get(cell) ?? 0) + 1);
  }
  const cells: RunsCell[] = [];
  for (let from = 0; from < perScenario; from += size) {
    const to = Math.min(perScenario, from + size);
    const inside = failed.get(cells.length) ?? [];
    const first = places.findPlace(scenario, from);
    const end = places.findPlace(scenario, to);
    const runs = result.spans.reduce(
      (sum, span) =>
        sum + places.countRunsOf(scenario, { from: Math.max(span.from, first), to: Math.min(span.to, end) }),
      0,
    );
    const [shown] = inside;
    const href = shown === undefined ? undefined : hrefOf(shown);
    cells.push({
      seeds: to - from === 1 ? seeds.at(from) : `${seeds.at(from)} to ${seeds.at(to - 1)}`,
      runs,
      failed: countFailedRuns({ failures: inside }),
      ...(undecided.has(cells.length) && { undecided: undecided.get(cells.length) ?? 0 }),
      way: shown === undefined ? (runs === 0 ? -2 : -1) : (wayOf.get(shown.fingerprint) ?? 0),
      ...(href === undefined ? {} : { href }),
    });
  }
  return cells;
}

/** Coverage rows. Missing events come last, where readers notice them. */
export function coverageOf(tally: RunStatistics): CoverageRow[] {
  const rows: CoverageRow[] = [];
  for (const [name, { holds = 0, violated = 0, inconclusive = 0, judged = 0 }] of sortRows(tally.checkers)) {
    const runs = holds + violated + inconclusive;
    const state = violated > 0 ? "bad" : inconclusive > 0 ? "open" : runs > 0 ? "good" : "never";
    const notes = [
      ...(violated > 0 ? [`violated in ${formatCount(violated)}`] : []),
      ...(inconclusive > 0 ? [`not decided in ${formatCount(inconclusive)}`] : []),
      runs === 0 ? "nothing to check" : describeChecks(judged, runs),
    ];
    rows.push({ kind: "rule", name, words: notes.join(", "), state });
  }
  for (const [name, { held = 0, failed = 0 }] of sortRows(tally.expects)) {
    const words =
      failed === 0
        ? `held in ${formatCount(held)}`
        : `failed in ${formatCount(failed)} of ${formatCount(held + failed)}`;
    rows.push({ kind: "expectation", name, words, state: failed === 0 ? "good" : "bad" });
  }
  for (const [name, { planned = 0, touched = 0, touches = 0 }] of sortRows(tally.faults)) {
    const words =
      touched === 0
        ? `touched nothing in ${formatCount(planned)}`
        : `${formatCount(touches)} ${touches === 1 ? "touch" : "touches"} in ${formatCount(touched)} of ${formatCount(planned)}`;
    rows.push({ kind: "fault", name, words, state: touched === 0 ? "never" : "good" });
  }
  const happenings = [
    ...Object.entries(tally.sometimes).map(([name, runs]) => ({ kind: "sometimes" as const, name, runs })),
    ...Object.entries(tally.probes).map(([name, runs]) => ({ kind: "probe" as const, name, runs })),
  ];
  for (const { kind, name, runs } of happenings.sort((x, y) => byCodeUnit(x.name, y.name))) {
    const words = runs === 0 ? "never happened" : `in ${formatCount(runs)}`;
    rows.push({ kind, name, words, state: runs === 0 ? "never" : "good" });
  }
  const isNever = ({ state }: CoverageRow): number => (state === "never" ? 1 : 0);
  return rows.sort((a, b) => isNever(a) - isNever(b));
}

/** The pairs of `serializable`, and the requests of `atomic`. */
function describePairs(tally: RunStatistics): CoverageRow[] {
  const states = {
    holds: "good",
    violated: "bad",
    warning: "open",
    "not-decided": "open",
    "not-tried": "never",
  } as const;
  return listPairReports(tally).map(({ name, rule, tried, verdict, text }) => {
    const count = plural(tried, rule === "atomic" ? "interruption" : "overlap");
    const words = text?.replace(`${name}: `, "") ?? (verdict === "holds" ? `held in ${count}` : "violated");
    return { kind: rule === "atomic" ? "request" : "pair", name, words, state: states[verdict] };
  });
}

/** Of a cluster's search: the episodes of each tactic. */
function describeTactics({ tactics, tacticEffects = {} }: RunStatistics): CoverageRow[] {
  if (tactics === undefined) return [];
  return TACTICS.map(({ name }) => {
    const episodes = tactics[name] ?? 0;
    if (episodes === 0) return { kind: "tactic", name, words: "not tried", state: "never" };
    if (tacticEffects[name] === 0)
      return { kind: "tactic", name, words: `no effect in ${plural(episodes, "episode")}`, state: "never" };
    return { kind: "tactic", name, words: plural(episodes, "episode"), state: "good" };
  });
}

/** Of a search: the actions that hit each site, and those that never did. */
function describeSites(swept: SweptScenario, tally: RunStatistics): CoverageRow[] {
  const never = tally.tactics === undefined ? "never reached" : "no fault outside the tactics";
  return listCoverage(swept, tally).map(({ site, actions }) => {
    const tried = actions.filter(({ faults }) => faults > 0).map(({ name, faults }) => `${name} ${faults}×`);
    const untried = actions.filter(({ faults }) => faults === 0).map(({ name }) => name);
    const parts = [tried.join(", "), untried.length === 0 ? "" : `not tried: ${untried.join(", ")}`];
    const words = tried.length === 0 ? never : parts.filter((part) => part !== "").join("; ");
    return { kind: "site", name: site, words, state: tried.length === 0 ? "never" : "good" };
  });
}

function describeUntested({ list, unreachable = [] }: SweptScenario): CoverageRow[] {
  return [
    ...(list?.unpaired ?? []).map((name) => ({ kind: "request", name, words: "in no pair", state: "never" }) as const),
    ...unreachable.map((name) => ({ kind: "site", name, words: "out of reach", state: "never" }) as const),
  ];
}
