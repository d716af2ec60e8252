// What the page of many runs shows. `output/html.ts` fills this one model from the test results of any command.
// It is plain data without wall times, so equal runs give equal pages.
import type { Micros } from "../../trace/record.ts";
import type { Comparison } from "./comparison-model.ts";
import { formatBlame, type Blame } from "../../results/regression.ts";
import { plural } from "../../text/words.ts";
import type { StormTotals } from "../../results/storms.ts";
import type { SystemHits, SystemShape } from "../../results/system.ts";

/** Above this many seeds, a scenario has cells only for its runs that did not pass, and at most this many. */
export const SEEDS_SHOWN_MAX = 100;

export interface SuiteModel {
  readonly kind: "suite" | "sweep" | "search";
  /** As they were asked for: `1..20`. */
  readonly seeds: string;
  /** Runs that were meant to be made. */
  readonly planned: number;
  /** Set if no run failed, and the runs are still no pass: the reason, which replaces the title. */
  readonly caveat?: string | undefined;
  readonly failures: readonly SuiteFailure[];
  readonly notes: readonly SuiteNote[];
  readonly scenarios: readonly SuiteScenario[];
  /** Of a sweep. */
  readonly comparisons?: readonly Comparison[];
  /** One for each table, and for each scenario of a sweep or a search. The variants of a matrix share one. */
  readonly systems?: readonly TestedSystem[];
  /** Of a search. */
  readonly progress?: SearchProgress | undefined;
}

/** What a reader needs in order to trust a pass. */
export interface TestedSystem {
  readonly name: string;
  readonly runs: number;
  /** Absent if no run has shown it, as in most shards of a sweep. */
  readonly shape: SystemShape | undefined;
  /** Absent for the results of earlier versions. */
  readonly hits: SystemHits | undefined;
  /** Sentences on what Faultline has understood. */
  readonly facts: readonly string[];
  /** Texts on what was not judged. The first sentence of each can stand alone. */
  readonly gaps: readonly string[];
  /** The assertions that no run has reached. */
  readonly unreached: readonly { readonly name: string; readonly place?: string }[];
  /** A sentence on its storms. */
  readonly storms: string | undefined;
}

/** How far a search has come. It counts only the *situations* that its scenarios can reach. */
export interface SearchProgress {
  readonly runs: number;
  readonly reached: number;
  readonly total: number;
  /** The same counts for each kind of situation. */
  readonly kinds: readonly { readonly title: string; readonly reached: number; readonly total: number }[];
  /** The runs that were the first to reach some situations, from 1 and in order. Empty for the results of earlier versions. */
  readonly steps: readonly { readonly run: number; readonly count: number }[];
  /** Whether to go on, without a full stop. */
  readonly advice: string;
  /** A clause on how rare a bug it could have missed. Absent after a finding. */
  readonly missedBug: string | undefined;
  /** Sentences on the faults that it has not tried. */
  readonly untried: string | undefined;
}

/** How a reader opens or repeats one run. Its report and its command are for its seed, and for no other. */
export interface RunLink {
  readonly seed: string;
  /** Repeats the run. */
  readonly command: string;
  /** Path of its report from the page's folder; absent if none was written. */
  readonly report?: string | undefined;
  /** The folder of its report, as its commands name it. The page follows that folder when it moves. */
  readonly folder?: string | undefined;
}

/** The runs that failed for one cause. */
export interface SuiteFailure {
  readonly title: string;
  readonly message: string;
  /** Everything that failed in the shown run. */
  readonly rules: readonly string[];
  readonly scenarios: readonly string[];
  readonly count: number;
  /** The different headlines of its runs, each with its first seed; empty if all have the same one. */
  readonly headlines?: readonly { readonly text: string; readonly count: number; readonly seed: string }[];
  /** The values of `plan.vary` that its runs had, one text for each setting. */
  readonly drawn?: readonly string[];
  readonly run: RunLink;
  /** Absent if the command did not have the run, as in a merge. */
  readonly plan?: FaultPlan | undefined;
  /** Shrinks the shown run; absent if that is done. */
  readonly shrinkCommand?: string | undefined;
}

/** The faults of a run that started before it failed. */
export interface FaultPlan {
  readonly faults: readonly ShownFault[];
  readonly failedAt: Micros;
  /** Number of faults before the run was shrunk; absent if it was not. */
  readonly shrunkFrom?: number | undefined;
}

export interface ShownFault {
  readonly kind: string;
  /** Its targets, settings and length. */
  readonly text: string;
  readonly from: Micros;
  readonly to: Micros;
}

/** Runs that were inconclusive for one reason, or had one rule's warning. */
export interface SuiteNote {
  readonly verdict: "inconclusive" | "warned";
  readonly scenario: string;
  readonly message: string;
  /** 0 if it is about the command as a whole. */
  readonly count: number;
  readonly run?: RunLink | undefined;
}

