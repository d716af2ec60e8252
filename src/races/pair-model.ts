// The plain data of a search for pairs: its survey, its work, and its results. They are stored in sweep.json.
import type { StepChange } from "../lab/pack/request-list.ts";
import type { Schedule } from "./experiment.ts";
import type { Footprint } from "../trace/calls/call.ts";

/** A step of the list by its index, or a variation of it. */
export type StepRef =
  | number
  | ({ readonly index: number; readonly round?: number; readonly client?: number } & StepChange);

/** A test case by the indexes of its steps, so that it holds none of their values. */
export interface TestCaseRef {
  readonly before: readonly StepRef[];
  readonly requests: readonly [StepRef, StepRef];
  readonly probes: readonly number[];
  readonly restMs: number;
  readonly isSameNode: boolean;
}

/** The overlap or interruption of a finding. */
export interface ExperimentRef extends TestCaseRef {
  readonly schedule: Schedule;
  /** The learned locations that its requests write. */
  readonly bookkeeping: readonly string[];
}

/** The indexes of two steps to overlap, in their order; or of one step to interrupt. */
export type PairTask = readonly [number, number] | readonly [number];

export interface SurveyedStep extends Footprint {
  readonly isAccepted: boolean;
  readonly opensSession: boolean;
  /** True if it acts otherwise after a rollback, because it has state outside the stores. */
  readonly hasHiddenState: boolean;
  /** True for a read that may show what no dump does: a cache, or the memory of a process. */
  readonly isProbe: boolean;
  readonly deletesRows: boolean;
  /** True for a read that found a cache empty, and filled it. */
  readonly fillsCache?: boolean;
  /** True if it changed data that are compared. */
  readonly changesData?: boolean;
}

/** The calls that say nothing about a request. */
export interface CallFilter {
  /** Hashes of the calls of the idle stack. */
  readonly background: readonly string[];
  /** Tables and keys that are ignored when pairs are chosen. Two requests that share only these are not tried together. */
  readonly unused: readonly string[];
  /** Names that are no tables, such as views. They stand for any table. */
  readonly unknown: readonly string[];
  /** The further tables that a write to a table changes, through a trigger or a foreign key. */
  readonly indirect?: Readonly<Record<string, readonly string[]>>;
}

/** Plain data, equal in all processes of a search. */
export interface ListSurvey extends CallFilter {
  readonly steps: readonly SurveyedStep[];
  readonly restMs: number;
  /** True if work goes on after an answer. */
  readonly hasJobs: boolean;
  /** True if a request works only on the node that got the earlier ones. */
  readonly isSameNode: boolean;
  /** Locations with random values, with times, and with lists in any order. Results of version 0.4 have only the first. */
  readonly noise: readonly string[];
  readonly times?: readonly string[];
  readonly unordered?: readonly string[];
  readonly bookkeeping: readonly string[];
  /** The work of each run, the likeliest pairs first. */
  readonly batches: readonly (readonly PairTask[])[];
  /** Routes that write, and are in no pair. */
  readonly unpaired?: readonly string[];
  /** Set for a scenario that is searched together with the others of its recording. */
  readonly recording?: {
    readonly name: string;
    /** The route of each step. */
    readonly routes: readonly string[];
    readonly writingRoutes: readonly string[];
    /** The writing routes of the tests that no scenario has. */
    readonly leftOut: readonly string[];
    /** The reason why this scenario cannot be searched, in whole sentences. It then has no steps and no pairs. */
    readonly obstacle?: string;
  };
  /** Pairs beyond the limit. */
  readonly skipped: number;
  readonly notes: readonly string[];
}

/** The result of one pair, or of one request that was interrupted. */
export interface PairReport {
  /** Such as `POST /orders twice`. */
  readonly name: string;
  readonly rule: "serializable" | "atomic";
  /** Number of overlaps or interruptions that were judged. */
  readonly tried: number;
  readonly verdict: "holds" | "violated" | "warning" | "not-tried" | "not-decided";
  /** One sentence without a full stop: the warning, or the reason why it has no verdict. */
  readonly text?: string;
  /** Of a warning: the entry of `checks` that silences it. */
  readonly silencer?: string;
  /** True if each of its experiments took a run of its own. */
  readonly isFresh?: boolean;
}
