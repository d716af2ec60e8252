// Records in a table that the clients of another schema use it.
//
// A client with `search_path = globex` holds a lock in `acme.faultline_locks`, the only table. A migration then creates
// `globex.faultline_locks`, and a new replica starts. That replica would find an empty table, and grant the lock again. Nor can it simply
// obey every other table, since tenants that always had their own must stay apart. So the first client has left a *marker*, a row that
// names `globex`, in the table of `acme`.
//
// A marker is only a precaution. It is left out wherever it could fail a request or keep one waiting.
import { readRow, type Query } from "./sql-client.ts";
import { findReason, findSqlState } from "./sql-errors.ts";
import { addSchema, runBlock, type FoundTable, type Session, type TableSpec } from "./table-catalog.ts";

const BOOLEAN = /^(?:true|false)$/;
/** A conflict of transactions, a lack of resources, lock_not_available, a standby, and undefined_table. */
const PASSING = /^(?:40...|53...|55P03|25006|42P01)$/;
/** connection_exception and operator_intervention, which are not about the marker. */
const INTERRUPTION = /^(?:08|57)/;
/** Enough for another client to commit the same marker. */
const WAIT_MS_MAX = 10;
/** The setting in which a block leaves its result, until the transaction ends. It has an {@link Attempt} for each marker, as JSON. */
const ATTEMPTS = "faultline.marker_attempts";

/** No key of a lock looks like this, because its backslashes are escaped. */
function formatMarker(schemaName: string): string {
  return `\\used by schema ${schemaName}`;
}

/** The names in the session's `search_path`, also of schemas that do not exist. */
export function listPathEntries({ setting, role }: Session): string[] {
  const entries = (setting.match(/"(?:[^"]|"")*"|[^\s,]+/g) ?? []).map(parseIdentifier);
  return entries.map((entry) => (entry === "$user" ? role : entry));
}