export interface VerdictCounts {
  readonly passed: number;
  readonly failed: number;
  readonly inconclusive: number;
  /** Runs with a warning, whatever their verdict. */
  readonly warned: number;
}

export interface SuiteCell extends RunLink {
  readonly verdict: keyof VerdictCounts | "not-run";
  /** Of a failed run: an index into {@link SuiteModel.failures}. */
  readonly failure?: number | undefined;
}

export interface SuiteScenario {
  readonly name: string;
  /** Path of its file, which the variants of a matrix share. */
  readonly file?: string | undefined;
  readonly counts: VerdictCounts;
  readonly cells: readonly SuiteCell[];
  readonly rules: readonly SuiteFact[];
  readonly faults: readonly SuiteFact[];
  readonly coverage: readonly SuiteFact[];
  /** The assertions of its programs. */
  readonly properties?: readonly SuiteFact[];
  /** Those of its table, or the first ones of its sweep. */
  readonly storms?: readonly SuiteFact[];
  readonly stormCounts?: StormCounts | undefined;
  /** Of a service's search, and of a scenario with `incidents` or accepted results. That has no cells, and counts its rows. */
  readonly incidents?: IncidentTable;
}

export interface StormCounts extends StormTotals {
  readonly failed: number;
  /** Those whose failures are all accepted. They are not among the failed ones. */
  readonly accepted: number;
  /** Those that a table has planned, and has not run. */
  readonly skipped: number;
}

export interface IncidentTable {
  readonly rows: readonly SuiteIncident[];
  /** Such as `2 worse, 14 unchanged`. */
  readonly summary: string;
  /** The many incidents that one reason has kept from running. The console has only a note for them. */
  readonly untried?: readonly SuiteIncident[];
  /** Of a search, which tries several incidents in one run: the number of those runs. */
  readonly runs?: number;
  /** Sentences. Further lines of one are YAML to add to the scenario. */
  readonly notes: readonly string[];
  /** Those of the notes that say what was not measured or not tested. */
  readonly gaps?: readonly string[];
  /** Those of the notes that only say what was measured. The console has them with `--update` and `--reporter verbose`. */
  readonly measured?: readonly string[];
  /** Sentences about what the comparison with the accepted results has left out, or what has changed in its settings. */
  readonly notices?: readonly string[] | undefined;
}

/** What one incident did to a service. */
export interface SuiteIncident {
  readonly title: string;
  readonly target: string;
  /** `known`: it has only accepted failures. */
  readonly state: keyof VerdictCounts | "known" | "untested";
  readonly verdictText: string;
  /** The failure, the warning, or why there is no verdict. */
  readonly reason: string | undefined;
  /** Each id begins with its rule. A known one is in the accepted results. */
  readonly failures?: readonly { readonly id: string; readonly isKnown: boolean }[];
  /** Present if its timeline is that of a shrunk run, whose nodes, keys and times may differ from those of its timing. */
  readonly shrunk?: ShrunkTimeline | undefined;
  /** The usual remedy, and the way to leave the row out. */
  readonly advice?: readonly string[] | undefined;
  /** The values that were measured, by the titles of their columns. */
  readonly metrics: Readonly<Record<string, string>>;
  readonly chart?: OutageChart | undefined;
  /** True for the three rows that cost most. */
  readonly isExpensive?: boolean;
  /** Its worst timing. Its chart is that of this run, and so are all figures that no other timing claims. */
  readonly run: RunLink | undefined;
  /** The number of that timing, if the row has had several. */
  readonly timing?: number;
  readonly otherTimings?: readonly OtherTiming[];
  /** Set if an earlier row has the same failure, and its timeline explains that for both rows. */
  readonly sameFailure?: { readonly title: string; readonly report?: string | undefined } | undefined;
  /** Set if it differs from its accepted result. */
  readonly change?: RowChange | undefined;
}

export interface ShrunkTimeline {
  /** Such as `Shrunk from 36 faults to 2.` */
  readonly summary: string;
  readonly failedAt: Micros;
  /** As a row words it. */
  readonly reason: string | undefined;
}

/** A further timing of a row, which has the highest value of some columns. */
export interface OtherTiming extends Pick<SuiteIncident, "metrics" | "chart"> {
  readonly timing: number;
  /** If several timings name one column, the row has their sum. */
  readonly columns: readonly string[];
  readonly run: RunLink;
}

