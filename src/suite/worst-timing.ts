// Chooses the timing that a row shows.
import type { IdentifiedFailure } from "../examine/failure/failure-ids.ts";
import { omitUsualDelay, selectOutageMetrics, type Measurement, type Metrics } from "../results/metrics.ts";
import { findFloor } from "./ranges.ts";
import type { Margins, Move, RowResult, TimingOutcome } from "./suite.ts";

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
  const { failures, judged: _, exitCode: __, hits: ___, metrics, ...outcome } = worst;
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

/** Each of these metrics as in the timing in which it is highest. A table shows those, and the accepted results store them. */
export function findHighest(outcomes: readonly TimingOutcome[], shown: Metrics): Metrics {
  const entries = (Object.entries(shown) as [string, Measurement][]).map(([metric, first]) => {
    const all = outcomes.flatMap(({ metrics }) => metrics?.[metric] ?? []);
    return [metric, all.reduce((most, other) => (other.value > most.value ? other : most), first)] as const;
  });
  return Object.fromEntries(entries);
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
