// The rows of one table: the statements that read them, and those that bring them back.
import type { StoredItem } from "../../../../lab/pack/store.ts";
import { parseExactJson, parseExactNumber } from "../../../../data/exact-json.ts";
import type { Plain } from "../../../../data/plain.ts";
import type { SqlResult } from "../../sql/client.ts";
import type { ColumnKind } from "../../sql/values.ts";
import { quoteName, quoteText } from "../protocol/dialect.ts";
import type { Table, TableColumn } from "./tables.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

/** Length of a statement, well below the smallest default of `max_allowed_packet`. */
const STATEMENT_MAX = 500_000;

export interface Row extends StoredItem {
  /** The literals of the columns that an INSERT may set, in parentheses. */
  readonly tuple: string;
}

/** By the literals of the primary key, or else by content. */
export type Rows = ReadonlyMap<string, Row>;

/** A query for a text that differs whenever a row was added, changed or removed. */
export function formatFingerprint({ sqlName, columns }: Table): string {
  const row = `CONCAT_WS(',', ${columns.map(({ expression }) => `QUOTE(CAST(${expression} AS BINARY))`).join()})`;
  return `(SELECT SUM(CAST(CONV(LEFT(SHA2(${row}, 256), 15), 16, 10) AS UNSIGNED)) FROM ${sqlName})`;
}

export function formatSelect({ sqlName, columns }: Table): string {
  return `SELECT ${columns.map(({ expression }) => expression).join()} FROM ${sqlName}`;
}

/** @param known  Earlier rows of the table, whose objects stand for the unchanged ones. */
export function createRows({ columns }: Table, result: SqlResult, known: Rows | undefined): Rows {
  const rows = new Map<string, Row>();
  const keys = columns.filter(({ isKey }) => isKey);
  for (const row of result.rows) {
    const cells = columns.map((column, i): Cell => {
      const bytes = row[i] ?? null;
      return { column, kind: result.columns[i]?.kind ?? "text", text: bytes === null ? null : decodeUtf8(bytes) };
    });
    const tuple = formatTuple(cells.filter(({ column }) => !column.isGenerated));
    let id = keys.length === 0 ? tuple : formatTuple(cells.filter(({ column }) => column.isKey));
    while (rows.has(id)) id += "+";
    const before = known?.get(id);
    if (before?.tuple === tuple) rows.set(id, before);
    else {
      const value = Object.fromEntries(cells.map((cell) => [cell.column.name, toValue(cell)]));
      const key = keys.length === 0 ? null : Object.fromEntries(keys.map(({ name }) => [name, value[name] ?? null]));
      rows.set(id, { tuple, key, value });
    }
  }
  return rows;
}

/** The statements that turn one content of a table into another. A table without a key is written whole. */
export function formatChanges({ sqlName, columns }: Table, present: Rows, wanted: Rows): string[] {
  const listNames = (isMeant: (column: TableColumn) => boolean): string =>
    columns.flatMap((column) => (isMeant(column) ? quoteName(column.name) : [])).join();
  const key = listNames(({ isKey }) => isKey);
  const listOthers = (rows: Rows, others: Rows): [string, Row][] =>
    [...rows].filter(([id, { tuple }]) => key === "" || others.get(id)?.tuple !== tuple);
  const surplus = joinInBatches(listOthers(present, wanted).map(([id]) => id));
  const missing = joinInBatches(listOthers(wanted, present).map(([, { tuple }]) => tuple));
  return [
    ...(key === ""
      ? [`DELETE FROM ${sqlName}`]
      : surplus.map((ids) => `DELETE FROM ${sqlName} WHERE (${key}) IN (${ids})`)),
    ...missing.map(
      (tuples) => `INSERT INTO ${sqlName} (${listNames(({ isGenerated }) => !isGenerated)}) VALUES ${tuples}`,
    ),
  ];
}

interface Cell {
  readonly column: TableColumn;
  readonly kind: ColumnKind;
  readonly text: string | null;
}

function formatTuple(cells: readonly Cell[]): string {
  const literals = cells.map(({ column, kind, text }) => {
    if (text === null) return "NULL";
    if (column.isBinary) return text === "" ? "''" : `0x${text}`;
    return kind === "integer" || kind === "number" ? text : quoteText(text);
  });
  return `(${literals.join()})`;
}

function toValue({ column, kind, text }: Cell): Plain {
  if (text === null) return null;
  if (column.isBinary) return `\\x${text.toLowerCase()}`;
  if (kind === "integer" || kind === "number") return parseExactNumber(text.replace(/^0+(?=\d)/, ""));
  return kind === "json" ? parseExactJson(text) : text;
}

function joinInBatches(items: readonly string[]): string[] {
  const batches: string[] = [];
  for (const item of items) {
    const last = batches.at(-1);
    if (last === undefined || last.length + item.length > STATEMENT_MAX) batches.push(item);
    else batches[batches.length - 1] = `${last},${item}`;
  }
  return batches;
}
