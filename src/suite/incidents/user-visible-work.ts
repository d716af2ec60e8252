// Only work that is visible to users decides a row: a step of the workload, a flow of ids, a call that no client waits for, and the metric of a
// component. The other calls of a service stay in the result and on the page of a timing, where they help to explain.
import { measureByWork, type Measurement, type Metrics } from "../../results/metrics.ts";

/** The metrics that regular calls have. */
const OF_CALLS = ["downtime", "recovery"];

export function keepUserVisibleWork(metrics: Metrics): Metrics {
  const internal = Object.entries(metrics["downtime"]?.byWork ?? {}).flatMap(([work, { isInternal }]) =>
    isInternal === true ? work : [],
  );
  if (internal.length === 0) return metrics;
  const entries = (Object.entries(metrics) as [string, Measurement][]).flatMap(([metric, measured]) => {
    if (!OF_CALLS.includes(metric)) return [[metric, measured] as const];
    const parts = Object.entries(measured.byWork ?? {}).filter(([work]) => !internal.includes(work));
    return parts.length === 0 ? [] : [[metric, measureByWork(measured.unit, parts)] as const];
  });
  return Object.fromEntries(entries);
}
