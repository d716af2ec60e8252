import type { RunResult } from "../trace/result.ts";
import type { Trace } from "../trace/trace.ts";
import type { Verification } from "../runner/verify.ts";
import type { RegressionVerdict } from "../search/findings/corpus.ts";
import type { IncidentTable } from "../report/suite/suite-model.ts";
import type { SuiteResult } from "../suite/suite.ts";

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
  /** For a scenario with incidents or accepted results. `result` then has the suite's outcome and exit code. */
  readonly suite?: ReportedSuite | undefined;
}

export interface ReportedSuite {
  readonly result: SuiteResult;
  readonly table: IncidentTable;
  /** One for each row. */
  readonly cases: readonly Case[];
  /** The worst timings of the rows that fail. */
  readonly explained: readonly RunResult[];
  readonly page?: string | undefined;
  /** True for written faults whose result is as accepted. They are reported as their usual single run. */
  readonly isBesideRun: boolean;
  /** Formats it for the console, with code that a command without suites does not load. */
  readonly format: (suite: ReportedSuite, options?: { readonly isVerbose: boolean }) => string;
}

/** One thing a run was judged by. Every run of a scenario has the same ones, so that CI can follow each from build to build. */
export interface Case {
  /** A checker, `expect …`, `fault …`, or the run itself. */
  readonly name: string;
  /** `failed`: judged, and wrong. `error`: not judged, and it should have been. `skipped`: not judged, and it need not be. */
  readonly state: "passed" | "failed" | "error" | "skipped";
  /** In one word why it did not pass: `violated`, `inconclusive`, `inert-fault`, the code of an error; `""` when it did. */
  readonly kind: string;
  /** One sentence; `""` when it passed. */
  readonly message: string;
  /** Further lines for people. */
  readonly details: readonly string[];
  /** What may be wrong although the case did not fail. */
  readonly warnings?: readonly string[];
  /** Where in the scenario it is asked for. */
  readonly path: readonly (string | number)[];
  /** `file:line:col` of the code that failed, as one reads it from the working directory. */
  readonly place?: string;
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
