// The statements that find and create a table of the components, in any schema of a database.
import { readRow, type Query } from "./sql-client.ts";

export interface TableSpec {
  /** Needs no quotes, and may have a schema. */
  readonly name: string;
  readonly columns: string;
  readonly component: string;
  readonly marker: MarkerSpec;
}

/** The row that {@link addMarker} stores, and the circumstances in which it does. */
export interface MarkerSpec {
  /** The column with the marker's text. */
  readonly column: string;
  readonly columns: string;
  /** The values of `columns`, in terms of `marker`. */
  readonly values: string;
  /** True if the statements run in a transaction of the user, which any error would abort. */
  readonly isInUserTransaction: boolean;
  /** True if the component itself repeats a statement after a serialization failure. */
  readonly repeatsConflicts: boolean;
}

/** The transaction or savepoint that has created a table, and was still running. */
export interface Creator {
  readonly id: string;
  /** After a crash or a failover, the server may give the same ID to another transaction. */
  readonly serverLife: string;
}

export interface FoundTable {
  /** As `quote_ident` gives it. */
  readonly schema: string;
  /** Without quotes. */
  readonly schemaName: string;
  readonly oid: number;
  /** True if this role may look for a marker in it. */
  readonly isReadable: boolean;
  /** Set if the asking transaction has created the table. A rollback would remove it. */
  readonly creator: Creator | null;
}

/** The settings of a connection by which it finds a table. */
export interface Session {
  /** The value of {@link formatScope}. */
  readonly scope: string;
  readonly database: string;
  readonly role: string;
  /** The setting `search_path`, as it was written. */
  readonly setting: string;
  /** The names of the schemas that the session searches: those of `setting` that exist, and that the role may use. */
  readonly path: readonly string[];
}

export interface Lookup extends Session {
  /** True if the role may run a `DO` block. */
  readonly mayRunBlocks: boolean;
  /** True if the role may call `pg_stat_get_activity`. */
  readonly maySeeActivity: boolean;
  /** The value of {@link formatDestination}. */
  readonly destination: string;
  /** The oldest first. */
  readonly tables: readonly FoundTable[];
}

export function removeSchema(name: string): string {
  return name.slice(name.indexOf(".") + 1);
}

/** A schema may have any name, but libraries take `?` and `$` for parameters. */
export function addSchema(schema: string, name: string): string {
  const escaped = schema.replace(/[?$\\]/g, (character) => `\\00${character.charCodeAt(0).toString(16)}`);
  return `${escaped === schema ? "" : "U&"}${escaped}.${removeSchema(name)}`;
}

export function formatDefinition({ name, columns }: TableSpec): string {
  return `CREATE TABLE IF NOT EXISTS ${name} (${columns})`;
}

/**
 * `FROM` and `WHERE` for the schemas that have the table. Under `REPEATABLE READ`, `pg_class` lacks a table that is newer than the
 * transaction. `to_regclass` finds that one, but fails for a schema that the role may not use.
 */
function formatSchemasWith(name: string): string {
  const table = removeSchema(name);
  const schemas = table === name ? "NOT pg_is_other_temp_schema(space.oid)" : `nspname || '.${table}' = '${name}'`;
  return `FROM (SELECT oid, nspname FROM pg_namespace
    UNION SELECT to_regnamespace(quote_ident(nspname))::oid, nspname FROM unnest(current_schemas(true)) AS nspname) AS space
  LEFT JOIN pg_class AS class ON relnamespace = space.oid AND relname = '${table}'
  WHERE ${schemas} AND CASE WHEN has_schema_privilege(space.oid, 'USAGE')
    THEN to_regclass(quote_ident(nspname) || '.${table}') IS NOT NULL ELSE class.oid IS NOT NULL END`;
}

/** Changes with each start of the server, and with each recovery from a crash, which resets the statistics. */
const SERVER_LIFE =
  "extract(epoch FROM greatest(pg_postmaster_start_time(), pg_stat_get_bgwriter_stat_reset_time()))::text";

/** A creator keeps its lock until it ends. `xmin` has only the lower 32 bits of its ID, which is that of the transaction or a later one. */
const CREATOR = `CASE WHEN txid_current_if_assigned() IS NOT NULL THEN (
    SELECT json_build_object('id', (txid_current() + ((class.xmin::text::bigint - txid_current()) & 4294967295))::text,
      'serverLife', ${SERVER_LIFE}) FROM pg_locks
    WHERE relation = class.oid AND pid = pg_backend_pid() AND mode = 'AccessExclusiveLock') END`;

/**
 * An expression for a session's *scope*: a text with all that decides which table the session means by `name`. It changes when a table
 * appears on the session's `search_path`. No scope contains another.
 */
export function formatScope(name: string): string {
  const path = `, current_user, current_setting('search_path'), current_schemas(false), to_regclass('${name}')::oid`;
  return `json_build_array(current_database()${name === removeSchema(name) ? path : ""})::text`;
}

/** For the scope of a name without a schema. */
export function parseScope(scope: string): Session {
  const [database, role, setting, path] = JSON.parse(scope) as [string, string, string, string[]];
  return { scope, database, role, setting, path };
}

