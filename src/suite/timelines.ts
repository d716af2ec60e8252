// Decides which rows get a timeline. One bug often fails many rows, and a timeline takes several runs, so each failure gets only one.
import { groupByCause } from "./causes.ts";
import type { RowResult } from "./suite.ts";
import { findReason } from "../examine/failure/failure.ts";
import type { ShrunkTimeline } from "../report/suite/suite-model.ts";
import type { RunResult } from "../results/result.ts";
import { describeShrinking, readShrinking } from "../results/shrinking.ts";
import { judgeResult } from "./incidents/judge-timing.ts";

/** True for a row whose failure breaks the build. A row that only costs more gets the page of its cause instead. */
function hasFailureToExplain({ exitCode, verdict, change, worseFailures }: RowResult): boolean {
  return exitCode !== 0 && verdict === "failed" && (change !== "worse" || worseFailures !== undefined);
}

/** The first row of the table that shows all failures of this row, which may be the row itself. A single fault tells more than a storm. */
export function findFirstAlike(row: RowResult, rows: readonly RowResult[]): RowResult {
  const ids = row.worst?.failureIds;
  const showsAll = ({ worst }: RowResult): boolean => ids?.every((id) => worst?.failureIds?.includes(id)) === true;
  const alike = rows.filter((other) => hasFailureToExplain(other) && showsAll(other));
  return alike.find(({ isStorm }) => !isStorm) ?? alike[0] ?? row;
}

/** The rows that need a timeline of their own: the first row with each failure, and the worst row of each cause. */
export function listExplainedRows(rows: readonly RowResult[]): RowResult[] {
  const worst = groupByCause(rows).map(([row]) => row);
  return rows.filter((row) => worst.includes(row) || (hasFailureToExplain(row) && findFirstAlike(row, rows) === row));
}

/** Points each further row with a failure to the row that explains it. The result depends only on the order of the table. */
export function linkTimelines(rows: readonly RowResult[]): RowResult[] {
  const explained = listExplainedRows(rows);
  return rows.map((row) => {
    if (explained.includes(row)) return row;
    const first = hasFailureToExplain(row) ? findFirstAlike(row, rows) : undefined;
    return { ...row, report: undefined, ...(first && { sameFailureAs: first.name }) };
  });
}

/** @returns `undefined` unless the run behind a row's timeline is a shrunk one. */
export function describeShrunkTimeline(result: RunResult | undefined): ShrunkTimeline | undefined {
  const shrinking = result && readShrinking(result);
  if (result === undefined || shrinking === undefined) return undefined;
  return {
    summary: describeShrinking(shrinking),
    failedAt: findReason(result).time,
    reason: judgeResult(result, []).reason,
  };
}
