import type { RunResult } from "../../trace/result.ts";
import type { Trace } from "../../trace/trace.ts";
import type { Verification } from "../../runner/verify.ts";
import type { RegressionVerdict } from "../../search/findings/corpus.ts";

/** One run, as reporters receive it. */
export interface ReportedRun {
  readonly result: RunResult;
  readonly verification?: Verification | undefined;
  /** Where its report was written. */
  readonly reportPath?: string | undefined;
  /** The records, where they were kept. */
  readonly trace?: Trace | undefined;
  /** The real time of the run with its related runs and its explanation. */
  readonly wallMs?: number | undefined;
  /** Under `corpus`: how the run compares with its case. */
  readonly kept?: RegressionVerdict;
}

/** All runs of one command, once they have ended. */
export interface RunsEnd {
  readonly exitCode: number;
  /** Runs that were asked for: `run` may have been cut short. */
  readonly planned: number;
}

/** Formats runs. It returns text, and the caller decides where to write it. */
export interface Reporter {
  /** @returns what is written once a run has ended, `""` for nothing. */
  run(run: ReportedRun): string;
  /** @returns what is written when all have. */
  end(end: RunsEnd): string;
  /** Markdown for the page of a CI job. */
  jobSummary?(end: RunsEnd): string;
}
