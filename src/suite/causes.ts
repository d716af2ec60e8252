// Groups the rows that have got worse by their cause, and puts each cause into words.
//
// A lock that is never released raises `handover` in fourteen rows. Those rows are one cause, which the worst of them stands for.
import {
  findIncidentCount,
  labelMetric,
  METRIC_UNITS,
  nameWork,
  OUTAGE_TITLES,
  type MetricDefinition,
} from "../results/metrics.ts";
import type { GrownCost, Regression } from "../results/regression.ts";
import { plural } from "../text/words.ts";
import { describeMove, findShownValues, weighMove } from "./compare.ts";
import { formatCost } from "./incidents/row-words.ts";
import { labelRow, listShownDifferences, nameTest, type Move, type RowResult, type TimingOutcome } from "./suite.ts";
import { readMove } from "./worst-timing.ts";

/** A message lists this many grown costs, or one more in place of the line that would count it. `suite.json` has all. */
const COSTS_MAX = 5;

type Definitions = ReadonlyMap<string, MetricDefinition>;

export interface CauseContext {
  /** Of the metrics that packs have added. */
  readonly definitions: Definitions;
  /** A sentence if the run without faults has changed too. */
  readonly describeFaultless: (row: RowResult) => string | undefined;
}

/** The rows of each cause. The worst cause comes first, and so does the worst row of a cause. */
export function groupByCause(rows: readonly RowResult[]): [RowResult, ...RowResult[]][] {
  const worse = rows.filter(({ change, exitCode }) => change === "worse" && exitCode !== 0).sort(bySeverity);
  const groups: [RowResult, ...RowResult[]][] = [];
  for (const row of worse) {
    const group = groups.find(([worst]) => sharesCause(row, worst));
    if (group === undefined) groups.push([row]);
    else group.push(row);
  }
  return groups;
}

function bySeverity(first: RowResult, second: RowResult): number {
  const countFailed = ({ worseFailures, failed }: RowResult): number => (worseFailures === undefined ? 0 : failed);
  const weigh = ({ regressions: [worst] = [] }: RowResult): number => (worst === undefined ? 0 : weighMove(worst));
  // A single fault tells more than a storm.
  const rank = ({ isStorm }: RowResult): number => Number(isStorm === true);
  return rank(first) - rank(second) || countFailed(second) - countFailed(first) || weigh(second) - weigh(first);
}

/** A row joins a cause only if that hides neither one of its failures nor its largest cost. */
function sharesCause({ worseFailures, regressions: [largest] = [], culprit }: RowResult, worst: RowResult): boolean {
  // A row that names a line says more than the other rows with its finding.
  if (culprit !== undefined) return false;
  if (worseFailures !== undefined) return worseFailures.every((id) => worst.worseFailures?.includes(id));
  // A failure raises most costs of its row, so these say nothing about other rows.
  if (worst.worseFailures !== undefined) return false;
  return worst.regressions?.some(({ metric, work }) => metric === largest?.metric && work === largest.work) === true;
}

/** `time of a lock's handover 3 s → 20 s (+567%) in the distributed lock` */
export function describeWithComponent(move: Move, definitions: Definitions): string {
  const component = definitions.get(move.metric)?.component;
  const count = component === undefined ? findIncidentCount(move.metric) : undefined;
  if (count !== undefined) return `${describeMove(move)}: ${count.title.toLowerCase()}`;
  const labelled = { ...move, label: labelMetric(move.metric, definitions) };
  return `${describeMove(labelled)}${component === undefined ? "" : ` in the ${component}`}`;
}

/** What has changed in a row that got worse. */
export function describeCause(row: RowResult, { definitions, describeFaultless }: CauseContext): string[] {
  const { regressions = [], worseFailures, reason } = row;
  const shown = chooseMoves(regressions);
  const texts = regressions.map(describeMove);
  const lines = listShownDifferences(row).flatMap((text) => {
    const move = regressions[texts.indexOf(text)];
    if (move === undefined) return text;
    return shown.includes(move) ? describeWithComponent(move, definitions) : [];
  });
  const hidden = regressions.length - shown.length;
  return [
    describeFaultless(row) ?? [],
    worseFailures === undefined ? [] : (reason ?? []),
    lines,
    hidden === 0 ? [] : `and ${hidden} more costs`,
    describeUnits(row),
    row.culprit ?? [],
  ].flat();
}

