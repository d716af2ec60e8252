import type { SqlEngine, SqlRow, SqlValue } from "../../ports/sql-engine.ts";
import { POSITION_TABLE, quote, tablesOf, type SqlTable } from "./sql-tables.ts";

/**
 * A value that JSON, or an engine, would not keep as it is: an INTEGER beyond 2^53, a REAL without a fraction, bytes, or a text that is no
 * UTF-8 or has a U+0000. The last two are in hexadecimal.
 */
type SpecialCell = readonly [type: "integer" | "real" | "blob" | "text", value: string];
type Cell = SqlValue | SpecialCell;

interface TableRows {
  readonly table: string;
  readonly columns: readonly string[];
  readonly values: readonly (readonly Cell[])[];
}

/** A whole database. Releases before `virtuals` wrote the same without it, with plain values and without hidden rowids. */
export interface SqliteSnapshot {
  /** `CREATE` texts: tables first, then what rests on them. */
  readonly tables: readonly string[];
  readonly others: readonly string[];
  /** Tables whose own data are in shadow tables, which their creation makes. */
  readonly virtuals?: readonly string[];
  readonly rows: readonly TableRows[];
}

const SEQUENCE: SqlTable = {
  name: "sqlite_sequence",
  type: "table",
  rowid: "rowid",
  isRowidColumn: false,
  isRowidHidden: false,
  columns: [
    { name: "name", type: "" },
    { name: "seq", type: "" },
  ],
};

export function takeSnapshot(engine: SqlEngine): SqliteSnapshot {
  const tables = tablesOf(engine);
  const typeOf = new Map(tables.map(({ name, type }) => [name, type]));
  const objects = engine.all(
    "SELECT type, name, sql FROM sqlite_master WHERE sql IS NOT NULL AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name <> ? ORDER BY rowid",
    [POSITION_TABLE],
  );
  const textsOf = (isWanted: (type: unknown, kind: string | undefined) => boolean): string[] =>
    objects.filter(({ type, name }) => isWanted(type, typeOf.get(String(name)))).map(({ sql }) => String(sql));
  const rows = tables.filter(({ type }) => type !== "virtual").map((table) => rowsOf(engine, table));
  if (hasSequence(engine)) rows.push(rowsOf(engine, SEQUENCE));
  return {
    tables: textsOf((type, kind) => type === "table" && kind === "table"),
    others: textsOf((type) => type !== "table"),
    virtuals: textsOf((type, kind) => type === "table" && kind === "virtual"),
    rows,
  };
}

/** Replaces everything but the position. To be called in a transaction, with foreign keys off. */
export function putSnapshot(engine: SqlEngine, { tables, others, virtuals = [], rows }: SqliteSnapshot): void {
  const drop = (type: string, name: unknown): void => {
    engine.exec(`DROP ${type} IF EXISTS ${quote(String(name))}`);
  };
  for (const { name } of engine.all("SELECT name FROM sqlite_master WHERE type = 'view'")) drop("VIEW", name);
  // Shadow tables go with the virtual one, indexes and triggers with their table.
  for (const kind of ["virtual", "table"])
    for (const { name, type } of tablesOf(engine)) if (type === kind) drop("TABLE", name);
  for (const sql of [...tables, ...virtuals]) engine.exec(sql);
  const shadows = new Set(tablesOf(engine).flatMap(({ name, type }) => (type === "shadow" ? [name] : [])));
  for (const one of rows) {
    if (one.table === "sqlite_sequence" || shadows.has(one.table)) engine.run(`DELETE FROM ${quote(one.table)}`);
    putRows(engine, one);
  }
  for (const sql of others) engine.exec(sql);
}

/** Copies what no snapshot has: the application's numbers in the header, and the statistics that choose an index. */
export function copySettings({ from, to }: { readonly from: SqlEngine; readonly to: SqlEngine }): void {
  const statistics = (engine: SqlEngine): string[] =>
    engine.all("SELECT name FROM sqlite_master WHERE name GLOB 'sqlite_stat[14]'").map(({ name }) => String(name));
  to.transaction(() => {
    for (const name of ["user_version", "application_id"])
      to.exec(`PRAGMA ${name} = ${Number(from.all(`PRAGMA ${name}`)[0]?.[name])}`);
    const tables = statistics(from);
    if (tables.length + statistics(to).length === 0) return;
    // This form creates the tables, and reads them. https://www.sqlite.org/lang_analyze.html#fixed_results_of_analyze
    to.exec("ANALYZE sqlite_master");
    for (const name of statistics(to)) {
      to.exec(`DELETE FROM ${name}`);
      if (!tables.includes(name)) continue;
      const columns = from.all("SELECT name FROM pragma_table_info(?)", [name]).map((one) => String(one["name"]));
      const table = { ...SEQUENCE, name, columns: columns.map((column) => ({ name: column, type: "" })) };
      putRows(to, rowsOf(from, table));
    }
    to.exec("ANALYZE sqlite_master");
  });
}

