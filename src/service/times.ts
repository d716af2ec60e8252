// The times by which a service's return to normal is judged.
import type { Micros } from "../trace/record.ts";
import { MINUTE, SECOND } from "../text/units.ts";

/** All waits. Each grows by {@link GAPS} of the work's usual gaps, so that a slow job has its turns. */
export const TIMES = {
  /** Covers the usual timeouts and reconnects. It is also the deadline in a run that cannot be continued. */
  patience: 30 * SECOND,
  /** A longer outage is a warning. */
  outage: 5 * MINUTE,
  /** An outage of this length does not end by itself. It is no round number, so that no lease ends together with it. */
  wait: 21 * MINUTE,
  /** If setting the clocks ahead by this much cures an outage, a run waits for that long. */
  claim: 120 * MINUTE,
  afterRestart: 7 * MINUTE,
  /** A control is measured after its lead, by which a short backlog has run out. */
  control: { lead: 2 * MINUTE, length: 3 * MINUTE },
  sharedControl: { lead: 20 * SECOND, length: 20 * SECOND },
} as const;
export const GAPS = 4;
/** Work that comes at random may pause for this many of its gaps. */
export const CHANCE_GAPS = 10;

/** Jobs that were under way still finish after their worker has stopped. So work is back once it has succeeded for this long. */
export const PROOF_MIN: Micros = 5 * SECOND;

/** After a longer pause, work with this usual gap has missed its rhythm. */
export function findPauseMax(gapMax: Micros): Micros {
  return 2 * gapMax + SECOND;
}
