// What is done with a run besides examining it. This file repeats a stored run and compares the two.
//
// `verify.ts` compares a run with a second one in another process, and `doctor.ts` looks for the cause of a difference. `script` and
// `steering` suspend a run for a test or a shell. `failures` and `faults` have what tables and searches share.
import type { RunResult } from "../results/result.ts";
import { computeDigest, type Trace } from "../trace/trace.ts";
import type { FinishedRun } from "../lab/run/run-once.ts";
import { firstDivergence, type Divergence } from "./verify.ts";
import type { ScenarioInput } from "../lab/scenario/model.ts";
import { findWholeScenario } from "../lab/secrets/whole-scenario.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";
import { NOT_REPEATABLE } from "../results/live-words.ts";
import { examine } from "../examine/examine.ts";

/** The result of a run, and its records if they were kept. */
export interface RecordedRun {
  readonly result: Pick<RunResult, "digest">;
  readonly trace?: Trace | undefined;
}

/** Result of comparing two runs, with their first difference. */
export interface Comparison {
  readonly isSame: boolean;
  /** Where records were kept of both. */
  readonly divergence?: Divergence;
  /** One of the files contradicts itself: its digest is not that of its records. */
  readonly contradiction?: "first" | "second";
}

/** Finds where two runs diverge: by their digests and, if both have kept their records, record by record. */
export function compareRuns(first: RecordedRun, second: RecordedRun): Comparison {
  const divergence =
    first.trace === undefined || second.trace === undefined ? undefined : firstDivergence(first.trace, second.trace);
  if (divergence !== undefined) return { isSame: false, divergence };
  for (const [which, { result, trace }] of [
    ["first", first],
    ["second", second],
  ] as const)
    if (trace !== undefined && computeDigest(trace) !== result.digest) return { isSame: false, contradiction: which };
  return { isSame: first.result.digest === second.result.digest };
}

/** A run that was made again, and whether it was the same. */
export interface Replayed extends Comparison {
  readonly run: FinishedRun;
}

/**
 * Runs a stored result again, and compares the two runs: by digest, and record by record if the records of the first
 * are given.
 *
 * @throws {ScenarioError} for a live run, or when the result names code that this process does not know, or its secrets are not at hand.
 */
export async function replayRun(first: RecordedRun & { readonly result: RunResult }): Promise<Replayed> {
  const { seed, live } = first.result;
  if (live !== undefined) throw new ScenarioError({ code: "RESULT_LIVE", message: `A live run ${NOT_REPEATABLE}.` });
  const scenario = await findWholeScenario(first);
  const run = await examine({ scenario: scenario as unknown as ScenarioInput, seed, keepTrace: true });
  return { ...compareRuns(first, run), run };
}
