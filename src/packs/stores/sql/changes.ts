// The rows that a statement writes, and whether it changed them. A count of rows does not always show that: an upsert also counts
// a row that it has set to the values which the row had.
import type { ChangeResult } from "../../../trace/calls/call.ts";
import { parseSyntax, split, type Part, type Parts } from "./reader/syntax.ts";

/** The numbers in a server's answer to one statement. */
export interface RowCounts {
  readonly affected: number;
  /** The rows that now have other values, if the server states that. */
  readonly changed?: number | undefined;
  /** Of MySQL's upsert: the largest count that one unchanged row can give. An updated row gives 2. */
  readonly ofUnchangedRow?: number | undefined;
}

/** Operators by which a new value follows from the old one, so that each execution changes it. */
const RELATIVE = ["+", "-", "|"];
const WRITING_VERBS = ["INSERT", "UPDATE", "DELETE", "MERGE"];
const CONFLICT_WORDS = ["CONFLICT", "DUPLICATE", "IGNORE"];

/** @returns `undefined` if the answer shows no more than its count of rows. */
export function findChange(sql: string, { affected, changed, ofUnchangedRow }: RowCounts): ChangeResult | undefined {
  if (changed !== undefined) return changed > 0 ? "changed" : "unchanged";
  if (mayChangeUncounted(sql)) {
    const isCertain = affected > 0 && isUnconditional(findInsert(sql) ?? []);
    return isCertain || listNestedWrites(sql).some(isPlainInsert) ? "changed" : "unknown";
  }
  const insert = findInsert(sql);
  if (insert === undefined) return undefined;
  const rowCount = listRows(insert).length;
  const update = insert.findIndex(({ key }) => key === "UPDATE");
  if (insert[0]?.key === "REPLACE") return "unknown";
  // Without an update, the count has the rows that were inserted, but does not name them.
  const ofCount = affected >= rowCount ? "changed" : "unknown";
  if (update < 0) return ofCount;
  const assignments = insert.slice(update);
  if (assignments.some(({ key }) => key === "WHERE")) return ofCount;
  if (hasRelativeValue(assignments)) return "changed";
  return ofUnchangedRow !== undefined && rowCount <= 1 && affected > ofUnchangedRow ? "changed" : "unknown";
}

/**
 * True if a statement may have changed rows that its answer does not count. A write inside WITH has no count. And an insert of given
 * rows either adds them or fails, so a count of 0 means that a trigger or a rule took them, perhaps into another table.
 */
export function mayChangeUncounted(sql: string): boolean {
  return listNestedWrites(sql).length > 0 || isPlainInsert(findInsert(sql) ?? []);
}

function listNestedWrites(sql: string): Parts[] {
  const [parts = []] = parseSyntax(sql).statements;
  if (parts[0]?.key !== "WITH") return [];
  return parts.map((part) => part.parts).filter(([verb]) => WRITING_VERBS.includes(verb?.key ?? ""));
}

/** True for an insert of given rows without a clause for conflicts. */
function isPlainInsert(insert: Parts): boolean {
  const hasRows = listRows(insert).length > 0 || insert.some(({ key }) => key === "DEFAULT");
  return hasRows && isUnconditional(insert);
}

/** True for an insert without a clause for conflicts. Each row that it counts is new. */
function isUnconditional(insert: Parts): boolean {
  return insert[0]?.key === "INSERT" && !insert.some(({ key }) => CONFLICT_WORDS.includes(key));
}

/**
 * Follows a parameter of the first row of `VALUES` through the other rows.
 *
 * @returns the number of its counterpart in each row; `undefined` if it belongs to no batch.
 */
export function listCounterparts(sql: string, parameter: number): (number | undefined)[] | undefined {
  const rows = listRows(findInsert(sql) ?? []).map(({ parts }) => split(parts, ",").map(listParameters));
  const [first = []] = rows;
  const column = first.findIndex((numbers) => numbers.includes(parameter));
  if (rows.length < 2 || column < 0) return undefined;
  const position = first[column]?.indexOf(parameter) ?? 0;
  const counterparts = rows.map((row) => row[column]?.[position]);
  return counterparts.every((number) => number === parameter) ? undefined : counterparts;
}

/** The parts from INSERT or REPLACE on, after any WITH. */
function findInsert(sql: string): Parts | undefined {
  const [parts = []] = parseSyntax(sql).statements;
  const start = parts[0]?.key === "WITH" ? parts.findIndex(({ key }) => key === "INSERT") : 0;
  return ["INSERT", "REPLACE"].includes(parts[start]?.key ?? "") ? parts.slice(start) : undefined;
}

/** Empty for an insert from a query. */
function listRows(insert: Parts): Part[] {
  const start = insert.findIndex(({ key }) => key === "VALUES");
  const update = insert.findIndex(({ key }) => key === "UPDATE");
  if (start < 0 || (update >= 0 && update < start)) return [];
  const end = insert.findIndex(({ kind, key }, i) => i > start && kind !== "parentheses" && key !== ",");
  return insert.slice(start + 1, end < 0 ? undefined : end).filter(({ kind }) => kind === "parentheses");
}

function listParameters(parts: Parts): number[] {
  return parts.flatMap((part) => (part.kind === "parameter" ? Number(part.text) : listParameters(part.parts)));
}

/** True for an assignment such as `n = t.n + 1`. */
function hasRelativeValue(assignments: Parts): boolean {
  return split(assignments, ",", "SET", "UPDATE").some(([column, , first, operator]) => {
    const isOwnValue =
      first?.kind === "name" && first.text === column?.text && !/^(excluded|new)$/i.test(first.qualifiers[0] ?? "");
    return isOwnValue && RELATIVE.some((symbol) => operator?.key.startsWith(symbol));
  });
}
