import { createHash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { POSITION_TABLE, quote } from "../components/replication/sql-tables.ts";
import { SqlError } from "../ports/sql-engine.ts";
import type { SqliteDriver, StoredValue } from "./sqlite-values.ts";

type Row = Readonly<Record<string, StoredValue>>;

/** Time after which other work gets a turn. */
const STEP_MS = 10;
/** SQLite limits the depth of an expression to 1,000. */
const COLUMNS_PER_VALUE = 100;

const OBJECTS = `SELECT type, name, sql, rootpage > 0 AS isStored FROM sqlite_master
  WHERE (name NOT LIKE 'sqlite\\_%' ESCAPE '\\' OR name = 'sqlite_sequence') AND name <> '${POSITION_TABLE}' ORDER BY name, type`;

/**
 * SHA-256 of a database's schema and rows, with their rowids. The position and the planner's statistics are left out.
 *
 * @throws {SqlError} for a damaged file.
 */
export async function digestDatabase(driver: SqliteDriver): Promise<string> {
  const hash = createHash("sha256");
  let stepEnd = performance.now() + STEP_MS;
  try {
    for (const { type, name, sql, isStored } of [...rowsOf(driver, OBJECTS)]) {
      // A copy can have this table without rows, or lack it.
      if (name !== "sqlite_sequence") hash.update(`\0${String(sql)}\0`);
      if (type !== "table" || Number(isStored) === 0) continue;
      for (const row of rowsOf(driver, selectRows(driver, String(name)))) {
        for (const bytes of Object.values(row)) hash.update(bytes as Uint8Array);
        if (performance.now() < stepEnd) continue;
        await nextTurn();
        stepEnd = performance.now() + STEP_MS;
      }
    }
  } catch (error) {
    throw new SqlError("read all rows", error instanceof Error ? error.message : String(error), { cause: error });
  }
  return hash.digest("hex");
}

/** A hash of each row that a user has stored, with the name of its table. */
export function* hashRows(driver: SqliteDriver): Generator<string> {
  for (const { type, name, isStored } of [...rowsOf(driver, OBJECTS)]) {
    if (type !== "table" || Number(isStored) === 0 || name === "sqlite_sequence") continue;
    for (const row of rowsOf(driver, selectRows(driver, String(name)))) {
      const hash = createHash("sha256").update(String(name));
      for (const bytes of Object.values(row)) hash.update(bytes as Uint8Array);
      yield hash.digest("base64");
    }
  }
}

function* rowsOf(driver: SqliteDriver, sql: string): Generator<Row> {
  const statement = driver.prepare(sql, false);
  try {
    yield* statement.iterate?.() ?? statement.all([]);
  } finally {
    statement.close();
  }
}

/** A query for the rows of a table in stored order, as bytes that no two different rows share. */
function selectRows(driver: SqliteDriver, table: string): string {
  const literal = `'${table.replaceAll("'", "''")}'`;
  const columns = [...rowsOf(driver, `SELECT name, hidden FROM pragma_table_xinfo(${literal})`)];
  const names = columns.map(({ name }) => String(name).toLowerCase());
  const [info] = [...rowsOf(driver, `SELECT wr FROM pragma_table_list(${literal}) WHERE schema = 'main'`)];
  const rowids = Number(info?.["wr"]) === 1 ? [] : ["rowid", "_rowid_", "oid"].filter((one) => !names.includes(one));
  const stored = columns.filter(({ hidden }) => Number(hidden) === 0).map(({ name }) => quote(String(name)));
  const cells = [...rowids.slice(0, 1), ...stored].map(
    (one) =>
      `CASE typeof(${one}) WHEN 'text' THEN length(CAST(${one} AS BLOB)) || ':' || ${one} ELSE quote(${one}) END || ','`,
  );
  const values: string[] = [];
  for (let at = 0; at < cells.length; at += COLUMNS_PER_VALUE)
    values.push(`CAST(${cells.slice(at, at + COLUMNS_PER_VALUE).join(" || ")} AS BLOB) AS v${at}`);
  return `SELECT ${values.join(", ")} FROM ${quote(table)} NOT INDEXED`;
}
