// The lower rows of the summary chart: the requests and the regular work that were served and unserved over time.
import type { Activity } from "../../explain/service/activity.ts";
import type { WorkSeries } from "../../explain/service/work-series.ts";
import { spreadOverBars, type Interval, type OutagePeriods } from "../../trace/annotations.ts";
import type { WorkChart } from "../../results/cluster-explanation.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Disclosure } from "../../text/secrets/masks.ts";
import { formatCount } from "../../text/words.ts";
import { RunScale, tickStep } from "../page/axis.ts";
import type { ReportModel } from "./model.ts";
import { firstAfter } from "./state-at.ts";
import { formatLength } from "../../explain/diagnosis.ts";

const BARS_MIN = 40;
const BARS_MAX = 160;
/** Work with a gap beyond this part of the run is drawn as single events. */
const GAP_SHARE_MAX = 8;
/** Values of `Operations.outcome`. */
const OK = 0;
const NEVER_RETURNED = 3;

export interface GlanceSources extends Disclosure {
  readonly result: RunResult;
  readonly model: ReportModel;
  readonly activity: Activity | undefined;
  readonly outage: OutagePeriods | undefined;
  readonly twoLeaders?: readonly Interval[] | undefined;
  /** Of a stall: the work that stopped. */
  readonly stalled: WorkChart | undefined;
}

export interface WorkRow {
  readonly name: string;
  /** `377 served`, and `12 failed` or nothing. */
  readonly totals: readonly [served: string, unserved: string];
  /** The length of a bar, and the counts of the bars that are not empty. */
  readonly bucket: Micros;
  readonly bars: readonly Bar[];
}

interface Bar {
  readonly from: Micros;
  served: number;
  unserved: number;
  /** The part of the bar in which work was served; absent for all of it. */
  readonly servedIn?: Interval;
}

interface Outcomes {
  readonly name: string;
  readonly served: readonly Micros[];
  readonly unserved: readonly (Interval & { readonly count: number })[];
}

export function foldWorkRows(sources: GlanceSources): WorkRow[] {
  const { activity, outage, stalled, isBare } = sources;
  const all = activity?.work ?? [];
  const requests =
    readOperations(sources) ??
    readAttempts(
      "Requests",
      all.filter(({ type }) => type === "request"),
    );
  const hasRequests = requests.served.length + requests.unserved.length > 0;
  const suffering = stalled
    ? all.find(({ label }) => label === stalled.label)
    : all.find(({ id }) => outage?.work !== undefined && outage.downtime.length > 0 && id.endsWith(` ${outage.work}`));
  const work = suffering ?? (hasRequests ? undefined : all.find(({ gapMax }) => gapMax !== undefined));
  // A stall is compared with its control run bar by bar.
  const bucket = stalled && Math.ceil(stalled.until / stalled.counts.length);
  const rows = hasRequests ? [countBars(requests, sources)] : [];
  if (work !== undefined && (work.type !== "request" || stalled))
    rows.push(countBars(readAttempts(isBare ? "Work" : work.label, [work]), sources, bucket));
  else if (stalled) rows.push(countBars(readAttempts(stalled.label, []), sources));
  return stalled ? [...rows, createControlRow(stalled)] : rows;
}

function readOperations({ model, outage }: GlanceSources): Outcomes | undefined {
  const operations = model.clients.flatMap(({ operations: { end, outcome } }) =>
    Array.from(end, (time, i) => ({ time, outcome: outcome[i] })),
  );
  if (operations.length === 0) return undefined;
  // A 5xx that its step expects is `ok`, and serves nobody.
  const failures = new Set(outage?.unserved?.map(({ failedAt }) => failedAt));
  const served = operations
    .filter(({ time, outcome }) => outcome === OK && !failures.has(time))
    .map(({ time }) => time);
  if (outage?.unserved !== undefined) return { name: "Requests", served, unserved: outage.unserved };
  const failed = operations.filter(({ outcome }) => outcome !== OK && outcome !== NEVER_RETURNED);
  return { name: "Requests", served, unserved: failed.map(countOnce) };
}