/** An expression for a session's *destination*: the part of its scope that says to which table its path leads, by whatever way. */
export function formatDestination(name: string): string {
  // `to_regclass` fails for a schema that the role may not use.
  const table = name === removeSchema(name) ? `to_regclass('${name}')::oid` : "NULL";
  return `json_build_array(current_database(), ${table})::text`;
}

/**
 * A transaction learns of new tables only when it locks a relation that it has not locked yet. This function locks one for a moment.
 * `information_schema` needs it, so it is not revoked as those for the size of a table are.
 */
const WITH_FRESH_CATALOG = "FROM pg_relation_is_updatable('pg_catalog.pg_ts_parser', false)";

export async function findScope(query: Query, { name, component }: TableSpec): Promise<string> {
  const rows = await query(`SELECT ${formatScope(name)} AS scope ${WITH_FRESH_CATALOG}`);
  return readRow(rows, { component, columns: { scope: SCOPE } }).scope;
}

export const SCOPE = /^\[/;

/** Finds all tables of a name. It takes no lock on them, and needs no permission. */
export async function findTables(query: Query, { name, component, marker }: TableSpec): Promise<Lookup> {
  const oid = `coalesce(class.oid, to_regclass(quote_ident(nspname) || '.${removeSchema(name)}'))::bigint`;
  const isReadable = `has_schema_privilege(space.oid, 'USAGE') AND EXISTS (SELECT FROM pg_attribute
    WHERE attrelid = class.oid AND attname = '${marker.column}' AND has_column_privilege(attrelid, attnum, 'SELECT'))`;
  // The scope is read first. If a table appears during the statement, the answer is then filed under a scope that is over.
  const rows = await query(`SELECT json_build_object('scope', ${formatScope(name)}, 'tables', array(
  SELECT json_build_object('schema', quote_ident(nspname), 'schemaName', nspname, 'oid', ${oid},
    'isReadable', ${isReadable}, 'creator', ${CREATOR})
  ${formatSchemasWith(name)} ORDER BY class.oid
), 'database', current_database(), 'role', current_user, 'setting', current_setting('search_path'),
'mayRunBlocks', CASE WHEN to_regproc('plpgsql_call_handler') IS NULL THEN false ELSE has_language_privilege('plpgsql', 'USAGE') END,
'maySeeActivity', has_function_privilege('pg_stat_get_activity(integer)', 'EXECUTE'),
'destination', ${formatDestination(name)}, 'path', current_schemas(true))::text AS found ${WITH_FRESH_CATALOG}`);
  return JSON.parse(readRow(rows, { component, columns: { found: /^\{/ } }).found) as Lookup;
}

/** False for a transaction that is still running, was rolled back, or is no longer known. */
export async function hasCommitted(
  query: Query,
  { id, serverLife }: Creator,
  { component }: TableSpec,
): Promise<boolean> {
  const status = `CASE WHEN ${SERVER_LIFE} = $1::text THEN txid_status($2::bigint) END`;
  const rows = await query(`SELECT coalesce(${status}, 'unknown') AS status`, [serverLife, id]);
  return readRow(rows, { component, columns: { status: /./ } }).status === "committed";
}

/** Creates the table in the session's current schema, unless another client has created the first one since `lookup`. */
export async function createTable(query: Query, spec: TableSpec, lookup: Lookup): Promise<void> {
  const isNeeded = lookup.tables.length === 0 ? `NOT EXISTS (SELECT ${formatSchemasWith(spec.name)})` : "true";
  await runAsOnlyCreator(query, spec, `IF ${isNeeded} THEN ${formatDefinition(spec)}; END IF`);
}

/** Waits for a transaction that is creating the table, so that the next lookup finds it. */
export function waitForCreator(query: Query, spec: TableSpec): Promise<void> {
  return runAsOnlyCreator(query, spec, "NULL");
}

async function runAsOnlyCreator(query: Query, { name }: TableSpec, statement: string): Promise<void> {
  const steps = [
    "SET LOCAL client_min_messages = warning",
    // A crash must not undo a table that clients have seen, since they would not create it again.
    "IF current_setting('synchronous_commit') = 'off' THEN SET LOCAL synchronous_commit = on; END IF",
    // All releases take this same lock.
    `PERFORM pg_advisory_xact_lock(hashtext('${name}'))`,
    // The session has cached that the table is missing. It refreshes that cache when it locks a relation that it has not locked yet.
    "PERFORM FROM pg_catalog.pg_conversion LIMIT 0",
    statement,
  ];
  await runBlock(query, steps);
}

/** Waits for the running transactions that write to a table. Statements that get their turn later see all tables that exist by now. */
export function waitForWriters(query: Query, table: string): Promise<void> {
  return runBlock(query, [`LOCK TABLE ${table} IN SHARE MODE`]);
}

export async function runBlock(query: Query, steps: readonly string[]): Promise<void> {
  // Sequelize would rewrite the usual quotes `$$`.
  await query(`DO 'BEGIN ${steps.join("; ").replaceAll("'", "''")}; END'`);
}