/** The schemas, existing or not, in which a new table would replace this one for the session. */
export function listSchemasAhead(session: Session, { schemaName }: FoundTable): string[] {
  const { path, role } = session;
  const entries = listPathEntries(session);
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

export type MarkerResult =
  | { readonly type: "committed" }
  /** A running transaction has written it, or an obstacle may pass. A later request tries again. */
  | { readonly type: "pending" }
  | { readonly type: "omitted"; readonly reason: string };

type Attempt = "found" | "added" | { readonly sqlState: string; readonly reason: string };

/** Rejects only if the connection fails, or the statement is cancelled. It needs a role that may run a `DO` block. */
export function addMarker(query: Query, spec: TableSpec, marker: Marker): Promise<MarkerResult> {
  return spec.marker.isInUserTransaction ? addInUserTransaction(query, spec, marker) : addAlone(query, spec, marker);
}

async function addAlone(query: Query, spec: TableSpec, marker: Marker): Promise<MarkerResult> {
  // The commit does not wait for a standby. That of the next write does, and includes it.
  const steps = `SET LOCAL synchronous_commit = local; ${formatInsert(spec, marker)}`;
  try {
    await runBlock(query, [`${formatVariables(marker)} BEGIN ${steps}; END`]);
    return { type: "committed" };
  } catch (error) {
    const sqlState = findSqlState(error);
    if (sqlState === undefined || INTERRUPTION.test(sqlState)) throw error;
    return judgeFailure(sqlState, findReason(error));
  }
}

/** The block catches its own errors. A savepoint would also roll back what the user sends on that connection meanwhile. */
async function addInUserTransaction(query: Query, spec: TableSpec, marker: Marker): Promise<MarkerResult> {
  const id = toHex(JSON.stringify([marker.table, marker.schemaName]));
  const attempts = `coalesce(nullif(current_setting('${ATTEMPTS}', true), ''), '{}')`;
  // A transaction tries once. At a second try it would find its own marker, which a rollback may still remove.
  await runBlock(query, [
    `${formatVariables(marker)} user_timeout text = current_setting('lock_timeout'); attempts jsonb = ${attempts};
BEGIN
  IF attempts ->> '${id}' IS NOT NULL THEN RETURN; END IF;
  BEGIN
    ${formatInsert(spec, marker)};
    EXECUTE 'SET LOCAL lock_timeout = ' || quote_literal(user_timeout);
  EXCEPTION WHEN OTHERS THEN attempt = jsonb_build_object('sqlState', SQLSTATE, 'reason', SQLERRM);
  END;
  EXECUTE 'SET LOCAL ${ATTEMPTS} = ' || quote_literal(attempts || jsonb_build_object('${id}', attempt));
END`,
  ]);
  const rows = await query(`WITH table_marker AS (SELECT ${attempts} AS attempts) SELECT attempts FROM table_marker`);
  const row = readRow(rows, { component: spec.component, columns: { attempts: /^\{/ } });
  const attempt = (JSON.parse(row.attempts) as Record<string, Attempt | undefined>)[id];
  if (typeof attempt === "object") return judgeFailure(attempt.sqlState, attempt.reason);
  return { type: attempt === "found" ? "committed" : "pending" };
}

function judgeFailure(sqlState: string, reason: string): MarkerResult {
  return PASSING.test(sqlState) ? { type: "pending" } : { type: "omitted", reason };
}

/** A block takes no parameters, and libraries would take a `?` or `$` in a name for one. */
function formatVariables({ schemaName }: Marker): string {
  const marker = `convert_from(decode('${toHex(formatMarker(schemaName))}', 'hex'), 'UTF8')`;
  return `DECLARE marker text = ${marker}; row_type oid; attempt jsonb = to_jsonb('found'::text);`;
}

function toHex(text: string): string {
  return Array.from(new TextEncoder().encode(text), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** The steps of PL/pgSQL that insert a missing marker, or raise the reason why they do not. */
function formatInsert({ marker: row }: TableSpec, { table }: Marker): string {
  const exists = `EXISTS (SELECT FROM ${table} AS stored WHERE stored.${row.column}::text = marker)`;
  // Even a read can make another serializable transaction fail.
  const refuseSerializable = `IF current_setting('transaction_isolation') = 'serializable' THEN
    RAISE 'it could cause serialization failures under SERIALIZABLE'; END IF`;
  // A transaction of the user keeps its locks for long, so it does not wait for the marker of another even for a moment.
  const takeTurn = `IF NOT pg_try_advisory_xact_lock(hashtextextended(marker, row_type::bigint)) THEN RAISE lock_not_available; END IF`;
  const insert = [
    `row_type = pg_typeof(NULL::${table})`,
    // The table is newer than the snapshot of this transaction.
    "IF NOT EXISTS (SELECT FROM pg_class WHERE reltype = row_type) THEN RAISE serialization_failure; END IF",
    // A trigger may take further locks, or fail only at the commit, as a deferred constraint does. A view may hide one.
    // 4 is TRIGGER_TYPE_INSERT.
    `IF NOT EXISTS (SELECT FROM pg_class WHERE reltype = row_type AND relkind = 'r' AND NOT relhasrules
      AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = pg_class.oid AND tgtype & 4 > 0)) THEN
      RAISE 'that is not a plain table, or it has a trigger, a rule or a foreign key'; END IF`,
    ...(row.isInUserTransaction ? [takeTurn] : []),
    `INSERT INTO ${table} (${row.columns}) VALUES (${row.values}) ON CONFLICT DO NOTHING`,
    `IF NOT ${exists} THEN RAISE 'it conflicts with another row'; END IF`,
    "attempt = to_jsonb('added'::text)",
  ];
  return [
    `SET LOCAL lock_timeout = ${WAIT_MS_MAX}`,
    ...(row.repeatsConflicts ? [] : [refuseSerializable]),
    `IF NOT ${exists} THEN ${insert.join("; ")}; END IF`,
  ].join("; ");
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
