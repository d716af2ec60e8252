// The tests of a command whose work is fixed before it starts, such as `run` or `corpus`. `run-tests.ts` runs them.
import type { LoadedScenario } from "../lab/scenario/model.ts";
import type { IncidentTable } from "../report/suite/suite-model.ts";
import type { RunResult } from "../results/result.ts";
import type { SuiteParts } from "./judge-suite.ts";
import type { SuiteResult } from "./suite.ts";

/** The rows of a suite that are to run, by their names. */
export type RowChoice = "all" | readonly string[];

interface TestedScenario {
  readonly loaded: LoadedScenario;
  /** Name of its report folder, without the seed. */
  readonly folder?: string | undefined;
}

/** A scenario at one seed. */
export interface SingleTest extends TestedScenario {
  readonly kind: "single";
  readonly seed: string;
  /** Set if the run is reported in place of a suite: the rows that `--last-failed` is to run if it fails. */
  readonly rows?: RowChoice | undefined;
  /** That suite, if it has only the row of the written faults, and that row is as accepted. */
  readonly asAccepted?: SuiteResult | undefined;
}

/** A regression case, which has seeds of its own. */
export interface CaseTest extends TestedScenario {
  readonly kind: "case";
}

/** A scenario with incidents or accepted results. */
export interface SuiteTest extends TestedScenario {
  readonly kind: "suite";
  readonly rows: RowChoice;
  /** For a single run, should the suite come down to one. */
  readonly seed: string;
}

export type PlannedTest = SingleTest | CaseTest | SuiteTest;

/** A suite whose rows have run. */
export interface EndedSuite {
  readonly kind: "suite";
  readonly result: SuiteResult;
  /** What its result was made from. */
  readonly parts: SuiteParts;
  /** The name of its report folder, without `suite-` and the shard. */
  readonly folder: string;
  readonly outcome: "holds" | "violated" | "inconclusive";
  readonly table: IncidentTable;
  /** The worst timings of the rows that fail. */
  readonly explained: readonly RunResult[];
  /** One run of the scenario: that without faults, or else a timing. Its warnings count as those of the suite. */
  readonly sample: RunResult;
  /** Path of the suite's own page, if that was written. */
  readonly page: string | undefined;
  /** ISO 8601, UTC. */
  readonly startedAt: string;
  readonly wallMs: number;
}

/** A test once the rows of all suites have run. */
export type ReadyTest = SingleTest | CaseTest | EndedSuite;
