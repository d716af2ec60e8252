// The story of a failed storm, as a command asks for it. The shrinker builds on this folder, so the command hands that function in.
import type { FinishedRun } from "../lab/run/run-once.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import type { RunResult } from "../results/result.ts";

export interface StormOptions {
  /** The scenario as its author wrote it. */
  readonly origin: LoadedScenario;
  readonly seed: string;
  /** The failed run. It is made again unless it has its records. */
  readonly known?: FinishedRun | undefined;
  /** The identity of the violation to keep. Default: the main failure. */
  readonly focus?: string | undefined;
  /** The shrunk scenario is written there. */
  readonly folder?: string | undefined;
  readonly isForPage?: boolean | undefined;
  /** A further limit on the trials. */
  readonly runs?: number | undefined;
  /** Ends the shrinking, with the smallest run so far. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Shrinks a failed run with generated faults, and explains the result. Any other run is explained as it is.
 *
 * @param storm  Its faults are written out, or its `plan` draws them.
 */
export type ExplainStorm = (storm: LoadedScenario, options: StormOptions) => Promise<FinishedRun>;

/** A full disk must not hide a failure, so an error of the file system becomes a note. @throws any other error. */
export function noteUnwritten(result: RunResult, subject: string, error: unknown): RunResult {
  const { code, syscall } = error as NodeJS.ErrnoException;
  if (code === undefined || syscall === undefined) throw error;
  const note = `${subject} could not be written (${code}). Free some space, or name another folder with --reports.`;
  return { ...result, notes: [...(result.notes ?? []), note] };
}
