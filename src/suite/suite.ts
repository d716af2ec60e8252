// Start here. A *suite* is a scenario as a table of tests. Each *row* is one incident, or the faults that the scenario lists.
//
// An example. `shop.yaml` has `incidents: all`, and `shop.accepted` says that "redis is down" costs about 60 requests:
//
// 1. `plan-suite.ts` surveys the shop and lists its rows, with the accepted lengths. `renames.ts` recognises a renamed node.
// 2. `run-rows.ts` has workers run the timings of each row. A new failure ends its row at once.
// 3. `judge-row.ts` sums them up as a *cost*: the failures, and the range of each metric for each kind of work.
//    Now it is about 140 requests.
// 4. `compare.ts` finds that beyond the margin, so the row is worse and fails. With `--update`, `accepted-file.ts` stores it instead.
// 5. `causes.ts` groups the worse rows, so that one bug gets one message and one page. With `--base`, `blame` finds its line.
//
// 6. `judge-suite.ts` makes the result of the whole table, also from the rows of several shards.
//
// `run-tests.ts` is the loop that runs suites beside the other tests of a command, and `incidents` has the rows and their timings.
//
// This file has the data of those steps. All of it is plain, and has no wall time.
import type { ControlName } from "../history/promises/learn.ts";
import type { PromiseName } from "../history/promises/names.ts";
import { WRITTEN_ROW } from "../lab/scenario/suite-schema.ts";
import type { Metrics, MetricUnit } from "../results/metrics.ts";
import type { Micros } from "../trace/record.ts";
import type { IdentifiedFailure } from "../examine/failure/failure-ids.ts";
import type { FaultClass } from "../examine/failure/fault-needs.ts";
import type { IncidentOutcome, IncidentVerdict } from "../runner/failures/incident-outcome.ts";
import type { JudgingFlags } from "../results/replay-line.ts";
import type { Blame } from "../results/regression.ts";
import type { StormFacts } from "../results/storms.ts";
import type { KnownSystem, SystemHits } from "../results/system.ts";
import type { Property } from "../results/properties.ts";

/** Version of `suite.json`. */
export const SUITE_VERSION = 1;

/** The values of one metric in the timings of a row. */
export interface Range {
  readonly unit: MetricUnit;
  readonly least: number;
  /** The mean without the least and the most, so that one odd timing does not move it. */
  readonly typical: number;
  readonly most: number;
  /** The value that a quarter of the timings reach, if it is below the most. The accepted results do not store it. */
  readonly high?: number;
  /** True if the work has stopped for good at every timing. The values then only say how long the runs have waited. */
  readonly isOpen?: true;
  /** For work with several servers: the only one that it did not reach. */
  readonly server?: string;
  /** For `wait`: true if the client's own time limit has ended the longest one. The accepted results do not store it. */
  readonly hasGivenUp?: true;
}

/** What a row has cost one kind of work. */
export interface WorkCost {
  /** The usual time between two of its successes. Absent for a flow of ids. */
  readonly gap?: Micros | undefined;
  /** For work that comes at random: by how much a gap may be longer. The accepted results do not store it. */
  readonly jitter?: Micros;
  /** For a step of a workload: its place among all steps, from 1. */
  readonly step?: number | undefined;
  readonly metrics: Readonly<Record<string, Range>>;
}

/** A cost that has left its accepted range. */
export interface Move {
  readonly metric: string;
  /** That metric in everyday words. */
  readonly label?: string;
  /** Absent for the metric of a component, and for a sum over all work. */
  readonly work?: string;
  /** The name of that work in the accepted results, if it was renamed. */
  readonly formerWork?: string;
  readonly before: Range;
  readonly after: Range;
  /** The highest accepted value plus the margin. */
  readonly limit?: number;
  /** True if a typical timing stays within that limit, so that a few unlucky timings may explain the move. */
  readonly isNarrow?: true;
}

/** What the results of a row depend on, apart from its conditions. Version 1 of the accepted results has none of these. */
export interface Settings {
  /** The version that has measured it. */
  readonly faultline?: string | undefined;
  /** See `revisions.ts`. */
  readonly revision?: number | undefined;
  readonly timings?: number | undefined;
  /** Short texts for the scenario's keys `checks` and `margin`; absent for their defaults. */
  readonly checks?: string | undefined;
  readonly margin?: string | undefined;
  /** The number of nodes in each group. */
  readonly nodes?: Readonly<Record<string, number>> | undefined;
  /** What the cluster promises about its data; absent without an auditor. */
  readonly promises?: readonly PromiseName[] | undefined;
  /** The groups of nodes that have one writer; absent without any. */
  readonly writers?: Readonly<Record<string, "one">> | undefined;
}

/** What a row is measured under. Costs are comparable only if these are equal. */
export interface Conditions {
  /** Of a built-in incident. */
  readonly length?: Micros | undefined;
  /** If the length varies over the timings: the longest one. `length` is then the shortest. */
  readonly lengthMax?: Micros | undefined;
  readonly load?: string | undefined;
  /** Those that the scenario writes itself. */
  readonly faults?: string | undefined;
}

