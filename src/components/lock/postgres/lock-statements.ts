// The statements of PostgresLock. Each is a transaction of its own.
//
// A row stays for good, because it has the key's last fencing token. `owner` is the random token of the last request that was granted,
// and is empty after a release. Times come from `clock_timestamp()`, since `now()` stands still while a statement waits for a row.
//
// A statement that grants or extends has a deadline, in ms of the server's clock, after which it does nothing. It may have waited in a
// network or a pooler until its sender gave up. Its answer has the server's time, from which the next deadline is computed.
//
// A statement names its table before the client knows which connection will run it. So its last parameter lists the scopes and
// destinations for which that table is right. In any other session it does nothing. Its answer has the `scope`, by which the client
// chooses again.
import { formatDestination, formatScope } from "../sql/table-catalog.ts";

export const COMPONENT = "PostgresLock";
export const COLUMNS =
  "key text PRIMARY KEY, owner text NOT NULL, token numeric(20) NOT NULL, expires_at timestamptz NOT NULL";
export const MARKER = {
  column: "key",
  columns: "key, owner, token, expires_at",
  values: "marker, '', 0, clock_timestamp()",
  isInUserTransaction: false,
  repeatsConflicts: true,
};

/** Every statement begins so. The rules of the simulator tell them from a service's own work by this. */
export const STATEMENT_START = "WITH lock_request AS";

const NOW_MS = "floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint";
const NOW_US = "floor(extract(epoch FROM clock_timestamp()) * 1000000)::bigint";
const EXPIRY = "clock_timestamp() + request.ttl * interval '1 millisecond'";
/** The owner of the row `stored`, or `''` if its lock is free. */
const HOLDER = "CASE WHEN stored.expires_at > clock_timestamp() THEN stored.owner ELSE '' END";
/** A crash must not undo a grant or an extension that was confirmed. Like the next settings, this ends with the transaction. */
const COMMIT_DURABLY =
  "CASE current_setting('synchronous_commit') WHEN 'off' THEN set_config('synchronous_commit', 'on', true) END AS durability";
/** Only a warning tells that a commit has stopped waiting for its standby. */
const SHOW_WARNINGS = "set_config('client_min_messages', 'warning', true) AS warnings";

/** The server does not notice that a client has left while it waits for a row, so each abandoned request would keep a backend. */
function limitWaiting(parameter: string): string {
  return `set_config('lock_timeout', ${parameter}, true) AS patience`;
}

export interface Target {
  /** The name in the statement. */
  readonly table: string;
  /** The option `table`. */
  readonly name: string;
  /** If a commit of the lock has waited so many ms for a standby, the statement does nothing, and its row has `stalled`. */
  readonly stallMs: number | undefined;
}

/** The end of `lock_request`, which adds the columns `scope`, `expected`, `stalled` and `admitted`. */
function formatAdmission({ name, stallMs }: Target, parameter: string): string {
  const waiting = `EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep' AND strpos(query, '${STATEMENT_START}') > 0
    AND query_start < clock_timestamp() - ${stallMs} * interval '1 millisecond')`;
  return `scope, expected, stalled, expected AND NOT stalled AS admitted
  FROM (SELECT scope, strpos(listed, scope) > 0 OR strpos(listed, ${formatDestination(name)}) > 0 AS expected,
      ${stallMs === undefined ? "false" : waiting} AS stalled
    FROM (SELECT ${formatScope(name)} AS scope, ${parameter}::text AS listed OFFSET 0) AS settings OFFSET 0) AS session`;
}

const ADMISSION_COLUMNS = "lock_request.scope, lock_request.expected::text, lock_request.stalled::text";

/**
 * Grants a lock whose holder is `former`, which is `''` for a free one. If `owner` has it already, because the first answer was lost,
 * it keeps its token and its time restarts.
 *
 * A new token is at least the server's time in microseconds. So it is above all earlier ones even if the row is outdated or lost, as long
 * as the clock has not gone back.
 *
 * The first comparison lets a waiter get its answer without a write. The second one decides, and has the row locked.
 *
 * Parameters: key, owner, former, above, TTL, deadline, time limit. The row has `now`, the `token` if it was granted, and the `last` one.
 */
export function formatGrant(target: Target): string {
  const { table } = target;
  return `${STATEMENT_START} (
  SELECT $1::text AS key, $2::text AS owner, $3::text AS former, $4::numeric AS above, $5::integer AS ttl, $6::bigint AS deadline,
    ${limitWaiting("$7")}, ${COMMIT_DURABLY}, ${SHOW_WARNINGS}, ${formatAdmission(target, "$8")}
), present AS (
  SELECT ${HOLDER} AS holder, stored.token FROM ${table} AS stored WHERE stored.key = (SELECT key FROM lock_request)
), granted AS (
  INSERT INTO ${table} AS stored (key, owner, token, expires_at)
  SELECT request.key, request.owner, greatest(request.above + 1, ${NOW_US}), ${EXPIRY} FROM lock_request AS request
  WHERE request.admitted AND coalesce((SELECT holder FROM present), '') IN (request.owner, request.former) AND ${NOW_MS} <= request.deadline
  ON CONFLICT (key) DO UPDATE SET
    owner = excluded.owner,
    token = CASE WHEN stored.owner = excluded.owner THEN greatest(stored.token, (SELECT above + 1 FROM lock_request))
      ELSE greatest(stored.token + 1, excluded.token) END,
    expires_at = (SELECT ${EXPIRY} FROM lock_request AS request)
  WHERE ${HOLDER} IN (excluded.owner, (SELECT former FROM lock_request)) AND ${NOW_MS} <= (SELECT deadline FROM lock_request)
  RETURNING stored.token
)
SELECT ${NOW_MS}::text AS now, coalesce(granted.token::text, '') AS token, coalesce((SELECT token FROM present), 0)::text AS last,
  ${ADMISSION_COLUMNS}
FROM lock_request LEFT JOIN granted ON true`;
}

