// `run --quick` first takes a *sample* of each row's timings. A sample can only clear its row. Any doubt is left to all timings, so
// `--quick` may miss a regression, but it fails no row that the full table passes.
import { compareCosts } from "./compare.ts";
import { judgeRow, type RowContext } from "./judge-row.ts";
import { measureCost } from "./row-cost.ts";
import type { PlannedRow, RowResult, TimingOutcome } from "./suite.ts";

/** These timings are aimed at the most telling call, and at the slowest job. */
const SAMPLED_TIMINGS: readonly number[] = [1, 3];

/** Empty for a row that has so few timings that a sample would save nothing. */
export function listSampledTimings({ timings }: PlannedRow): readonly number[] {
  return timings > SAMPLED_TIMINGS.length ? SAMPLED_TIMINGS : [];
}

/** @returns the result of a row by its sample so far; `undefined` if the row needs all its timings. */
export function judgeSample(
  row: PlannedRow,
  sample: readonly TimingOutcome[],
  context: RowContext,
): RowResult | undefined {
  const result = judgeRow(row, sample, context);
  const hasPassed = sample.every(({ verdict }) => verdict === "passed" || verdict === "warned");
  if (!hasPassed || result.exitCode !== 0) return undefined;

  const accepted = context.accepted?.get(row.name);
  const comparison = accepted && compareCosts(accepted, measureCost(row, sample), context.margins, { row: row.name });
  if (comparison?.change === "worse" || comparison?.change === "incomparable") return undefined;
  const { worst } = result;
  return {
    ...result,
    timings: SAMPLED_TIMINGS.length,
    isSample: true,
    worst: worst && { ...worst, timing: SAMPLED_TIMINGS[worst.timing - 1] as number },
    ...(comparison && { notices: comparison.notices }),
  };
}