/** How far an accepted failure is excused. */
export interface FailureScope {
  /** The kinds of fault that it has needed. */
  readonly under?: readonly FaultClass[] | undefined;
  /** The most that one timing had of it. */
  readonly amount?: number | undefined;
}

/** A row as the accepted results store it. */
export interface Cost extends Conditions, Settings {
  /** The `sometimes` that any row of its suite has reached. */
  readonly reached?: readonly string[];
  /** The ids of its failures. */
  readonly fails: readonly string[];
  /** By those ids: the number of timings with that failure. */
  readonly failedTimings?: Readonly<Record<string, number>>;
  /** By those ids. */
  readonly failureScopes?: Readonly<Record<string, FailureScope>>;
  /**
   * Present if its ids may lack their sites. They may then have hidden any further failure of `rules`, and in their own timings those of
   * all other rules but `eagerRules`.
   */
  readonly rough?: { readonly rules: readonly string[]; readonly eagerRules: readonly string[] };
  /** The overall values. The accepted results have only those that `byWork` does not imply. */
  readonly metrics: Readonly<Record<string, Range>>;
  /** The metrics of components that are above 0 without faults. Only accepted results have them, and all their rows have the same. */
  readonly faultless?: Readonly<Record<string, Range>>;
  /** By the name of the work. */
  readonly byWork?: Readonly<Record<string, WorkCost>>;
}

/** By the names of rows. */
export type Accepted = ReadonlyMap<string, Cost>;

export interface PlannedRow extends Conditions, Pick<Settings, "checks" | "margin" | "nodes" | "promises" | "writers"> {
  readonly name: string;
  /** With the length and the role: `the leader of worker is paused for 13 s`. */
  readonly title: string;
  readonly target: string;
  /** 0 with an obstacle. */
  readonly timings: number;
  /** Why it cannot run, as a clause. */
  readonly obstacle?: string | undefined;
  readonly isUnused?: boolean | undefined;
  /** Each timing is a storm. The row has no costs, and only a failure that no row has accepted, under its faults and in its amount, makes it worse. */
  readonly isStorm?: true;
  /** Its only timing is this control run. */
  readonly control?: ControlName;
  /** If its fault keeps an accepted length that has become too short: the length that it would get today, and the timer behind that. */
  readonly outgrown?: { readonly length: Micros; readonly longestTimer: string };
}

export type MeasuredTiming = Pick<IncidentOutcome, "seed" | "metrics" | "chart">;

export interface TimingOutcome extends IncidentOutcome {
  readonly failures: readonly IdentifiedFailure[];
  /** The rules that have judged something. */
  readonly judged: readonly string[];
  readonly properties?: readonly Property[];
  /** What its faults have acted on. */
  readonly hits?: SystemHits;
  /** If several runs have made it, and its metrics are their sums: those runs. */
  readonly parts?: readonly MeasuredTiming[];
  /** Of a failure that cannot be accepted, such as an error of the run: its exit code. */
  readonly exitCode?: number;
}

/** `incomparable`: it costs more under another load, other faults or another release, or something is no longer measured. `gone` includes a row that is no longer exercised. */
export type Change = "worse" | "gone" | "incomparable" | "new" | "better" | "same";

export interface RowResult extends PlannedRow {
  /** By the rules alone. */
  readonly verdict: IncidentVerdict;
  readonly reason?: string | undefined;
  /** More than `timings` if its costs vary, and were accepted or close to their limits. */
  readonly ran: number;
  /** Set if `--quick` has left out timings. `timings` is then the size of the sample, and the row has no `cost`. */
  readonly isSample?: true;
  /** Of the timings that have run. */
  readonly failed: number;
  /** Set if a new failure at this timing has ended the row early. Its `cost` is then that of the timings so far. */
  readonly failedAt?: number;
  /** The timing that shows the row best: a new failure, or what has become worse, or the highest cost. */
  readonly worst?: WorstTiming | undefined;
  /** For each metric of `worst`: its measurement in the timing that has the highest value. */
  readonly highest?: Metrics | undefined;
  /** For each of those metrics that is not that of the run of `worst`: the seed of its timing, or those of the runs that add up to it. */
  readonly highestSeeds?: Readonly<Record<string, readonly string[]>>;
  /** The runs with those seeds. */
  readonly otherTimings?: readonly MeasuredTiming[];
  /** The metrics and known failures that have grown, but that another release has measured in another way. A base can decide them. */
  readonly uncompared?: readonly string[];
  /** Of a red row that breaks single calls: a sentence about the break that gives its finding alone. */
  readonly culprit?: string | undefined;
  /** Of a failed storm under `--base`: a sentence about what that storm does on the base. */
  readonly stormOnBase?: string | undefined;
  /** Set if no other node has reacted to its fault at any timing. */
  readonly isUnnoticed?: true;
  /** If its new failures all came before its fault: the row by its other timings. The result of a suite does not have it. */
  readonly withoutEarlyFailures?: RowResult;
  /** Of storms: those that have run. */
  readonly storms?: readonly StormResult[];
  /** The work that any timing has lost or repeated. */
  readonly workCounts?: IncidentOutcome["workCounts"];
  /** Absent unless its timings have decided it: all of them, or those up to `failedAt`. */
  readonly cost?: Cost | undefined;
  /** Against the accepted results; absent without those. */
  readonly change?: Change | undefined;
  /** Such as `failed requests 19 → 69 (+263%)`. */
  readonly differences: readonly string[];
  /** Those of the differences that are for the better. */
  readonly gains?: readonly string[];
  /** The costs behind the change `worse`, from the largest growth. */
  readonly regressions?: readonly Move[];
  /** The ids of the failures behind the change `worse`: the new ones, and the known ones that have spread. */
  readonly worseFailures?: readonly string[];
  /** Sentences about what was not compared, or has changed without being better or worse. */
  readonly notices?: readonly string[];
  /** Sentences about what would fail the row if the evidence were stronger, or the accepted results newer. */
  readonly warnings?: readonly string[];
  /** The ids of its failures that are accepted. */
  readonly known: readonly string[];
  readonly exitCode: number;
  /** Path of the timeline of its worst timing, if that was written. */
  readonly report?: string | undefined;
  /** The name of an earlier row whose timeline shows the same failures. This row then has no timeline of its own. */
  readonly sameFailureAs?: string;
}