function readAttempts(name: string, work: readonly WorkSeries[]): Outcomes {
  const all = work.flatMap(({ attempts }) => attempts);
  const served = all.filter(({ outcome }) => outcome === "ok").map(({ end }) => end);
  return { name, served, unserved: all.filter(({ outcome }) => outcome === "failed").map(countOnce) };
}

function countOnce({ time }: { readonly time: Micros }): Outcomes["unserved"][number] {
  return { from: time, to: time, count: 1 };
}

function countBars(
  { name, served, unserved }: Outcomes,
  { model, outage }: GlanceSources,
  givenBucket?: Micros,
): WorkRow {
  const length = Math.max(new RunScale(model).length, model.endTime / 10);
  const times = Float64Array.from(served).sort();
  const gaps = times
    .subarray(1)
    .map((time, i) => time - (times[i] as number))
    .sort();
  const usualGap = Math.min(length / GAP_SHARE_MAX, gaps[gaps.length >> 1] ?? 0);
  const bucket = givenBucket ?? Math.max(tickStep(length, BARS_MAX), Math.ceil(Math.min(length / BARS_MIN, usualGap)));
  const bars = Array.from({ length: Math.ceil(model.endTime / bucket) || 1 }, (_, i): Bar => ({
    from: i * bucket,
    served: 0,
    unserved: 0,
  }));
  const barAt = (time: Micros): Bar => bars[Math.min(bars.length - 1, Math.floor(time / bucket))] as Bar;
  const spread = (key: "served" | "unserved", period: Outcomes["unserved"][number]): void =>
    spreadOverBars(period, bucket, (start, share) => (barAt(start)[key] += share));
  // Each success stands for one usual gap. Whole counts would draw a steady rate with holes and double bars.
  const width = givenBucket === undefined ? usualGap : 0;
  for (const time of served) {
    // It must not reach into an outage, in which nothing may have been served.
    const limit = outage?.downtime.find(({ to }) => to > time)?.from ?? model.endTime;
    spread("served", { from: time, to: Math.max(time, Math.min(time + width, limit, model.endTime)), count: 1 });
  }
  for (const period of unserved) spread("unserved", period);
  const lost = Math.round(unserved.reduce((sum, { count }) => sum + count, 0));
  const totals = [`${formatCount(served.length)} served`, lost === 0 ? "" : `${formatCount(lost)} failed`] as const;
  const filled = bars.filter((bar) => bar.served + bar.unserved > 0);
  return { name, totals, bucket, bars: filled.map((bar) => trimToSuccesses(bar, { bucket, times, outage })) };
}

/** The served work of a bar in which an outage begins or ends is drawn beside that outage, unless some of it was served inside. */
function trimToSuccesses(
  bar: Bar,
  { bucket, times, outage }: Pick<GlanceSources, "outage"> & { readonly bucket: Micros; readonly times: Float64Array },
): Bar {
  let from = bar.from;
  let to = from + bucket;
  for (const down of outage?.downtime ?? []) {
    const start = Math.max(from, down.from);
    const end = Math.min(to, down.to);
    if (start >= end) continue;
    // The answers at its two ends belong to the time around it.
    const isServedInside = (times[firstAfter(times, start)] ?? Infinity) < end;
    if (isServedInside) continue;
    if (down.from > from && down.to >= to) to = down.from;
    else if (down.from <= from && down.to < to) from = down.to;
  }
  return to - from === bucket ? bar : { ...bar, servedIn: { from, to } };
}

function createControlRow({ until, counts, control }: WorkChart): WorkRow {
  const bucket = until / counts.length;
  const bars = control.flatMap((served, i) => (served === 0 ? [] : { from: i * bucket, served, unserved: 0 }));
  const total = formatCount(control.reduce((sum, count) => sum + count, 0));
  return {
    name: "The same without faults",
    totals: [`${total} served by ${formatLength(control.length * bucket)}`, ""],
    bucket,
    bars,
  };
}