/** Restarts the time of a grant. Parameters: key, owner, TTL, deadline, time limit. The row has `now`, and the `token` if it did. */
export function formatExtend(target: Target): string {
  return `${STATEMENT_START} (
  SELECT $1::text AS key, $2::text AS owner, $3::integer AS ttl, $4::bigint AS deadline, ${limitWaiting("$5")}, ${COMMIT_DURABLY}, ${SHOW_WARNINGS},
    ${formatAdmission(target, "$6")}
), extended AS (
  UPDATE ${target.table} AS stored SET expires_at = ${EXPIRY} FROM lock_request AS request
  WHERE request.admitted AND stored.key = request.key AND ${HOLDER} = request.owner AND ${NOW_MS} <= request.deadline
  RETURNING stored.token
)
SELECT ${NOW_MS}::text AS now, coalesce(extended.token::text, '') AS token, ${ADMISSION_COLUMNS}
FROM lock_request LEFT JOIN extended ON true`;
}

/** Ends a grant, however late. Parameters: key, owner, time limit. The row has the `token` if it did. */
export function formatRelease(target: Target): string {
  return `${STATEMENT_START} (
  SELECT $1::text AS key, $2::text AS owner, ${limitWaiting("$3")}, ${formatAdmission(target, "$4")}
), released AS (
  UPDATE ${target.table} AS stored SET owner = '' FROM lock_request AS request
  WHERE request.admitted AND stored.key = request.key AND ${HOLDER} = request.owner
  RETURNING stored.token
)
SELECT coalesce(released.token::text, '') AS token, ${ADMISSION_COLUMNS} FROM lock_request LEFT JOIN released ON true`;
}

/** Parameter: key. The row has `owner` and `token` if the lock is held. It commits nothing, so no standby keeps it waiting. */
export function formatFindHolder(target: Target): string {
  return `${STATEMENT_START} (SELECT $1::text AS key, ${formatAdmission({ ...target, stallMs: undefined }, "$2")})
SELECT coalesce(stored.owner, '') AS owner, coalesce(stored.token::text, '') AS token, ${ADMISSION_COLUMNS}
FROM lock_request LEFT JOIN ${target.table} AS stored ON stored.key = lock_request.key AND ${HOLDER} <> ''`;
}

/** A table, and one that it has replaced. */
export interface Move {
  readonly table: string;
  readonly former: string;
}

function formatIsLeftBehind(table: string): string {
  return `stored.key = request.key AND NOT EXISTS (SELECT FROM ${table} AS own WHERE own.key = request.key)`;
}

/** Parameter: key. The row has `stays`, which is true if only the former table has that key. */
export function formatFindInFormer({ table, former }: Move): string {
  return `${STATEMENT_START} (SELECT $1::text AS key, 'former table' AS purpose)
SELECT EXISTS (SELECT FROM ${former} AS stored, lock_request AS request WHERE ${formatIsLeftBehind(table)})::text AS stays`;
}

/**
 * Copies a key with its last token from the former table, unless it is held there. The update changes nothing, but makes a concurrent
 * extension look at the row again.
 *
 * Parameters: key, time limit. The row has `stays`, which is true for a key that is held.
 */
export function formatMove({ table, former }: Move): string {
  return `${STATEMENT_START} (SELECT $1::text AS key, 'former table' AS purpose, ${limitWaiting("$2")}), behind AS (
  UPDATE ${former} AS stored SET owner = stored.owner FROM lock_request AS request WHERE ${formatIsLeftBehind(table)}
  RETURNING stored.key, stored.token, stored.expires_at, ${HOLDER} AS holder
), moved AS (
  INSERT INTO ${table} (key, owner, token, expires_at) SELECT key, '', token, expires_at FROM behind WHERE holder = '' ON CONFLICT DO NOTHING
)
SELECT EXISTS (SELECT FROM behind WHERE holder <> '')::text AS stays`;
}

/**
 * Counts this role's backends that have been running a statement on the table for some time. It neither writes nor reads that table, so
 * it does not wait for what they wait for. After `SET ROLE`, or without `track_activities`, only their locks are visible.
 *
 * Parameters: the table without its schema, and that time in ms. The row has `running`.
 */
export const COUNT_RUNNING = `${STATEMENT_START} (SELECT $1::text AS name, $2::bigint * interval '1 millisecond' AS age)
SELECT count(*)::text AS running FROM pg_stat_activity AS backend, lock_request AS request
WHERE datname = current_database() AND usename = session_user AND pid <> pg_backend_pid() AND CASE coalesce(state, 'disabled')
  WHEN 'active' THEN strpos(query, request.name) > 0 AND query_start <= statement_timestamp() - request.age
    AND wait_event_type IS DISTINCT FROM 'Client'
  WHEN 'disabled' THEN pid IN (SELECT pid FROM pg_locks JOIN pg_class ON oid = relation WHERE relname = request.name)
END`;

/**
 * A key or an owner as it is stored: printable ASCII, with `\uXXXX` for a backslash and for any other UTF-16 unit. PostgreSQL refuses
 * NUL and what its encoding lacks, and UTF-8 would make all unpaired surrogates equal.
 */
export function escapeText(text: string): string {
  return text.replace(/[^ -[\]-~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

export function unescapeText(stored: string): string {
  return stored.replace(/\\u([0-9a-f]{4})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}