/** One that proved nothing has no facts. Version 0.14 has stored only the facts. */
export interface StormResult extends Partial<StormFacts>, Pick<IncidentOutcome, "seed" | "verdict"> {
  /** True if it has failed, and all its failures are accepted. */
  readonly isKnown?: true;
}

export interface WorstTiming extends IncidentOutcome {
  /** From 1. */
  readonly timing: number;
  /** The ids of its failures, if it has any. */
  readonly failureIds?: readonly string[];
  /** If it has known failures too: the identity of the violation that makes its row red. */
  readonly focus?: string;
}

/** Rows that have got worse in the same way. */
export interface Cause {
  /** Their names, from the worst. */
  readonly rows: readonly string[];
  /** What has changed in the worst row. */
  readonly details: readonly string[];
  /** With `--base`: the changed lines behind the worst row. */
  readonly blame?: Blame | undefined;
}

/** `suite.json` */
export interface SuiteResult {
  /** The assertions of its programs and its `sometimes`, over all timings. Absent without any. */
  readonly properties?: readonly Property[];
  readonly schema: typeof SUITE_VERSION;
  readonly kind: "suite";
  readonly scenario: string;
  readonly path: string;
  readonly flags: JudgingFlags;
  /** The file of its accepted results, if there is one. */
  readonly accepted?: string | undefined;
  /** With `--update`. `in shards`: this is the merge of commands that have each written their own copy. */
  readonly update?: "written" | "unchanged" | "in shards" | undefined;
  readonly margins: Margins;
  readonly rows: readonly RowResult[];
  /** From the worst. */
  readonly causes?: readonly Cause[];
  /** Reasons why it is inconclusive as a whole, in sentences. */
  readonly doubts: readonly string[];
  readonly notes: readonly string[];
  /** The notices of all rows, each once. They weaken the comparison, so reporters show them first. */
  readonly notices?: readonly string[];
  /** The rules that have judged something. */
  readonly checked: readonly string[];
  /** Absent without incidents, and before version 0.15. */
  readonly system?: KnownSystem | undefined;
  /** What the faults of all its timings have hit. Absent before version 0.15. */
  readonly hits?: SystemHits;
  /** Present for a cluster whose data no rule has judged. */
  readonly isDataUnjudged?: true | undefined;
  readonly exitCode: number;
}

export interface Margins {
  /** The scenario's key `margin`. */
  readonly own: Readonly<Record<string, string | number | undefined>>;
  /** The requests of all workloads in one second. */
  readonly requestRate: number;
  /** The counts of lost or repeated work that are 0 in all accepted rows. */
  readonly neverSeen?: readonly string[];
}

/** True if `--bail` or a signal has left out timings of the row. */
export function isUnfinished({ ran, timings, failedAt }: RowResult): boolean {
  return ran < timings && failedAt === undefined;
}

/** The differences that a message lists. That of a regression has no gains, which would read as further costs. */
export function listShownDifferences({
  change,
  differences,
  gains = [],
}: Pick<RowResult, "change" | "differences" | "gains">): readonly string[] {
  return change === "worse" ? differences.filter((text) => !gains.includes(text)) : differences;
}

/** What a message calls a row. The name of the row of written faults is only its key in the accepted results. */
export function labelRow({ name, title }: Pick<PlannedRow, "name" | "title">): string {
  return name === WRITTEN_ROW ? title : name;
}

/** `shop › redis is down` */
export function nameTest(scenario: string, row: string): string {
  return `${scenario} › ${row}`;
}
