// Predicts the work of each row, so that `--shard` can divide a table evenly. Every shard must come to the same division on its own
// machine, so no real time enters here.
import type { RowRun } from "./run-rows.ts";
import type { SuiteRun } from "./suite-run.ts";
import { SECOND } from "../text/units.ts";

/** The weight of one run about which nothing is known, in records. */
export const RUN_WEIGHT = 10_000;
/** A run that fails waits for a long time, and is then repeated to identify its failure. */
const FAILED_RUN_FACTOR = 3;

/** The expected number of records in all timings of a row. CPU time grows with that number. */
export function weighRow({ planned, context }: RowRun, { plan: { faultless }, accepted }: SuiteRun): number {
  const { name, timings, length = 0 } = planned;
  if (faultless === undefined) return timings * RUN_WEIGHT;
  // A real server may write a few records more on another machine, so both figures are rounded.
  const usualLength = roundUpToPowerOfTwo(faultless.endTime / SECOND);
  const recordRate = roundUpToPowerOfTwo(faultless.counts.records) / usualLength;
  // Under `--update`, an earlier shard may already have changed the accepted results.
  const cost = context.isUpdate ? undefined : accepted?.get(name);
  const recoveries = Object.values(cost?.byWork ?? {}).map(({ metrics }) => metrics["recovery"]?.typical ?? 0);
  const failed = Math.min(timings, Math.max(0, ...Object.values(cost?.failedTimings ?? {})));
  const runs = timings + (FAILED_RUN_FACTOR - 1) * failed;
  return runs * recordRate * (usualLength + (length + Math.max(0, ...recoveries)) / SECOND);
}

function roundUpToPowerOfTwo(value: number): number {
  let rounded = 1;
  while (rounded < value) rounded *= 2;
  return rounded;
}
