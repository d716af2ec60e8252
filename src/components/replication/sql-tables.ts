import type { SqlEngine, SqlRow } from "../../ports/sql-engine.ts";

/** Table of the state machine itself. */
export const POSITION_TABLE = "_replication_position";

export interface SqlTable {
  readonly name: string;
  /** `shadow`: one in which a virtual table keeps its data. */
  readonly type: "table" | "virtual" | "shadow";
  /** Those that a statement can set: generated ones follow from them. */
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  /** Name of its rowid: a column, or one of SQLite's own names that no column has. */
  readonly rowid?: string;
  readonly isRowidColumn: boolean;
  /** It has a rowid that no name reaches, as its columns have them all. */
  readonly isRowidHidden: boolean;
}

const ROWID_NAMES = ["rowid", "_rowid_", "oid"];

/** Every table but SQLite's own and the state machine's, by name. */
export function tablesOf(engine: SqlEngine): SqlTable[] {
  return engine
    .all("SELECT name, type, wr FROM pragma_table_list WHERE schema = 'main' AND type <> 'view' ORDER BY name")
    .filter(({ name }) => !/^sqlite_/i.test(String(name)) && name !== POSITION_TABLE)
    .map((row) => tableOf(engine, row));
}

function tableOf(engine: SqlEngine, { name, type, wr }: SqlRow): SqlTable {
  // A database that was taken over can have virtual tables whose module this engine lacks.
  if (type === "virtual") return { name: String(name), type, columns: [], isRowidColumn: false, isRowidHidden: false };
  const all = engine.all("SELECT name, type, pk, hidden FROM pragma_table_xinfo(?)", [name ?? null]);
  const table = {
    name: String(name),
    type: type as SqlTable["type"],
    columns: all
      .filter(({ hidden }) => hidden === 0)
      .map((one) => ({ name: String(one["name"]), type: String(one["type"]) })),
  };
  if (wr === 1) return { ...table, isRowidColumn: false, isRowidHidden: false };
  const [key, ...more] = all.filter(({ pk }) => pk !== 0);
  // `INTEGER PRIMARY KEY DESC` looks like one and is none: it has an index.
  const isKey = more.length === 0 && String(key?.["type"]).toLowerCase() === "integer";
  if (isKey && engine.all("SELECT 1 FROM pragma_index_list(?) WHERE origin = 'pk'", [table.name]).length === 0)
    return { ...table, rowid: String(key?.["name"]), isRowidColumn: true, isRowidHidden: false };
  const taken = new Set(all.map((one) => String(one["name"]).toLowerCase()));
  const rowid = ROWID_NAMES.find((one) => !taken.has(one));
  return rowid === undefined
    ? { ...table, isRowidColumn: false, isRowidHidden: true }
    : { ...table, rowid, isRowidColumn: false, isRowidHidden: false };
}

/** Why a snapshot could not carry the present schema; `undefined` when it can. */
export function schemaRefusal(engine: SqlEngine): string | undefined {
  const hidden = tablesOf(engine).find(({ isRowidHidden }) => isRowidHidden);
  return hidden === undefined
    ? undefined
    : `table ${hidden.name} hides its rowid, which a copy needs: leave out one of the columns ${ROWID_NAMES.join(", ")}`;
}

export function quote(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
