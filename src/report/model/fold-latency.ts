import type { Micros } from "../../trace/record.ts";
import type { RequestTable } from "../requests/request-table.ts";
import type { Span } from "../requests/spans.ts";
import { RunScale, tickStep, type Lull } from "../page/axis.ts";
import type { Histogram, ReportModel } from "./model.ts";

/** Cells of the chart. Requests in one cell share a mark, so its size does not grow with the run. */
const CELL_PX = 4;
const ROWS = 18;
const BUCKETS = 40;
/** A lull is at least this long, µs, and takes at least half of the run. */
const LULL_MIN = 3_000_000;

/** A place in the chart. `height` runs from 0 to 1 on a logarithmic scale. */
export interface LatencyMark {
  readonly time: Micros;
  readonly height: number;
}

/** The requests of a run as their callers saw them. */
export interface Latency {
  /** The scale runs from 10^low to 10^high µs. */
  readonly low: number;
  readonly high: number;
  readonly answered: readonly LatencyMark[];
  readonly failed: readonly LatencyMark[];
  readonly lettered: readonly (LatencyMark & { readonly letter: string })[];
  readonly all: Histogram;
  readonly failures: Histogram;
}

/** The longest period without a call's start or a fault's edge, such as the wait before the final checks, if it would crowd the rest. */
export function findLull(roots: readonly Span[], { faults, nodes, endTime }: ReportModel): Lull | undefined {
  const starts = roots.filter(({ type }) => type === "call").map(({ start }) => start);
  // A service may recover long after its last request.
  const bands = nodes.flatMap(({ service }) => service?.tracks.flatMap((track) => track.bands) ?? []);
  const recoveries = bands.flatMap(({ tone, to }) => (tone === "stuck" ? to : []));
  const times = Float64Array.from([
    0,
    endTime,
    ...starts,
    ...recoveries,
    ...faults.flatMap(({ from, to }) => [from, to]),
  ]).sort();
  const next = times.findIndex((time, i) => time - (times[i - 1] ?? 0) > Math.max(LULL_MIN, endTime / 2));
  if (next < 0 || starts.length === 0) return undefined;
  const from = times[next - 1] ?? 0;
  const to = times[next] ?? 0;
  const margin = Math.max(1_000, Math.round((endTime - (to - from)) / 30));
  return { from: from + margin, to: to - margin };
}

/** @returns `undefined` if no request is a call. */
export function foldLatency(
  roots: readonly Span[],
  table: RequestTable,
  run: Pick<ReportModel, "endTime" | "lull">,
): Latency | undefined {
  const scale = new RunScale(run);
  const calls = roots.filter(({ type }) => type === "call");
  if (calls.length === 0) return undefined;
  const power = ({ start, end }: Span): number => Math.log10(Math.max(100, end - start));
  const low = Math.floor(calls.reduce((least, call) => Math.min(least, power(call)), Infinity));
  const high = Math.ceil(calls.reduce((most, call) => Math.max(most, power(call)), low + 1));
  const place = (call: Span): LatencyMark => ({ time: call.start, height: (power(call) - low) / (high - low) });
  const cell = ({ time, height }: LatencyMark): number =>
    Math.round(scale.x(time) / CELL_PX) * (ROWS + 1) + Math.round(height * ROWS);
  const thin = (some: readonly Span[]): LatencyMark[] => [
    ...new Map(some.map(place).map((mark) => [cell(mark), mark])).values(),
  ];
  const bucket = tickStep(Math.max(scale.length, run.endTime / 100), BUCKETS);
  const count = (some: readonly Span[]): Histogram => {
    const counts = new Array<number>(Math.floor(run.endTime / bucket) + 1).fill(0);
    for (const index of some.map(({ start }) => Math.floor(start / bucket))) counts[index] = (counts[index] ?? 0) + 1;
    return { bucket, counts };
  };
  const failed = calls.filter(({ hasFailed }) => hasFailed);
  const texts = table.texts.split("\n");
  const lettered = roots.flatMap((root, i) => {
    const letter = texts[table.requests.letters[i] as number] ?? "";
    return letter === "" || root.type !== "call" ? [] : { ...place(root), letter };
  });
  const answered = thin(calls.filter(({ hasFailed }) => !hasFailed));
  return { low, high, answered, failed: thin(failed), lettered, all: count(calls), failures: count(failed) };
}
