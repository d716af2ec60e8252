// Records in a table that the clients of another schema use it.
//
// A client with `search_path = globex` holds a lock in `acme.faultline_locks`, the only table. A migration then creates
// `globex.faultline_locks`, and a new replica starts. That replica would find an empty table, and grant the lock again. Nor can it simply
// obey every other table, since tenants that always had their own must stay apart. So the first client has left a *marker*, a row that
// names `globex`, in the table of `acme`.
import { readRow, type Query } from "./sql-client.ts";
import { addSchema, type FoundTable, type Lookup, type TableSpec } from "./table-catalog.ts";

const BOOLEAN = /^(?:true|false)$/;

/** No key of a lock looks like this, because its backslashes are escaped. */
function formatMarker(schemaName: string): string {
  return `\\used by schema ${schemaName}`;
}

/** The names in the session's `search_path`, also of schemas that do not exist. */
export function listPathEntries({ setting, role }: Lookup): string[] {
  const entries = (setting.match(/"(?:[^"]|"")*"|[^\s,]+/g) ?? []).map(parseIdentifier);
  return entries.map((entry) => (entry === "$user" ? role : entry));
}

/** The schemas, existing or not, in which a new table would replace this one for the session. */
export function listSchemasAhead(lookup: Lookup, { schemaName }: FoundTable): string[] {
  const { path, role } = lookup;
  const entries = listPathEntries(lookup);
  if (!path.includes(schemaName)) return entries;
  // The default path begins with the role's schema, which hardly any database has. That is no reason for a marker in everybody's table.
  const ahead = entries.slice(0, Math.max(0, entries.indexOf(schemaName)));
  return ahead.filter((entry) => entry !== role || path.includes(role));
}

function parseIdentifier(text: string): string {
  if (text.startsWith('"')) return text.slice(1, -1).replaceAll('""', '"');
  return text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}

interface Marker {
  /** With its schema. */
  readonly table: string;
  readonly schemaName: string;
}

/** @returns True if an earlier transaction has committed that marker. One of the current transaction may still be rolled back. */
export async function addMarker(query: Query, spec: TableSpec, { table, schemaName }: Marker): Promise<boolean> {
  const { column, columns, values } = spec.marker;
  const rows = await query(
    `WITH table_marker AS (SELECT $1::text AS marker), added AS (
  INSERT INTO ${table} (${columns}) SELECT ${values} FROM table_marker ON CONFLICT DO NOTHING
) SELECT EXISTS (SELECT FROM ${table} AS stored, table_marker WHERE stored.${column} = marker AND age(stored.xmin) > 0)::text AS found`,
    [formatMarker(schemaName)],
  );
  return readRow(rows, { component: spec.component, columns: { found: BOOLEAN } }).found === "true";
}

export async function hasMarker(query: Query, spec: TableSpec, { of, within }: MarkerPlace): Promise<boolean> {
  if (!within.isReadable) return false;
  const rows = await query(
    `WITH table_marker AS (SELECT $1::text AS marker)
SELECT EXISTS (SELECT FROM ${addSchema(within.schema, spec.name)} AS stored, table_marker
  WHERE stored.${spec.marker.column}::text = table_marker.marker)::text AS found`,
    [formatMarker(of.schemaName)],
  );
  return readRow(rows, { component: spec.component, columns: { found: BOOLEAN } }).found === "true";
}

interface MarkerPlace {
  /** The table whose schema the marker names. */
  readonly of: FoundTable;
  readonly within: FoundTable;
}
