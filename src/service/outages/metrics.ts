// The metrics of an outage, as functions of plain data. Each has a value for each kind of work.
import type { Interval, OutagePeriods, UnservedPeriod } from "../../trace/annotations.ts";
import { measureByWork, METRIC_UNITS } from "../../results/metrics.ts";
import type { Measurement, Metrics, WorkMeasurement } from "../../results/metrics.ts";
import { byCodeUnit } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import { forgiveDelay } from "../downtime/backlog.ts";
import type { Wait } from "../downtime/step-log.ts";
import type { Span } from "../regular/tally.ts";
import { nameReply } from "./attempt.ts";
import type { Load } from "./load.ts";
import type { Series, StepSeries } from "./series.ts";
import type { UsualReplies } from "./usual.ts";

/** A failed request, the rest of its round, and the rounds that its client skipped. */
export interface LostRequests extends UnservedPeriod {
  /** The steps that share its count. */
  readonly steps: readonly string[];
}

export function measureUnserved(periods: readonly LostRequests[], loads: readonly Load[]): Measurement {
  const counts = new Map(loads.flatMap(({ steps }) => steps.listNames()).map((step) => [step, 0]));
  for (const { steps, count } of periods)
    for (const step of steps) counts.set(step, (counts.get(step) ?? 0) + count / steps.length);
  const parts = [...counts].map(([step, count], i) => [step, { value: Math.round(count), step: i + 1 }] as const);
  return measureByWork(METRIC_UNITS.unserved, parts, Math.round(sumCounts(periods)));
}

function sumCounts(periods: readonly UnservedPeriod[]): number {
  return periods.reduce((sum, { count }) => sum + count, 0);
}

/**
 * The losses that are usual without faults are taken evenly from those with the same reply. In a cluster, the number of usual refusals
 * depends on which member leads, so they count only while no member serves their step.
 */
export function listUnserved(
  loads: readonly Load[],
  usual: UsualReplies,
  { from, to, served }: Span & { readonly served: ReadonlyMap<Load, ReadonlyMap<string, readonly Span[]> | undefined> },
): LostRequests[] {
  /** By reply: the time in which its losses are counted, if that is not the whole span. */
  const lengths = new Map<string, Micros>();
  const lost = new Map<string, LostRequests[]>();
  let loadEnd = from;
  for (const load of loads) {
    const { demand, steps: stepLog, lastAttemptAt } = load;
    loadEnd = Math.max(loadEnd, lastAttemptAt);
    const allSteps = stepLog.listNames();
    for (const loss of demand.listLosses(to)) {
      const { first, requests, servedSteps, skipped, begunAt } = loss;
      // Without faults, a standby's refusal ends the round. So nobody has seen that it refuses the later steps too.
      const attempt =
        load.facts.sendsLaterSteps === true && usual.lossRates.has(nameReply(first)) ? first : loss.attempt;
      const name = nameReply(attempt);
      // "Sold out" is a good answer, however often it comes.
      const isGood = attempt.grade === "refused" && usual.lossRates.has(name);
      if (attempt.time < from || isGood) continue;
      const outages = usual.lossRates.has(name) ? served.get(load)?.get(attempt.step) : undefined;
      if (outages !== undefined) {
        if (!outages.some((outage) => outage.from <= attempt.time && begunAt <= outage.to)) continue;
        lengths.set(name, sumLengths(outages, lastAttemptAt));
      }
      const count = requests + skipped;
      const end = begunAt + Math.round((count / requests) * demand.period);
      const steps = allSteps.filter((step) => step === attempt.step || (requests > 1 && !servedSteps.includes(step)));
      lost.getOrInsertComputed(name, () => []).push({ from: begunAt, to: end, count, failedAt: attempt.time, steps });
    }
  }
  return [...lost].flatMap(([name, periods]) => {
    const share = 1 - ((usual.lossRates.get(name) ?? 0) * (lengths.get(name) ?? loadEnd - from)) / sumCounts(periods);
    return periods.map((period) => ({ ...period, count: share > 0 ? period.count * share : 0 }));
  });
}

function sumLengths(spans: readonly Span[], end: Micros): Micros {
  return spans.reduce((sum, { from, to }) => sum + Math.max(0, Math.min(to, end) - from), 0);
}

