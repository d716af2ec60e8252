import type { RunResult } from "../results/result.ts";
import type { Trace } from "../trace/trace.ts";
import type { Verification } from "../runner/verify.ts";
import type { RegressionVerdict } from "../search/findings/corpus.ts";
import type { SuiteResult } from "../suite/suite.ts";
import type { EndedSuite } from "../suite/tests.ts";

/** One run, as reporters receive it. */
export interface ReportedRun {
  readonly kind?: "run";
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
  /** Set if the scenario's written faults were also run at all timings, and are within the margins of their accepted results. */
  readonly asAccepted?: SuiteResult | undefined;
}

/** What `run` and `corpus` report of one scenario. */
export type ReportedTest = ReportedRun | EndedSuite;

/** The end of a command. */
export interface CommandEnd {
  readonly exitCode: number;
  /** Scenarios that were asked for: the command may have been cut short. */
  readonly planned: number;
}

/** Formats what a command reports. It returns text, and `reporters.ts` decides where to write it. */
export interface Reporter<Reported> {
  /** @returns what is written at once, `""` for nothing. */
  report?(reported: Reported): string | Promise<string>;
  /** @returns what is written at the end of the command. */
  end?(end: CommandEnd): string;
  /** Markdown for the page of a CI job. */
  jobSummary?(end: CommandEnd): string;
}
