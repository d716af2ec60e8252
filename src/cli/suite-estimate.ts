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

type TimedRow = Pick<RowRun, "needed" | "outcomes" | "wallTimesMs">;

export interface Table {
  readonly rows: readonly TimedRow[];
  /** The weights by which `--shard` divides these rows. */
  readonly weights: readonly number[];
  readonly workers: number;
  /** The time before the first timing, which each shard spends again. */
  readonly planMs: number;
}

/** @returns `undefined` until every row has had its first timing. */
export function estimateTimeLeft(rows: readonly TimedRow[], workers: number): number | undefined {
  const times = listTimesLeft(rows);
  // The timings of one row follow each other.
  return times && Math.max(sum(times) / workers, ...times);
}

/** @returns `undefined` if there is no estimate yet, or the rows will end soon. */
export function describeEstimate({ rows, workers }: Table): string | undefined {
  const leftMs = estimateTimeLeft(rows, workers);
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
  const left = listTimesLeft(rows);
  if (left === undefined || rows.length === 0) return undefined;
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
 * the median of all first timings, and not at all once the row has a second timing.
 */
function listTimesLeft(rows: readonly TimedRow[]): number[] | undefined {
  if (rows.some(({ needed, wallTimesMs }) => needed > 0 && wallTimesMs.length === 0)) return undefined;
  const medianMs = findFirstTimingMs(rows);
  return rows.map(({ needed, outcomes, wallTimesMs: [firstMs = 0, ...later] }) => {
    const timingMs = later.length === 0 ? Math.min(firstMs, medianMs) : sum(later) / later.length;
    return (needed - outcomes.length) * timingMs;
  });
}

/** The median of the first timings. */
function findFirstTimingMs(rows: readonly TimedRow[]): number {
  const firsts = rows.flatMap(({ wallTimesMs }) => wallTimesMs.slice(0, 1)).sort((a, b) => a - b);
  return firsts[Math.floor((firsts.length - 1) / 2)] ?? 0;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
