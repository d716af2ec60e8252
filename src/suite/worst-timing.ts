// Chooses the timing that a row shows.
import type { IdentifiedFailure } from "../examine/failure/failure-ids.ts";
import { omitUsualDelay, selectOutageMetrics, type Measurement, type Metrics } from "../results/metrics.ts";
import { findFloor } from "./ranges.ts";
import type { Margins, MeasuredTiming, Move, RowResult, TimingOutcome, WorstTiming } from "./suite.ts";

/** The weight of work that has stopped for good. Its time only says how long the run has waited. */
const ENDLESS_WEIGHT = 1e6;

interface Focus extends Pick<RowResult, "verdict"> {
  readonly fresh: readonly IdentifiedFailure[];
  readonly regressions: readonly Move[];
  readonly margins: Margins;
}

/** The timing with the highest cost, among those with a new failure, or else by what has become worse. */
export function findWorst(outcomes: readonly TimingOutcome[], focus: Focus): RowResult["worst"] {
  const { regressions, margins } = focus;
  const candidates = selectCandidates(outcomes, focus);
  const weights = candidates.map((outcome) => weigh(outcome, focus));
  // To explain a failure takes several runs, so a later failing timing replaces the first one only if it costs noticeably more.
  const slack = candidates[0]?.verdict === "failed" ? 1 : 0;
  const most = Math.max(...weights);
  const worst = most - (weights[0] ?? 0) < slack ? candidates[0] : candidates[weights.indexOf(most)];
  if (worst === undefined) return undefined;
  const { failures, judged: _, exitCode: __, hits: ___, parts: ____, metrics, ...outcome } = worst;
  // A table has no room for the metrics of all components.
  const shown = [...Object.keys(margins.own), ...regressions.map(({ metric }) => metric)];
  const isNew = (failure: IdentifiedFailure): boolean => focus.fresh.includes(failure);
  const { identity, headline = "" } = (failures.every(isNew) ? undefined : failures.find(isNew)) ?? {};
  return {
    ...outcome,
    ...(identity !== undefined && { focus: identity, reason: headline }),
    ...(metrics && { metrics: selectOutageMetrics(metrics, shown) }),
    timing: outcomes.indexOf(worst) + 1,
    ...(failures.length > 0 && { failureIds: [...new Set(failures.map(({ id }) => id))] }),
  };
}

/** Each metric of the worst timing as in the timing in which it is highest. A table shows those, and the accepted results store them. */
export function findHighest(
  outcomes: readonly TimingOutcome[],
  { seed, metrics: shown }: WorstTiming,
): Pick<RowResult, "highest" | "highestSeeds" | "otherTimings"> {
  if (shown === undefined) return {};
  const own = outcomes.find((outcome) => outcome.seed === seed) ?? { seed, metrics: shown };
  const highest: Record<string, Measurement> = {};
  const highestSeeds: Record<string, string[]> = {};
  const others = new Set<MeasuredTiming>();
  for (const [metric, measured] of Object.entries(shown) as [string, Measurement][]) {
    const valueOf = ({ metrics }: MeasuredTiming): number => metrics?.[metric]?.value ?? 0;
    const top = outcomes.reduce<Pick<TimingOutcome, "seed" | "metrics" | "parts">>(
      (most, other) => (valueOf(other) > valueOf(most) ? other : most),
      own,
    );
    highest[metric] = top.metrics?.[metric] ?? measured;
    const runs = (top.parts ?? [top]).filter((run) => valueOf(run) > 0);
    if (runs.every((run) => run.seed === seed)) continue;
    highestSeeds[metric] = runs.map((run) => run.seed);
    for (const run of runs) others.add(run);
  }
  if (others.size === 0) return { highest };
  const otherTimings = [...others].map((run): MeasuredTiming => {
    const metrics = Object.entries(run.metrics ?? {}).filter(([metric]) => Object.hasOwn(shown, metric));
    return { seed: run.seed, metrics: Object.fromEntries(metrics), ...(run.chart && { chart: run.chart }) };
  });
  return { highest, highestSeeds, otherTimings };
}

function selectCandidates(
  outcomes: readonly TimingOutcome[],
  { verdict, fresh, regressions }: Focus,
): readonly TimingOutcome[] {
  const alike = regressions.length > 0 ? [] : outcomes.filter((outcome) => outcome.verdict === verdict);
  const withFresh = outcomes.filter(({ failures }) => failures.some((failure) => fresh.includes(failure)));
  const choices = [
    outcomes.filter(({ exitCode }) => exitCode !== undefined),
    withFresh.filter(({ isEarlyFailure }) => !isEarlyFailure),
    withFresh,
    // One lost order says more than many failed requests.
    alike.filter(({ workCounts = [] }) => workCounts.length > 0),
    alike,
  ];
  return choices.find(({ length }) => length > 0) ?? outcomes;
}

/** The cost of a timing, in multiples of the smallest changes that count. */
function weigh({ metrics = {}, verdict }: TimingOutcome, { regressions, margins }: Focus): number {
  const [first] = regressions;
  const costs =
    first === undefined
      ? omitUsualDelay(selectOutageMetrics(metrics, Object.keys(margins.own)))
      : selectMove(metrics, first);
  return (Object.entries(costs) as [string, Measurement][]).reduce((sum, [metric, { value, unit, isOpen }]) => {
    const isEndless = isOpen === true && verdict === "failed" && unit === "us";
    return sum + (isEndless ? ENDLESS_WEIGHT : value / findFloor(unit, { metric, margins }));
  }, 0);
}

/** The one cost of a run that a move is about. */
export function selectMove(metrics: Metrics, { metric, work }: Pick<Move, "metric" | "work">): Metrics {
  const whole = metrics[metric];
  const part = work === undefined ? whole : whole?.byWork?.[work];
  return whole === undefined || part === undefined ? {} : { [metric]: { ...part, unit: whole.unit } };
}

/** The value of that cost, also in a run of the code before its work was renamed. */
export function readMove({ metrics = {} }: TimingOutcome, move: Move): number | undefined {
  const { metric, formerWork } = move;
  const former = formerWork === undefined ? undefined : metrics[metric]?.byWork?.[formerWork];
  return (selectMove(metrics, move)[metric] ?? former)?.value;
}
