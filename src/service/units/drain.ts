// Continues a run for the units that are missing at its end.
import type { Micros } from "../../trace/record.ts";
import type { LongRun } from "../../lab/checkers/other-runs.ts";
import { TIMES } from "../times.ts";

const FIRST_WAIT: Micros = 1_000_000;

export interface DrainOptions {
  /** The time until which to wait, as far as the run has shown it. It is in the past once nothing is missing. */
  readonly findEnd: () => Micros;
  /** Asked every second, so it must be cheap. */
  readonly isExhausted?: () => boolean;
}

/**
 * The load goes on for a while, since the next request may fill a batch or trigger a retry. The rest of the wait is idle, and so cheap.
 * Each wait is twice the last, so the units are followed only a dozen times.
 */
export async function drain(run: LongRun, { findEnd, isExhausted }: DrainOptions): Promise<void> {
  let loadEnd = run.now + TIMES.patience;
  for (let wait = FIRST_WAIT, end = findEnd(); run.now < end; wait *= 2, end = findEnd()) {
    if (run.now >= loadEnd) {
      run.endLoad();
      loadEnd = Infinity;
    }
    if (await run.waitUntil(Math.min(end, run.now + wait), isExhausted)) return;
  }
}
