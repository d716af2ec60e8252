// Estimates how long the rows of a command will take, and how many CI jobs they need, from the real time of their timings so far.
import type { RowRun } from "../suite/run-rows.ts";
import { assignShards } from "../suite/shard.ts";
import { plural } from "../text/words.ts";

/** The time within which a pull request should have its answer. */
const JOB_MS = 180_000;
const JOB_CORES = 2;
/** A shorter wait needs no announcement. */
const NOTABLE_MS = 30_000;
/** Further jobs must gain at least this share of the time, since each repeats the checkout and the installation. */
const GAIN_MIN = 0.1;
/** The rows from which those without a timing are estimated. The storms come first, and take far longer than other rows. */
const SAMPLE_MIN = 3;

type TimedRow = Pick<RowRun, "needed" | "outcomes" | "wallTimesMs">;

export interface Table {
  readonly rows: readonly TimedRow[];
  /** The weights by which `--shard` divides these rows. */
  readonly weights: readonly number[];
  readonly workers: number;
  /** The time before the first timing, which each shard spends again. */
  readonly planMs: number;
}

/** @returns `undefined` until every row has had a timing, or a few rows show their usual time. */
export function estimateTimeLeft(rows: readonly TimedRow[], workers: number): number | undefined {
  if (!haveAllBegun(rows) && rows.filter(({ wallTimesMs }) => wallTimesMs.length > 0).length < SAMPLE_MIN)
    return undefined;
  const times = listTimesLeft(rows);
  // The timings of one row follow each other.
  return Math.max(sum(times) / workers, ...times);
}

/** @returns `undefined` if there is no estimate yet, or the rows will end soon. */
export function describeEstimate({ rows, workers }: Table): string | undefined {
  // It is said only once, so it waits until it needs no guess about any row.
  const leftMs = haveAllBegun(rows) ? estimateTimeLeft(rows, workers) : undefined;
  if (leftMs === undefined || leftMs < NOTABLE_MS) return undefined;
  return `The remaining timings will take about ${formatWait(leftMs)} on ${plural(workers, "worker")}.`;
}

/** @returns `undefined` if there is no estimate yet, or one job is enough. */
export function adviseOnShards(table: Table): string | undefined {
  const times = listJobTimes(table);
  if (times === undefined) return undefined;
  // One long row may put three minutes out of reach.
  const goalMs = Math.max(JOB_MS, Math.min(...times) * (1 + GAIN_MIN));
  const count = times.findIndex((ms) => ms <= goalMs) + 1;
  if (count < 2) return undefined;
  const list = Array.from({ length: count }, (_, i) => i + 1).join(", ");
  const wait = formatWait(times[count - 1] ?? 0);
  return `In CI, ${count} jobs of ${JOB_CORES} cores would finish this table in about ${wait}. Give the workflow "shard: [${list}]", or pass --shard 1/${count} and so on.`;
}

export function formatWait(ms: number): string {
  return ms < 100_000 ? `${Math.ceil(ms / 5_000) * 5} s` : `${Math.round(ms / 60_000)} min`;
}

/** The time of the slowest job, for one job, two jobs and so on. */
function listJobTimes({ rows, weights, planMs }: Table): number[] | undefined {
  if (!haveAllBegun(rows) || rows.length === 0) return undefined;
  const left = listTimesLeft(rows);
  const totals = rows.map(({ wallTimesMs }, i) => sum(wallTimesMs) + (left[i] ?? 0));
  // The first timing of each worker makes the runs without faults that all timings share.
  const warmUpMs = Math.max(0, (rows[0]?.wallTimesMs[0] ?? 0) - findFirstTimingMs(rows));
  totals[0] = (totals[0] ?? 0) - warmUpMs;
  return rows.map((_, i) => {
    const shards = assignShards(weights, i + 1);
    const jobs = [...new Set(shards)].map((shard) => totals.filter((__, row) => shards[row] === shard));
    return planMs + warmUpMs + Math.max(...jobs.map((own) => Math.max(sum(own) / JOB_CORES, ...own)));
  });
}

/**
 * A first timing is slower than the later ones, since it warms up the worker and proves the row's failure. So it counts for at most
 * the median of all first timings, and not at all once the row has a second timing. A row without a timing counts as the median row.
 */
function listTimesLeft(rows: readonly TimedRow[]): number[] {
  const medianMs = findFirstTimingMs(rows);
  const timingsMs = rows.map(({ wallTimesMs: [firstMs, ...later] }) => {
    if (firstMs === undefined) return undefined;
    return later.length === 0 ? Math.min(firstMs, medianMs) : sum(later) / later.length;
  });
  const usualMs = findMedian(timingsMs.filter((ms) => ms !== undefined));
  return rows.map(({ needed, outcomes }, i) => (needed - outcomes.length) * (timingsMs[i] ?? usualMs));
}

function haveAllBegun(rows: readonly TimedRow[]): boolean {
  return rows.every(({ needed, wallTimesMs }) => needed === 0 || wallTimesMs.length > 0);
}

/** The median of the first timings. */
function findFirstTimingMs(rows: readonly TimedRow[]): number {
  return findMedian(rows.flatMap(({ wallTimesMs }) => wallTimesMs.slice(0, 1)));
}

function findMedian(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? 0;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
