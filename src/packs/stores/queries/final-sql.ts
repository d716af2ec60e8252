// The `sql` entry of `finally`.
import type { FinalConfig } from "../../../lab/pack/pack.ts";
import type { NodeEnv, NodeId } from "../../../ports/node.ts";
import { truncate } from "../../../trace/decoder.ts";
import {
  formatExactJson,
  parseExactJson,
  parseExactNumber,
  readDigits,
  toCanonicalText,
} from "../../../data/exact-json.ts";
import type { Plain } from "../../../data/plain.ts";
import type { SqlResult } from "../sql/client.ts";
import type { Column } from "../sql/values.ts";
import { findClient } from "./clients.ts";
import { sendStatement } from "./send-statement.ts";
import { decodeUtf8 } from "../../../data/utf8.ts";

export interface FinalSqlConfig extends FinalConfig {
  readonly fields: { readonly sql: string; readonly database?: string; readonly equals?: Plain };
  readonly server: { readonly id: NodeId; readonly program: string; readonly config: object };
}

export function sendFinalSql(env: NodeEnv, { fields, server, wantsRows }: FinalSqlConfig): void {
  const client = findClient(server.program);
  const login = client.findOperator(server.config);
  const target = { ...login, id: server.id, client, database: fields.database ?? login.database };
  sendStatement(env, { ...target, sql: fields.sql }, (result) => {
    const table = wantsRows === true && { rows: JSON.stringify(toValues(result)) };
    env.observer.point("finally.result", { ...judgeResult(result, fields.equals), ...table });
  });
}

/** Without `equals`, a statement passes unless it fails. */
export function judgeResult(
  { columns, rows, error }: SqlResult,
  equals: Plain | undefined,
): { holds: boolean; message: string } {
  if (error !== undefined) return { holds: false, message: `it failed: ${error.message} (SQLSTATE ${error.sqlstate})` };
  const isRow = (row: readonly (string | null)[], wanted: Plain): boolean => {
    const isCell = (i: number, value: Plain | undefined): boolean => isEqual(row[i], columns[i], value);
    if (row.length === 1 && isCell(0, wanted)) return true;
    if (isList(wanted)) return wanted.length === row.length && wanted.every((value, i) => isCell(i, value));
    const named = typeof wanted === "object" && wanted !== null ? Object.entries(wanted) : [];
    return (
      named.length > 0 &&
      named.every(([key, value]) =>
        isCell(
          columns.findIndex(({ name }) => name === key),
          value,
        ),
      )
    );
  };
  const [only] = rows.length === 1 ? rows : [];
  const holds =
    equals === undefined ||
    (only !== undefined && isRow(only, equals)) ||
    (isList(equals) && equals.length === rows.length && rows.every((row, i) => isRow(row, equals[i] ?? null)));
  const got = `it returned ${formatRows(columns, rows)}`;
  return { holds, message: holds ? got : `${got}; expected ${formatExactJson(equals)}` };
}

/** A number of any type equals a number, and any value equals its text. */
function isEqual(bytes: string | null | undefined, column: Column | undefined, wanted: Plain | undefined): boolean {
  if (bytes === undefined || column === undefined) return false;
  if (bytes === null) return wanted === null;
  const text = decodeUtf8(bytes);
  if (text === wanted) return true;
  if (column.kind === "boolean") return wanted === (text === "t");
  if (column.kind === "json") return toCanonicalText(parseExactJson(text)) === toCanonicalText(wanted ?? null);
  if (isNumeric(column) && readDigits(wanted) !== undefined)
    return toCanonicalText(parseExactNumber(text)) === toCanonicalText(wanted ?? null);
  if (!isNumeric(column) || typeof wanted !== "number") return false;
  // A double cannot tell large integers apart.
  return /^-?\d+$/.test(text) && Number.isInteger(wanted) ? BigInt(text) === BigInt(wanted) : Number(text) === wanted;
}

/** Values as JSON has them, as far as it has their types. */
function toValues({ columns, rows }: SqlResult): Plain[][] {
  return rows.map((row) =>
    row.map((bytes, i) => {
      if (bytes === null) return null;
      const { kind = "text" } = columns[i] ?? {};
      if (kind === "boolean") return bytes === "t";
      return kind === "json" ? parseExactJson(decodeUtf8(bytes)) : decodeUtf8(bytes);
    }),
  );
}

function formatRows(columns: readonly Column[], rows: SqlResult["rows"]): string {
  if (rows.length === 0) return "no row";
  const formatCell = (bytes: string | null, i: number): string => {
    const { name = "", kind = "text" } = columns[i] ?? {};
    const text = bytes === null ? "NULL" : decodeUtf8(bytes);
    const isBare = bytes === null || isNumeric({ kind }) || kind === "json";
    const value = isBare ? text : kind === "boolean" ? `${text === "t"}` : JSON.stringify(text);
    return columns.length === 1 ? value : `${name}: ${value}`;
  };
  const shown = rows
    .slice(0, 10)
    .map((row) => (columns.length === 1 ? formatCell(row[0] ?? null, 0) : `{ ${row.map(formatCell).join(", ")} }`));
  return truncate(rows.length === 1 ? shown.join("") : `${rows.length} rows: ${shown.join(", ")}`, 300);
}

function isNumeric({ kind }: Pick<Column, "kind">): boolean {
  return kind === "integer" || kind === "number";
}

function isList(value: Plain): value is readonly Plain[] {
  return Array.isArray(value);
}