function putRows(engine: SqlEngine, { table, columns, values }: TableRows): void {
  const into = `INSERT INTO ${quote(table)} (${columns.map(quote).join(", ")}) VALUES`;
  // `all` avoids counting the changed rows.
  for (const cells of values) engine.all(`${into} (${cells.map(placeOf).join(", ")})`, cells.map(valueOf));
}

function rowsOf(engine: SqlEngine, { name: table, columns: own, rowid, isRowidColumn }: SqlTable): TableRows {
  const hidden = rowid === undefined || isRowidColumn ? [] : [{ name: rowid, type: "INTEGER" }];
  const columns = [...hidden, ...own];
  const parts = columns.map(
    ({ name }, i) => `${typeSql(quote(name))} AS t${String(i)}, ${valueSql(quote(name))} AS v${String(i)}`,
  );
  const order = rowid === undefined ? "" : ` ORDER BY ${quote(rowid)}`;
  const rows = engine.all(`SELECT ${parts.join(", ")} FROM ${quote(table)}${order}`);
  const isReal = columns.map(({ type }) => /real|floa|doub/i.test(type));
  const cell = (row: SqlRow, i: number): Cell =>
    cellOf(row[`t${String(i)}`] ?? null, row[`v${String(i)}`] ?? null, isReal[i] === true);
  return {
    table,
    columns: columns.map(({ name }) => name),
    values: rows.map((row) => columns.map((_, i) => cell(row, i))),
  };
}

const NOT_ASCII = "*[^\u0001-\u007f]*";
const IS_ODD = (column: string): string => `(${column} GLOB '${NOT_ASCII}' OR instr(${column}, char(0)))`;
const IS_SMALL = (column: string): string => `${column} BETWEEN -9007199254740991 AND 9007199254740991`;

function typeSql(column: string): string {
  return `CASE typeof(${column}) WHEN 'text' THEN iif(${IS_ODD(column)}, 'text', NULL) WHEN 'integer' THEN
    iif(${IS_SMALL(column)}, NULL, 'integer') WHEN 'null' THEN NULL ELSE typeof(${column}) END`;
}

function valueSql(column: string): string {
  return `CASE typeof(${column}) WHEN 'text' THEN iif(${IS_ODD(column)}, hex(${column}), ${column}) WHEN 'integer' THEN
    iif(${IS_SMALL(column)}, ${column}, CAST(${column} AS TEXT)) WHEN 'blob' THEN hex(${column}) ELSE ${column} END`;
}

function cellOf(type: SqlValue, value: SqlValue, isRealColumn: boolean): Cell {
  if (type === "real") return realCell(Number(value), isRealColumn);
  if (type === "text") return textCell(String(value));
  return type === null ? value : [type as "integer" | "blob", String(value)];
}

function realCell(value: number, isRealColumn: boolean): Cell {
  if (!Number.isFinite(value)) return ["real", value > 0 ? "9e999" : "-9e999"];
  if (Object.is(value, -0)) return ["real", "-0.0"];
  // Such a column makes a REAL of the integer by itself.
  return Number.isSafeInteger(value) && !isRealColumn ? ["real", String(value)] : value;
}

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

function textCell(hex: string): Cell {
  try {
    const bytes = Uint8Array.from({ length: hex.length / 2 }, (_, i) =>
      Number.parseInt(hex.slice(2 * i, 2 * i + 2), 16),
    );
    const text = utf8.decode(bytes);
    return text.includes("\0") ? ["text", hex] : text;
  } catch {
    return ["text", hex];
  }
}

/** In the statement that puts a cell back. */
function placeOf(cell: Cell): string {
  if (!isSpecial(cell)) return "?";
  return { integer: "CAST(? AS INTEGER)", real: "CAST(? AS REAL)", blob: "unhex(?)", text: "CAST(unhex(?) AS TEXT)" }[
    cell[0]
  ];
}

function valueOf(cell: Cell): SqlValue {
  return isSpecial(cell) ? cell[1] : cell;
}

function isSpecial(cell: Cell): cell is SpecialCell {
  return Array.isArray(cell);
}

function hasSequence(engine: SqlEngine): boolean {
  return engine.all("SELECT 1 FROM sqlite_master WHERE name = 'sqlite_sequence'").length > 0;
}