/** One outage raises several metrics of every route. The worst work of each metric comes before a second kind of work. */
function chooseMoves(moves: readonly Move[]): readonly Move[] {
  if (moves.length <= COSTS_MAX + 1) return moves;
  const rank = (move: Move): number => {
    if (move === moves[0]) return 0;
    if (moves.find(({ metric }) => metric === move.metric) !== move) return 3;
    return move.metric in METRIC_UNITS ? 2 : 1;
  };
  const chosen = moves.toSorted((a, b) => rank(a) - rank(b)).slice(0, COSTS_MAX);
  return moves.filter((move) => chosen.includes(move));
}

/** The lost or repeated work of the row's worst timing, where its count has grown. */
export function listGrownCounts({ regressions = [], worst }: RowResult): NonNullable<RowResult["workCounts"]> {
  return (worst?.workCounts ?? []).filter((count) =>
    regressions.some(({ metric, work = count.work }) => metric === count.metric && work === count.work),
  );
}

function describeUnits(row: RowResult): string[] {
  return listGrownCounts(row).map(({ text, example }) => `${text}${example ? `, such as ${example}` : ""}.`);
}

export interface RegressionSources extends CauseContext {
  readonly scenario: string;
  readonly outcomes: readonly TimingOutcome[];
  readonly updateCommand: string;
}

/** What the page of a row's worst timing says first. */
export function describeRegression(row: RowResult, sources: RegressionSources): Regression {
  const { scenario, outcomes, updateCommand, definitions, describeFaultless } = sources;
  const { regressions = [], worseFailures: [failure] = [], reason = "" } = row;
  const moves = chooseMoves(regressions);
  const costs = moves.map((move) => describeCost(move, outcomes));
  const ofWork = moves.find(({ work }) => work !== undefined);
  const components = costs.flatMap(({ metric, before, after }, index) => {
    const component = definitions.get(metric)?.component;
    const isHeadline = index === 0 && failure === undefined;
    return component === undefined || isHeadline
      ? []
      : `In the ${component}, the ${labelMetric(metric, definitions)} rose from ${before} to ${after}.`;
  });
  const units = describeUnits(row);
  const work = ofWork?.work === undefined ? [] : `It affects ${nameWork(ofWork.work, ofWork.after)}.`;
  return {
    test: nameTest(scenario, labelRow(row)),
    incident: row.title,
    headline: failure === undefined ? describeGrowth(costs[0] as GrownCost, definitions) : describeNewFailure(row),
    details: [
      describeFaultless(row) ?? [],
      failure === undefined ? [] : reason.replace(/\.?$/, "."),
      failure === undefined && units.length === 0 ? work : units,
      components,
    ].flat(),
    subject: failure ?? ofWork?.work ?? "",
    costs,
    updateCommand,
  };
}

function describeNewFailure({ failedAt, failed, ran, timings }: RowResult): string {
  if (failedAt !== undefined) return `A rule now fails at timing ${failedAt}`;
  return `A rule now fails at ${failed} of ${plural(Math.min(ran, timings), "timing")}`;
}

function describeCost(move: Move, outcomes: readonly TimingOutcome[]): GrownCost {
  const { metric, work, before, after } = move;
  const { from, to } = findShownValues(move);
  return {
    metric,
    work,
    unit: after.unit,
    accepted: [before.least, before.most],
    before: formatCost(move.metric, from, after.unit),
    after: after.isOpen === true ? "no end" : formatCost(move.metric, to, after.unit),
    values: outcomes.flatMap((outcome) => readMove(outcome, move) ?? []),
  };
}

function describeGrowth({ metric, before, after }: GrownCost, definitions: Definitions): string {
  return `${definitions.get(metric)?.title ?? OUTAGE_TITLES[metric] ?? findIncidentCount(metric)?.title ?? metric} rose from ${before} to ${after}`;
}
