// The figures of a sweep: one row for each scenario, variant of a matrix, or drawn value. JSON, CSV, the console and the page read these.
import type { ShownSetting } from "../../lab/scenario/model.ts";
import { isInconclusive } from "../../results/findings.ts";
import type { MetricUnit } from "../../results/metrics.ts";
import { byCodeUnit } from "../../data/plain.ts";
import type { Failure } from "../../examine/failure/failure.ts";
import { countSampledRuns, findQuantile, type Distribution, type Distributions, type Sample } from "./distribution.ts";
import { RunIndex, type SweepPlan } from "./plan.ts";
import { EMPTY_STATISTICS, type RunStatistics } from "./statistics.ts";

/** A value of a metric, and a run that had it. */
export interface Figure {
  readonly value: number;
  readonly seed: string;
  /** Set if it is only a lower bound. */
  readonly isOpen?: true;
}

/** One metric in the runs of a row. Its figures are absent if no run had a value. */
export interface MetricSummary {
  readonly unit: MetricUnit;
  readonly median?: Figure;
  readonly p95?: Figure;
  readonly worst?: Figure;
  /** Runs in which the awaited event never came. The figures count them with their lower bounds. */
  readonly never: number;
  /** Runs in which there was nothing to measure. */
  readonly none: number;
}

export interface SweepRow {
  /** For a variant: the scenario with the matrix. */
  readonly scenario: string;
  /** Its name for `--variant`. */
  readonly variant?: string;
  readonly settings: readonly ShownSetting[];
  readonly runs: number;
  readonly passed: number;
  readonly failed: number;
  readonly inconclusive: number;
  readonly metrics: Readonly<Record<string, MetricSummary>>;
}

/** A row, with what it was made of. */
export interface SourcedRow {
  readonly row: SweepRow;
  /** The index of its scenario in the plan. */
  readonly index: number;
  readonly distributions: Distributions;
  readonly failures: readonly Failure[];
}

interface Source {
  readonly plan: SweepPlan;
  readonly tallies: readonly RunStatistics[];
  readonly failures: readonly Failure[];
}

/** A search has none, because its runs have nothing in common. */
export function listRows({ plan, tallies, failures: all }: Source): SourcedRow[] {
  if (plan.plans === "search") return [];
  const places = new RunIndex(plan);
  const byScenario = Map.groupBy(all, ({ place }) => places.resolveScenario(place));
  return plan.scenarios.flatMap(({ name, variant }, index): SourcedRow[] => {
    const { runs, metrics: distributions = {}, drawn } = tallies[index] ?? EMPTY_STATISTICS;
    const failures = byScenario.get(index) ?? [];
    if (drawn !== undefined && variant === undefined)
      return Object.values(drawn)
        .sort((a, b) => a.order - b.order)
        .map(({ setting, verdicts: { passed = 0, failed = 0, inconclusive = 0 }, metrics: own }) => {
          const counts = { runs: passed + failed + inconclusive, passed, failed, inconclusive };
          const row = { scenario: name, settings: [setting], ...counts, metrics: summarize(own, counts.runs, places) };
          const ofValue = failures.filter((failure) => failure.drawn?.[0]?.value === setting.value);
          return { row, index, distributions: own, failures: ofValue };
        });
    const inconclusive = failures.filter(({ outcome }) => isInconclusive(outcome)).length;
    const row = {
      scenario: variant?.of ?? name,
      ...(variant && { variant: variant.name }),
      settings: variant?.settings ?? [],
      runs,
      passed: runs - failures.length,
      failed: failures.length - inconclusive,
      inconclusive,
      metrics: summarize(distributions, runs, places),
    };
    return [{ row, index, distributions, failures }];
  });
}

/** The metrics of some rows, in the order of reports. */
export function listMetrics(rows: readonly SourcedRow[]): [string, Distribution][] {
  const all = new Map(rows.flatMap(({ distributions }) => Object.entries(distributions)));
  return [...all].sort(([a, first], [b, second]) => first.order - second.order || byCodeUnit(a, b));
}

function summarize(distributions: Distributions, runs: number, places: RunIndex): SweepRow["metrics"] {
  const toFigure = ({ value, place, isOpen }: Sample): Figure => ({
    value,
    seed: places.seedOf(place),
    ...(isOpen && { isOpen }),
  });
  const entries = Object.entries(distributions).map(([name, distribution]): [string, MetricSummary] => {
    const { unit, samples } = distribution;
    const [median, p95, worst] = [0.5, 0.95, 1].map((share) => findQuantile(distribution, share));
    const figures = median && p95 && worst && { median: toFigure(median), p95: toFigure(p95), worst: toFigure(worst) };
    const never = countSampledRuns(samples.filter(({ isOpen }) => isOpen));
    return [name, { unit, ...figures, never, none: runs - countSampledRuns(samples) }];
  });
  return Object.fromEntries(entries);
}
