// The statements that find and create a table of the components, in any schema of a database.
import { readRow, type Query } from "./sql-client.ts";

export interface TableSpec {
  /** Needs no quotes, and may have a schema. */
  readonly name: string;
  readonly columns: string;
  readonly component: string;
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
  /** Set if the asking transaction has created the table. A rollback would remove it. */
  readonly creator: Creator | null;
}

export interface Lookup {
  readonly database: string;
  /** The schemas of the session's `search_path`, quoted in the same way. */
  readonly path: readonly string[];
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
  const scope = table === name ? "NOT pg_is_other_temp_schema(space.oid)" : `nspname || '.${table}' = '${name}'`;
  return `FROM pg_namespace AS space LEFT JOIN pg_class AS class ON relnamespace = space.oid AND relname = '${table}'
  WHERE ${scope} AND CASE WHEN has_schema_privilege(space.oid, 'USAGE')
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

/** Finds all tables of a name. It takes no lock on them, and needs no permission. */
export async function findTables(query: Query, { name, component }: TableSpec): Promise<Lookup> {
  const rows = await query(`SELECT json_build_object('tables', array(
  SELECT json_build_object('schema', quote_ident(nspname), 'creator', ${CREATOR})
  ${formatSchemasWith(name)} ORDER BY nspname
), 'database', current_database(), 'path', array(SELECT quote_ident(unnest(current_schemas(true)))))::text AS found`);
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
  // Sequelize would rewrite the usual quotes `$$`.
  await query(`DO 'BEGIN ${steps.join("; ").replaceAll("'", "''")}; END'`);
}
