import type { Micros, RecordId, RecordKind } from "../../trace/record.ts";
import type { Column } from "../packed/columns.ts";
import type { DiffCounts, DiffMark } from "./diff-match.ts";
import type { ReportModel } from "../model/model.ts";

/** Different values in two results; `""` for a missing one. */
export interface DiffFact {
  readonly name: string;
  readonly first: string;
  readonly second: string;
  /** True for an input of the runs (scenario, seed, version); otherwise it is a result. */
  readonly isGiven?: boolean;
}

/** Text for a run in which the item is missing. */
export const ABSENT = "not there";

export interface DiffRecord {
  readonly record: RecordId;
  readonly time: Micros;
  readonly who: string;
  readonly text: string;
}

export interface DivergentRecord extends DiffRecord {
  /** Its causes, the nearest first. */
  readonly causes: readonly DiffRecord[];
  /** The whole record in letters. */
  readonly whole: string;
}

/**
 * Groups that a reader can select: states, calls and faults; network events; notes of programs and links; plain
 * timers.
 */
export type DiffGroup = "events" | "messages" | "points" | "timers";

/** Groups that have marks, those that say most first. */
export const MARKED_GROUPS = ["events", "messages", "points"] as const satisfies readonly DiffGroup[];

export interface DiffRow {
  readonly mark: DiffMark;
  readonly group: DiffGroup;
  /** The record of the first run, else of the second. */
  readonly record: DiffRecord;
  /** Second minus first, for a record that moved. */
  readonly by: Micros;
  /** The other run's words, where they are not the same. */
  readonly other: string;
}

/** Marks on one run's timeline, in order of time. Columns of equal length. */
export interface DiffMarks {
  readonly at: Column;
  /** Index into {@link ReportModel.names}; −1 for a fault. */
  readonly lane: Column;
  /** 0 only in this run, 1 other contents, 2 moved. */
  readonly mark: Column;
  /** Index into {@link MARKED_GROUPS}. */
  readonly group: Column;
  /** Record that the page shows for it: the sending of a message, the call of an operation. */
  readonly record: Column;
  /** Marks there was no room for. */
  readonly left: number;
}

/** A step of one story or of both, in order of time. */
export interface DiffStep {
  /** When, in each run; −1 in the one where it did not happen. */
  readonly times: readonly [Micros, Micros];
  readonly text: string;
  /** The second run's words, where they are not the first's. */
  readonly other: string;
  readonly isBad: boolean;
}

/** Everything the page of two runs shows, as plain data. */
export interface DiffModel {
  readonly labels: readonly [string, string];
  readonly runs: readonly [ReportModel, ReportModel];
  /** Number and time of the first record that differs; the earlier of two times. */
  readonly record: RecordId;
  readonly time: Micros;
  /** `undefined` for a run that had ended. */
  readonly parting: readonly [DivergentRecord | undefined, DivergentRecord | undefined];
  readonly facts: readonly DiffFact[];
  /** Reason why the runs diverge, as far as their inputs show it. */
  readonly because: string;
  /** Steps of both stories after the first difference, including equal ones. */
  readonly story: readonly DiffStep[];
  readonly counts: readonly { readonly kind: RecordKind; readonly counts: DiffCounts }[];
  readonly rows: readonly DiffRow[];
  /** Number of differences by mark and group; the list may be shorter. */
  readonly total: number;
  readonly marks: readonly [DiffMarks, DiffMarks];
  readonly window: { readonly from: Micros; readonly to: Micros };
}