export interface RowChange {
  /** `shop › redis is down got worse` */
  readonly title: string;
  /** Such as `failed requests 19 → 69 (+263%)`. */
  readonly details: readonly string[];
  /** Set for the worst row of a cause: the place of that cause from the worst, and a line for each of its other rows. */
  readonly cause?: { readonly rank: number; readonly others: readonly string[]; readonly blame?: Blame | undefined };
  /** The cost that has grown most, with its accepted value as a share of its present one. */
  readonly growth?: { readonly metric: string; readonly acceptedShare: number };
  /** True if the row got better. */
  readonly isGain?: true;
  /** Set for the other rows of a cause, which get no message of their own. */
  readonly isRepeat?: true;
}

/** The work around the faults of one run, in bars of equal length. */
export interface OutageChart {
  readonly length: Micros;
  /** The start and the end of each, as shares of that length. */
  readonly faults: readonly (readonly [number, number])[];
  readonly served: readonly number[];
  /** They add up to the failed requests of the timing, or to the failed calls of the kind that it shows. */
  readonly failed: readonly number[];
  /** The periods of its downtime, as `faults`. */
  readonly outages?: readonly (readonly [number, number])[];
}

/** The column that names the work behind the metrics of a row. */
export const WORK_COLUMN = "affected";
/** Follows a wait that the time limit of its client has ended. */
export const GAVE_UP = "gave up";

/** A column in which this many rows have the same work, and none has another, becomes one sentence. */
const SHARED_WORK_MIN = 3;

export function listMetricColumns(rows: readonly SuiteIncident[]): string[] {
  const fullestFirst = rows.map(({ metrics }) => Object.keys(metrics)).sort((a, b) => b.length - a.length);
  return [...new Set(fullestFirst.flat())].sort((a, b) => Number(a === WORK_COLUMN) - Number(b === WORK_COLUMN));
}

/** True for a cell with nothing to report. */
export function isZero(cell: string | undefined): boolean {
  return cell === undefined || /^0(?: s)?$/.test(cell);
}

/** The columns that a table shows, and what sentences replace: the work that all rows affect, and the columns with only zeros. */
export function chooseColumns(rows: readonly SuiteIncident[]): { columns: string[]; zeros: string[]; work?: string } {
  const names = rows.flatMap(({ metrics }) => metrics[WORK_COLUMN] ?? []);
  const [work] = names.length >= SHARED_WORK_MIN && new Set(names).size === 1 ? names : [];
  const all = listMetricColumns(rows).filter((column) => work === undefined || column !== WORK_COLUMN);
  const zeros = all.filter((column) => rows.every(({ metrics }) => isZero(metrics[column])));
  return { columns: all.filter((column) => !zeros.includes(column)), zeros, ...(work !== undefined && { work }) };
}

export type ChangedRow = SuiteIncident & { readonly change: RowChange };

/** One row for each message. Those that fail come first, from the worst cause. */
export function listChangedRows(rows: readonly SuiteIncident[]): ChangedRow[] {
  const rank = ({ state }: SuiteIncident): number => ["inconclusive", "failed"].indexOf(state);
  const place = ({ change }: ChangedRow): number => change.cause?.rank ?? rows.length;
  return rows
    .filter((row): row is ChangedRow => row.change !== undefined && row.change.isRepeat !== true)
    .sort((a, b) => rank(b) - rank(a) || place(a) - place(b));
}

/** The lines that follow the details of a change: the blamed hunks, and the other rows of its cause. */
export function formatCause({ cause }: RowChange): string[] {
  if (cause === undefined) return [];
  return [...(cause.blame === undefined ? [] : formatBlame(cause.blame)), ...formatOtherRows(cause.others)];
}

export function formatOtherRows(others: readonly string[]): string[] {
  if (others.length === 0) return [];
  return [`${plural(others.length, "more row")} got worse in the same way:`, ...others.map((line) => `  ${line}`)];
}

/** How one rule, fault or situation fared in all runs of a scenario. */
export interface SuiteFact {
  readonly name: string;
  /** Such as `recipe` or `injection point`, where a table has several kinds. */
  readonly kind?: string;
  readonly text: string;
  /** `untested`: no run checked the rule, felt the fault or reached the situation. `known`: an accepted failure. */
  readonly state: "passed" | "failed" | "known" | "inconclusive" | "untested";
  /** The run that it is about. */
  readonly run?: RunLink | undefined;
}

/** The rules behind some failures of rows. */
export function listFailedRules(failures: SuiteIncident["failures"] = []): string[] {
  return [...new Set(failures.map(({ id }) => id.replace(/: .*/s, "")))];
}

export function sumCounts(scenarios: readonly Pick<SuiteScenario, "counts">[]): VerdictCounts {
  const sum = (key: keyof VerdictCounts): number => scenarios.reduce((total, { counts }) => total + counts[key], 0);
  return { passed: sum("passed"), failed: sum("failed"), inconclusive: sum("inconclusive"), warned: sum("warned") };
}

export function countAll({ passed, failed, inconclusive }: VerdictCounts): number {
  return passed + failed + inconclusive;
}