/** Where the values of {@link measureUnserved} and {@link measureTimes} lie. */
export function locateOutages(series: readonly Series[], losses: readonly LostRequests[] | undefined): OutagePeriods {
  const [worst, ...others] = series.toSorted((a, b) => sumOutages(b) - sumOutages(a) || byCodeUnit(a.label, b.label));
  const locate = ({ outages }: Series): Interval[] => outages.map(({ from, to }) => ({ from, to }));
  return {
    unserved: losses?.map(({ steps: _, ...period }) => period),
    work: worst?.work,
    downtime: worst === undefined ? [] : locate(worst),
    others: others.filter((other) => sumOutages(other) > 0).map(locate),
  };
}

/**
 * `downtime`, and `recovery` if a fault has ended.
 *
 * @param faults  At least one. Those that last end at `Infinity`.
 */
export function measureTimes(series: readonly Series[], faults: readonly Span[]): Metrics {
  if (series.length === 0) return {};
  const faultMax = Math.max(...faults.map(({ from, to }) => to - from));
  const downtime = measureByWork(
    METRIC_UNITS.downtime,
    series.map((own) => [own.label, measureDowntime(own, faultMax)]),
  );
  const ended = faults.filter(({ to }) => to < Infinity);
  if (ended.length === 0) return { downtime };
  const recovery = measureByWork(
    METRIC_UNITS.recovery,
    series.map((own) => [own.label, measureRecovery(own, ended)]),
  );
  return { downtime, recovery };
}

export function measureWaits(steps: readonly StepSeries[]): Metrics {
  const parts = steps.map(({ label, waits }): [string, WorkMeasurement] => {
    const [longest] = waits.toSorted((a, b) => b.to - b.from - (a.to - a.from));
    const value = longest === undefined ? 0 : Math.max(0, longest.to - forgiveDelay(longest.from, longest.to));
    if (value === 0) return [label, { value }];
    const { isOpen, hasGivenUp } = longest as Wait;
    return [label, { value: roundToMs(value), ...(isOpen && { isOpen }), ...(hasGivenUp === true && { hasGivenUp }) }];
  });
  return parts.length === 0 ? {} : { wait: measureByWork(METRIC_UNITS.wait, parts) };
}

function sumOutages({ outages }: Series): Micros {
  return roundToMs(outages.reduce((sum, { from, to }) => sum + to - from, 0));
}

function findServer({ outages }: Series): Pick<WorkMeasurement, "server"> {
  const [server, ...others] = new Set(outages.map((outage) => outage.server));
  return server === undefined || others.length > 0 ? {} : { server };
}

function measureDowntime(series: Series, faultMax: Micros): WorkMeasurement {
  const { outages, gap, jitter = 0 } = series;
  return {
    value: sumOutages(series),
    ...(outages.some(({ isOpen }) => isOpen) && { isOpen: true }),
    ...findServer(series),
    gap: roundToMs(gap),
    ...(jitter > gap / 10 && { jitter: roundToMs(jitter) }),
    ...(gap > faultMax && faultMax > 0 && { isRare: true }),
    ...(series.isInternal === true && { isInternal: true }),
  };
}

function measureRecovery(series: Series, ended: readonly Span[]): WorkMeasurement {
  const { outages, lastFailure, work, gap } = series;
  // Regular work that is able again may wait a usual gap for its next turn.
  const measureAfter = (time: Micros): Micros => {
    const sinceEnd = measureSinceEnd(ended, time);
    return work === undefined ? sinceEnd : sinceEnd - forgiveDelay(0, sinceEnd, gap);
  };
  // A job that comes once a minute, and now a second late, has needed that second and not the rest of its minute.
  const value = outages.reduce(
    (longest, { from, to }) => Math.max(longest, Math.min(to - from, measureAfter(to))),
    measureSinceEnd(ended, lastFailure?.time ?? 0),
  );
  const isOpen = lastFailure?.isOpen === true || outages.some((outage) => outage.isOpen);
  return { value: roundToMs(value), ...(isOpen && { isOpen }), ...findServer(series) };
}

/** 0 before the first fault, and while one acts. */
function measureSinceEnd(faults: readonly Span[], time: Micros): Micros {
  const ends = faults.flatMap(({ from, to }) => (from <= time ? to : []));
  return ends.length === 0 ? 0 : Math.max(0, time - Math.max(...ends));
}

export function roundToMs(time: Micros): Micros {
  return Math.round(time / 1_000) * 1_000;
}
