// Estimates how long the rows of a command will take, from the real time of their timings so far.
import type { RowRun } from "../suite/run-rows.ts";
import { plural } from "../trace/words.ts";

/** The time within which a pull request should have its answer. */
const JOB_MS = 180_000;
const JOB_CORES = 2;
/** A shorter wait needs no announcement. */
const NOTABLE_MS = 30_000;

type TimedRow = Pick<RowRun, "needed" | "outcomes" | "wallTimesMs">;

interface Machine {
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
export function describeEstimate(rows: readonly TimedRow[], { workers, planMs }: Machine): string | undefined {
  const leftMs = estimateTimeLeft(rows, workers);
  if (leftMs === undefined || leftMs < NOTABLE_MS) return undefined;
  const wait = `The remaining timings will take about ${formatWait(leftMs)} on ${plural(workers, "worker")}.`;
  const totals = (listTimesLeft(rows) ?? []).map((ms, i) => ms + sum(rows[i]?.wallTimesMs ?? []));
  const rowsMs = Math.max(JOB_MS - planMs, ...totals);
  const jobs = Math.ceil(sum(totals) / (JOB_CORES * rowsMs));
  if (jobs < 2) return wait;
  return `${wait} With --shard, ${jobs} jobs of ${JOB_CORES} cores would each need about ${formatWait(planMs + rowsMs)}.`;
}

export function formatWait(ms: number): string {
  return ms < 100_000 ? `${Math.ceil(ms / 5_000) * 5} s` : `${Math.round(ms / 60_000)} min`;
}

/**
 * A first timing is slower than the later ones, since it warms up the worker and proves the row's failure. So it counts for at most
 * the median of all first timings, and not at all once the row has a second timing.
 */
function listTimesLeft(rows: readonly TimedRow[]): number[] | undefined {
  if (rows.some(({ needed, wallTimesMs }) => needed > 0 && wallTimesMs.length === 0)) return undefined;
  const firsts = rows.flatMap(({ wallTimesMs }) => wallTimesMs.slice(0, 1)).sort((a, b) => a - b);
  const medianMs = firsts[Math.floor((firsts.length - 1) / 2)] ?? 0;
  return rows.map(({ needed, outcomes, wallTimesMs: [firstMs = 0, ...later] }) => {
    const timingMs = later.length === 0 ? Math.min(firstMs, medianMs) : sum(later) / later.length;
    return (needed - outcomes.length) * timingMs;
  });
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
