// How often a failure recurs on other seeds. Any edit of a program shifts its timing as another seed does, so this is also the
// chance that one run notices when the bug returns.
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { fingerprintOf } from "../../examine/failure/failure.ts";
import { isSameSignature } from "../../examine/failure/stored-names.ts";
import { examine } from "../../examine/examine.ts";

export interface Recurrence {
  readonly runs: number;
  /** The runs that failed with the fingerprint. */
  readonly failures: number;
  /** Real time of all runs. */
  readonly elapsedMs: number;
}

export interface RecurrenceOptions {
  readonly fingerprint: string;
  /** In the order in which they are run. */
  readonly seeds: readonly string[];
  /** Ends the measurement. A run that it interrupts does not count. */
  readonly signal?: AbortSignal | undefined;
  /** Called after each run; true ends the measurement. */
  readonly isEnough?: (sofar: Recurrence) => boolean;
}

/** `new-1`, `new-2`, …: seeds that no sweep or search has used. */
export function listNewSeeds(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `new-${i + 1}`);
}

/** Runs a scenario with each seed, and counts the runs that fail in one way. */
export async function measureRecurrence(loaded: LoadedScenario, options: RecurrenceOptions): Promise<Recurrence> {
  const { fingerprint, seeds, signal, isEnough } = options;
  const isAborted = (): boolean => signal?.aborted === true;
  const startMs = performance.now();
  let sofar: Recurrence = { runs: 0, failures: 0, elapsedMs: 0 };
  for (const seed of seeds) {
    if (isAborted()) break;
    const { result, trace } = await examine({ scenario: loaded, seed, keepTrace: true, ...(signal && { signal }) });
    if (isAborted()) break;
    const hasFailed = result.exitCode !== 0 && trace !== undefined;
    const isSame = hasFailed && isSameSignature(fingerprint, fingerprintOf(result, trace));
    sofar = { runs: sofar.runs + 1, failures: sofar.failures + Number(isSame), elapsedMs: performance.now() - startMs };
    if (isEnough?.(sofar) === true) break;
  }
  return sofar;
}

type Counts = Pick<Recurrence, "runs" | "failures">;

/**
 * The chance that at least one of so many further seeds fails. It allows for the error of a short measurement, by Laplace's rule of
 * succession: after 8 failures in 8 runs, one seed has a chance of 90 %.
 */
export function estimateChance({ runs, failures }: Counts, seeds = 1): number {
  let allPass = 1;
  for (let i = 0; i < seeds; i++) allPass *= (runs - failures + 1 + i) / (runs + 2 + i);
  return 1 - allPass;
}

const CHANCE_WANTED = 0.99;

/** The fewest seeds that show the failure with a chance of 99 %, or else `seedsMax`. */
export function countSeedsNeeded(counts: Counts, seedsMax: number): number {
  let seeds = 1;
  while (seeds < seedsMax && estimateChance(counts, seeds) < CHANCE_WANTED) seeds++;
  return seeds;
}
