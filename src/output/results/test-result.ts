// What JUnit, GitHub and the page of many runs read. They know nothing of the command that made it.
//
// A *test result* is what one scenario came to: in one run (`from-run.ts`), as a suite (`from-suite.ts`), or over many seeds
// (`from-sweep.ts`). It is plain data, and all its paths start at the working directory.
import type {
  IncidentTable,
  SuiteCell,
  SuiteFailure,
  SuiteModel,
  SuiteNote,
  SuiteScenario,
  TestedSystem,
  VerdictCounts,
} from "../../report/suite/suite-model.ts";
import type { SweptScenario } from "../../search/sweep/plan.ts";
import type { RunStatistics } from "../../search/sweep/statistics.ts";

export interface TestResult {
  /** A search is a `sweep`, and a regression case is a `run`. */
  readonly kind: "run" | "suite" | "sweep";
  readonly scenario: string;
  /** Path of the scenario's file. */
  readonly file: string | undefined;
  /** Such as `seed 7`, `seeds 1..100` or `suite`. */
  readonly seeds: string;
  /** Such as `2/4`. */
  readonly shard?: string | undefined;
  /** ISO 8601, UTC. */
  readonly startedAt: string;
  readonly wallMs: number;
  /** Such as the digest and the version. */
  readonly properties: Readonly<Record<string, string>>;
  readonly cases: readonly Case[];
  /** Identifies a single run. The cases of a suite and of a sweep have these facts in their details. */
  readonly run?: {
    readonly seed: string;
    readonly replay: string;
    /** The digest, or that the run was live, and the command that repeats it: a line each. */
    readonly identity: readonly [string, string];
    readonly story: readonly string[];
    /** False if no rule had anything to check. */
    readonly hasJudged: boolean;
  };

  /** Of its runs, or of the rows of a suite. */
  readonly counts: VerdictCounts;
  readonly cells: readonly TestCell[];
  readonly failures: readonly TestFailure[];
  readonly notes: readonly TestNote[];
  /** How the rules and faults fared in its runs. A suite has none. */
  readonly statistics?: RunStatistics;
  /** What the statistics do not tell. */
  readonly facts?: Partial<Pick<SuiteScenario, "rules" | "properties" | "storms" | "stormCounts">>;
  /** Of a suite, and of the first variant of a sweep's scenario. */
  readonly system?: TestedSystem | undefined;
  /** Its entry in the plan of a sweep, which lists what could have been covered. */
  readonly swept?: SweptScenario;
  /** Of a suite, and of the search of a service. */
  readonly incidents?: TestIncidents;

  /** Sentences on why it is inconclusive as a whole. */
  readonly doubts: readonly string[];
  /** Sentences on what the comparison with its accepted results has left out, and how to update those. */
  readonly notices?: readonly string[];
  /** Each begins with its rule or kind. */
  readonly warnings: readonly string[];
  /** What happened in no run of a sweep, such as `fault cut`. */
  readonly uncovered: readonly string[];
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
  /** Further lines that have caused the failure, in the same form. */
  readonly otherPlaces?: readonly string[];
  /** True if the message of another case includes this one, so that it needs no annotation. */
  readonly isRepeat?: boolean;
}

/** One run in the grid of the page. */
export interface TestCell extends Omit<SuiteCell, "failure"> {
  /** Of a failed run: the id of its failure, which may be listed by another test of the command. */
  readonly failure?: string | undefined;
}

interface Listed {
  /** The entries of all tests that have one id are shown as one, with the sum of their counts. */
  readonly id: string;
  /** Lower ranks are shown first, and equal ones in the order of their tests. Default: 0. */
  readonly rank?: number;
}

export type TestFailure = SuiteFailure & Listed;
export type TestNote = SuiteNote & Listed;

export interface TestIncidents {
  readonly table: IncidentTable;
  /** Set if only general rules have judged the rows: what those were about. */
  readonly checkedOnly?: string | undefined;
  /** What to do about the accepted results. */
  readonly advice: readonly string[];
}

/** What a sweep or a search says of all its scenarios together. */
export interface SweepTotals extends Pick<
  SuiteModel,
  "kind" | "seeds" | "planned" | "caveat" | "comparisons" | "progress"
> {
  /** Set if only general rules have judged the runs: what those were about. */
  readonly checkedOnly?: string | undefined;
  /** The runs that were asked for. A search with a time limit asks for far more than `planned`. */
  readonly total: number;
  readonly counts: Omit<VerdictCounts, "warned">;
  /** One for each failure signature, and one for each reason that left runs inconclusive. */
  readonly groups: readonly RunGroup[];
}

export interface RunGroup {
  readonly what: string;
  readonly count: number;
  readonly firstSeed: string;
  readonly message: string;
  readonly replay: string;
}

export interface TestResults {
  readonly tests: readonly TestResult[];
  readonly sweep?: SweepTotals | undefined;
}

/** The results of a whole command. */
export interface CommandResults extends TestResults {
  /** The tests that were asked for: a command may have been cut short. */
  readonly planned: number;
}

export const PASSED = { state: "passed", kind: "", message: "", details: [] } as const;

export function didFail({ state }: Case): boolean {
  return state === "failed" || state === "error";
}
