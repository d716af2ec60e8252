// Reduces a run to what the chart of a regression draws: its faults, the work that has suffered, and the grown times.
import { readActivity, type Activity } from "../../explain/service/activity.ts";
import { nameLock } from "../../explain/service/lock-periods.ts";
import { overlaps } from "../../explain/service/work-series.ts";
import type { Interval } from "../../trace/annotations.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import { labelMetric, listCostlyWork } from "../../results/metrics.ts";
import { formatRounded } from "../../text/words.ts";
import type { Micros } from "../../trace/record.ts";
import type { GrownCost, Regression, RunSketch } from "../../results/regression.ts";
import type { RunResult } from "../../results/result.ts";
import type { Trace } from "../../trace/trace.ts";

const TICKS_MAX = 400;
const TIMES_MAX = 2;

interface Run {
  readonly result: RunResult;
  readonly trace: Trace;
}

/** The grown times that the chart has room for. The recovery is the end of the downtime, and would repeat it. */
export function listDrawnCosts<Cost extends GrownCost>({ costs }: { readonly costs: readonly Cost[] }): Cost[] {
  const times = costs.filter(
    (cost) => cost.unit === "us" && costs.find(({ metric }) => metric === cost.metric) === cost,
  );
  const hasDowntime = times.some(({ metric }) => metric === "downtime");
  return times.filter(({ metric }) => metric !== "recovery" || !hasDowntime).slice(0, TIMES_MAX);
}

/** A metric in the words of the console. */
export function labelCost(result: RunResult, metric: string): string {
  return labelMetric(metric, findRunCatalog(result).names.metrics);
}

export function sketchRun(run: Run, regression: Regression): RunSketch {
  const { endTime } = run.result;
  const faults = run.result.faults
    .filter(({ touched, startedAt }) => touched > 0 && startedAt > 0)
    .map(({ startedAt, stoppedAt }) => ({ from: startedAt, to: stoppedAt < 0 ? endTime : stoppedAt }))
    .sort((a, b) => a.from - b.from);
  const activity = readActivity(run);
  const { work, successes, failures } = readWork(run, activity, regression.subject);
  const thin = (times: readonly Micros[]): readonly Micros[] =>
    times.length <= TICKS_MAX
      ? times
      : [...new Map(times.map((time) => [Math.floor((time * TICKS_MAX) / endTime), time])).values()];
  return {
    endTime,
    faults,
    work,
    successes: thin(successes),
    failures: thin(failures),
    costs: listDrawnCosts(regression).map((cost) => placeCost(run, cost, faults)),
    locks:
      activity && regression.costs.some(({ metric }) => metric === "handover") ? listKeptLocks(activity, faults) : [],
  };
}

/** The call that the subject names, of a flow its effect. Otherwise the requests of clients, or else any regular work. */
function readWork(
  { result, trace }: Run,
  activity: Activity | undefined,
  subject: string,
): Pick<RunSketch, "work" | "successes" | "failures"> {
  const all = activity?.work ?? [];
  const effect = ` ${subject.split(" → ").at(-1) ?? ""} `;
  const named = all.find(({ operation, label }) => [operation, label].some((name) => effect.includes(` ${name} `)));
  const requests = { work: "a request", successes: [] as Micros[], failures: [] as Micros[] };
  for (const record of named === undefined ? trace : [])
    if (record.kind === "complete" && record.outcome === "ok") requests.successes.push(record.time);
  // The usual refusals of followers are no failures, so these are the ones that the table counts.
  let sum = 0;
  for (const { from, to, count } of trace.annotations.outage?.unserved ?? []) {
    // A count may be a fraction. Rounding the running sum keeps the total.
    const marks = Math.min(Math.round(sum + count) - Math.round(sum), TICKS_MAX);
    sum += count;
    for (let i = 0; i < marks; i++) requests.failures.push(Math.round(from + ((to - from) * i) / marks));
  }
  const series = named ?? (requests.successes.length > 0 ? undefined : all.find(({ gapMax }) => gapMax !== undefined));
  if (series === undefined) return requests;
  const listEnds = (wanted: string): Micros[] =>
    series.attempts.flatMap(({ outcome, end }) => (outcome === wanted ? end : []));
  const isRequest = Object.hasOwn(result.metrics?.["unserved"]?.byWork ?? {}, subject);
  return {
    work: series.label,
    successes: listEnds("ok"),
    failures: isRequest ? requests.failures : listEnds("failed"),
  };
}

function placeCost(
  { result, trace }: Run,
  { metric, work }: GrownCost,
  faults: readonly Interval[],
): RunSketch["costs"][number] {
  const label = labelCost(result, metric);
  const whole = result.metrics?.[metric];
  const part = work === undefined ? whole : whole?.byWork?.[work];
  if (part === undefined) return { text: `${label} not measured`, spans: [], isPlaced: true };
  const text = `${label} ${part.isOpen === true ? "at least " : ""}${formatRounded(part.value)}`;
  const { downtime = [], others = [] } = trace.annotations.outage ?? {};
  const spans = [downtime, ...others][listCostlyWork(whole ?? {}).findIndex(([name]) => name === work)];
  if (metric === "downtime" && spans !== undefined) return { text, spans, isPlaced: true };
  const from = faults[0]?.from ?? 0;
  return { text, spans: [{ from, to: from + part.value }], isPlaced: false };
}

/** The longest hold that a fault met and that its holder did not release. */
function listKeptLocks(activity: Activity, faults: readonly Interval[]): RunSketch["locks"] {
  return activity.holds
    .filter((hold) => hold.lease.ended?.reason !== "released" && hold.to < activity.endTime)
    .filter((hold) => faults.some((fault) => overlaps(hold, fault)))
    .sort((a, b) => b.to - b.from - (a.to - a.from))
    .slice(0, 1)
    .map(({ from, to, lease }) => ({
      from,
      to,
      text: `${lease.node} has ${nameLock(lease, activity)} for ${formatRounded(to - from)}`,
    }));
}
