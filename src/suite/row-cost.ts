// Sums up the timings of a row as its cost, and says how `--update` stores that cost.
import { toolVersion } from "../lab/run/tool-version.ts";
import type { Measurement, MetricUnit, WorkMeasurement } from "../results/metrics.ts";
import { createRange, findLimit, NOTABLE_US, varies, type Subject } from "./ranges.ts";
import { findWorkRenames } from "./renames.ts";
import { REVISION } from "./revisions.ts";
import { findAmountLimit } from "../examine/failure/failure-ids.ts";
import { FAULT_CLASSES } from "../examine/failure/fault-needs.ts";
import type { Cost, FailureScope, Margins, PlannedRow, Range, TimingOutcome, WorkCost } from "./suite.ts";
import { listResizedGroups } from "./conditions.ts";
import { hasNewGap } from "./compare.ts";

/** One metric in one timing, overall or for one kind of work. */
interface Sample extends WorkMeasurement {
  readonly metric: string;
  readonly unit: MetricUnit;
  readonly work?: string;
  readonly hasFailed: boolean;
}

/**
 * @param outcomes  The timings that have decided the row.
 * @param further  Timings of which only the metrics count.
 */
export function measureCost(
  row: PlannedRow,
  outcomes: readonly TimingOutcome[],
  further: readonly TimingOutcome[] = [],
): Cost {
  const { length, lengthMax, load, faults, timings, checks, margin, nodes, promises, writers } = row;
  const samples = Map.groupBy(
    [...outcomes, ...further].flatMap((outcome) => listSamples(outcome)),
    ({ work }) => work,
  );
  const byWork = [...samples].flatMap(([work, own]): [string, WorkCost][] => {
    const { gap, jitter } = own.find((sample) => sample.gap !== undefined) ?? {};
    const { step } = own.find((sample) => sample.step !== undefined) ?? {};
    return work === undefined
      ? []
      : [
          [
            work,
            {
              ...(gap && { gap: Number(gap.toPrecision(2)) }),
              ...(jitter && { jitter }),
              ...(step && { step }),
              metrics: sumUp(own),
            },
          ],
        ];
  });
  const failures = outcomes.flatMap((outcome) => [...new Set(outcome.failures.map(({ id }) => id))]);
  const failedTimings = [...Map.groupBy(failures, (id) => id)].map(([id, own]) => [id, own.length] as const);
  return {
    length,
    ...(lengthMax !== undefined && { lengthMax }),
    load,
    faults,
    fails: [...new Set(failures)],
    metrics: sumUp(samples.get(undefined) ?? []),
    byWork: Object.fromEntries(byWork),
    failedTimings: Object.fromEntries(failedTimings),
    ...(failures.length > 0 && { failureScopes: measureScopes(outcomes.flatMap((outcome) => outcome.failures)) }),
    faultline: toolVersion(),
    revision: REVISION,
    timings,
    checks,
    margin,
    nodes,
    ...(promises && { promises }),
    ...(writers && { writers }),
  };
}

function measureScopes(failures: TimingOutcome["failures"]): Record<string, FailureScope> {
  const scopes = [...Map.groupBy(failures, ({ id }) => id)].map(([id, own]): [string, FailureScope] => {
    const causes = own.flatMap(({ needs }) => needs?.causes.flat() ?? []);
    const under = FAULT_CLASSES.filter((one) => causes.includes(one));
    return [id, { ...(under.length > 0 && { under }), amount: Math.max(...own.map(({ amount = 1 }) => amount)) }];
  });
  return Object.fromEntries(scopes);
}

/** The deployment decides for how long the old and the new process of a single replica both work, so that is no cost of the code. */
function listSamples({ metrics = {}, verdict }: TimingOutcome): Sample[] {
  const hasFailed = verdict === "failed";
  const all = Object.entries(metrics) as [string, Measurement][];
  const own = all.map(([metric, measured]): [string, Measurement] => [
    metric,
    measured.isOfDeployment === true ? { ...measured, value: 0 } : measured,
  ]);
  return own.flatMap(([metric, { byWork = {}, ...overall }]) => [
    { ...overall, metric, hasFailed },
    ...Object.entries(byWork).map(([work, part]) => ({ ...part, metric, unit: overall.unit, work, hasFailed })),
  ]);
}

function sumUp(samples: readonly Sample[]): Record<string, Range> {
  const byMetric = [...Map.groupBy(samples, ({ metric }) => metric)];
  return Object.fromEntries(byMetric.map(([metric, own]) => [metric, toRange(own)]));
}

/** Work that has stopped for good is a failure, and its value only says how long the run has waited. */
function toRange(samples: readonly Sample[]): Range {
  const [{ unit }] = samples as [Sample];
  const isEndless = ({ isOpen, hasFailed }: Sample): boolean => isOpen === true && hasFailed && unit === "us";
  const [server, ...otherServers] = new Set(samples.flatMap((sample) => (sample.value > 0 ? [sample.server] : [])));
  const place = server !== undefined && otherServers.length === 0 && { server };
  const ended = samples.filter((sample) => !isEndless(sample));
  const values = (ended.length === 0 ? samples : ended).map(({ value }) => value);
  const highest = Math.max(...values);
  const hasGivenUp = samples.some((sample) => sample.hasGivenUp === true && sample.value === highest);
  const ends = { ...(ended.length === 0 && { isOpen: true as const }), ...(hasGivenUp && { hasGivenUp }) };
  return { ...createRange(values, unit), ...ends, ...place };
}

