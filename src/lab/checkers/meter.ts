// How a pack adds metrics. A rule adds one with `context.measure` instead.
//
// A meter is a view, so its values change no digest. Its times count from the spans of `faults/impairments.ts`. A sweep adds each value to
// a `search/sweep/distribution.ts`, and every output of a sweep reads `search/sweep/rows.ts`.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Measurement, MetricDefinitions, Metrics } from "../../results/metrics.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunFacts } from "./facts.ts";
import type { View } from "./views/views.ts";

/** The value of one metric, in the unit of its definition. */
export type MetricValue = Omit<Measurement, "unit" | "measuredBy">;

export type MetricValues = Readonly<Partial<Record<string, MetricValue>>>;

/** Follows the records of one run. */
export interface MeterFold extends TraceListener {
  /** The values so far. It leaves out the metrics of a component that the run does not have, and must change nothing. */
  read(now: Micros): MetricValues;
}

/** Some metrics, and the view that derives them from the records. It runs whichever rules a scenario lists. */
export interface Meter {
  readonly metrics: MetricDefinitions;
  readonly view: View<MeterFold>;
  /** False spares a run the view. Default: true. */
  readonly applies?: (run: RunFacts) => boolean;
}

/** The value of a metric whose event did not occur. */
export const IDLE: MetricValue = { value: 0, isIdle: true };

/** The largest of some values. It is only a lower bound if any of them is one. */
export function findLargest(values: Iterable<MetricValue>): MetricValue {
  let largest = IDLE;
  let isOpen = false;
  for (const next of values) {
    isOpen ||= next.isOpen === true;
    if (largest.isIdle === true || next.value > largest.value) largest = next;
  }
  return isOpen ? { ...largest, isOpen } : largest;
}

/** A clause about the first value that has no definition, or that is negative or no number. */
export function findInvalidValue(values: MetricValues, definitions: MetricDefinitions): string | undefined {
  for (const [name, { value } = IDLE] of Object.entries(values)) {
    if (!Object.hasOwn(definitions, name))
      return `it measured "${name}" without declaring it; add metrics: { ${JSON.stringify(name)}: { unit: "us", title: "…" } }`;
    if (!Number.isFinite(value) || value < 0)
      return `it measured ${String(value)} for "${name}"; expected a number from 0`;
  }
  return undefined;
}

/** Gives values their units, in the order of their definitions. @throws {TypeError} for an invalid value. */
export function toMetrics(values: MetricValues, definitions: MetricDefinitions, measuredBy: string): Metrics {
  const problem = findInvalidValue(values, definitions);
  if (problem !== undefined) throw new TypeError(`A meter of "${measuredBy}" is wrong: ${problem}.`);
  const measured = Object.entries(definitions).filter(([name]) => Object.hasOwn(values, name) && values[name]);
  return Object.fromEntries(
    measured.map(([name, { unit }]) => [name, { ...(values[name] as MetricValue), unit, measuredBy }]),
  );
}

/** Joins the metrics of several sources. Of two with one name the larger counts. */
export function joinMetrics(all: readonly Metrics[]): Metrics {
  const joined = new Map<string, Measurement>();
  for (const [name, next] of all.flatMap((metrics) => Object.entries(metrics) as [string, Measurement][]))
    joined.set(name, findLargest([joined.get(name) ?? next, next]) as Measurement);
  return Object.fromEntries(joined);
}