/** The ranges that a comparison reads: those of each kind of work, and those that belong to none. */
function listRanges({ metrics, byWork = {} }: Cost, margins: Margins): (Subject & { work?: string; range: Range })[] {
  const ofWork = Object.entries(byWork).flatMap(([work, { gap, metrics: own }]) =>
    Object.entries(own).map(([metric, range]) => ({ metric, margins, gap, work, range })),
  );
  const others = Object.entries(metrics).filter(([name]) => ofWork.every(({ metric }) => metric !== name));
  return [...ofWork, ...others.map(([metric, range]) => ({ metric, margins, range }))];
}

export function hasVaryingCost(cost: Cost, margins: Margins): boolean {
  const { length = 1, lengthMax = length } = cost;
  const ranges = listRanges(omitNoise(cost, margins), margins);
  return ranges.some((subject) => varies(subject.range, subject, lengthMax / length));
}

/** True if the highest value of some cost has fallen by more than its margin, so that the accepted limit would hide its return. */
export function hasLooseLimit(old: Cost, now: Cost, margins: Margins): boolean {
  return listRanges(now, margins).some((subject) => {
    const { metric, work, range } = subject;
    const earlier = work === undefined ? old.metrics[metric] : old.byWork?.[work]?.metrics[metric];
    return earlier !== undefined && earlier.most > findLimit(range, subject);
  });
}

/**
 * The cost to store for a row. One that is within its margins keeps its numbers, so that small steps cannot add up unseen.
 *
 * @param options.hasMoved  True if the row is not within its margins, or its conditions have changed.
 */
export function updateCost(
  old: Cost | undefined,
  measured: Cost,
  { hasMoved, margins }: { readonly hasMoved: boolean; readonly margins: Margins },
): Cost {
  const cost = omitNoise(measured, margins);
  if (old?.byWork === undefined || hasMoved || old.revision !== cost.revision || old.load !== cost.load) return cost;
  if (listResizedGroups(old, cost).length > 0) return cost;
  if (hasLooseLimit(old, cost, margins) || hasLooseLimit(cost, old, margins)) return cost;
  const renames = findWorkRenames(old.byWork, cost.byWork ?? {});
  const kept = new Map(Object.entries(old.byWork).map(([work, own]) => [renames.get(work) ?? work, own]));
  const keep = (ranges: Cost["metrics"], earlier: Cost["metrics"] = {}): Cost["metrics"] =>
    Object.fromEntries(Object.entries(ranges).map(([metric, range]) => [metric, earlier[metric] ?? range]));
  const byWork = Object.entries(cost.byWork ?? {}).map(([work, own]): [string, WorkCost] => [
    work,
    {
      ...own,
      ...kept.get(work),
      ...(own.step !== undefined && { step: own.step }),
      ...(own.gap !== undefined && hasNewGap(kept.get(work) ?? own, own) && { gap: own.gap }),
      metrics: keep(own.metrics, kept.get(work)?.metrics),
    },
  ]);
  const failedTimings = Object.entries(cost.failedTimings ?? {}).map(([id, count]): [string, number] => [
    id,
    (old.timings === cost.timings ? old.failedTimings?.[id] : undefined) ?? count,
  ]);
  const scopes = Object.entries(cost.failureScopes ?? {}).map(([id, scope]): [string, FailureScope] => {
    const { amount } = old.failureScopes?.[id] ?? {};
    const isLoose = amount === undefined || amount > findAmountLimit(scope.amount ?? 1);
    return [id, isLoose ? scope : { ...scope, amount }];
  });
  return {
    ...cost,
    ...(scopes.length > 0 && { failureScopes: Object.fromEntries(scopes) }),
    faultline: old.faultline,
    metrics: keep(cost.metrics, old.metrics),
    byWork: Object.fromEntries(byWork),
    failedTimings: Object.fromEntries(failedTimings),
  };
}

/** `delay` includes the time that the work takes anyway, and `extra-delay` replaces it. */
function omitNoise(cost: Cost, { own }: Margins): Cost {
  const clean = (ranges: Cost["metrics"]): Cost["metrics"] => {
    const entries = Object.entries(ranges).flatMap(([metric, range]): [string, Range][] => {
      if (own[metric] !== undefined) return [[metric, range]];
      if (metric === "delay" && "extra-delay" in ranges) return [];
      return [[metric, range.unit === "us" && range.most < NOTABLE_US ? createRange([0], "us") : range]];
    });
    return Object.fromEntries(entries);
  };
  const byWork = Object.entries(cost.byWork ?? {}).map(([work, part]): [string, WorkCost] => [
    work,
    { ...part, metrics: clean(part.metrics) },
  ]);
  return { ...cost, metrics: clean(cost.metrics), byWork: Object.fromEntries(byWork) };
}
