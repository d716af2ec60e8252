// Tells the errors that pass by themselves from those that need an operator.
import { FaultlineError } from "../../../ports/errors.ts";
import { findReason, findSqlState, listErrorCodes } from "../sql/sql-errors.ts";
import type { SqlTable } from "../sql/sql-table.ts";

const READ_ONLY_SQL_TRANSACTION = "25006";
const INSUFFICIENT_PRIVILEGE = "42501";
const UNDEFINED_TABLE = "42P01";
const PROTOCOL_VIOLATION = "08P01";
/** serialization_failure and deadlock_detected. */
const CONFLICTS = ["40001", "40P01"];
/** connection_exception, operator_intervention (a shutdown, a start or a cancellation), too_many_connections and lock_not_available. */
const PASSING_STATES = /^(?:08...|57014|57P0[1235]|53300|55P03)$/;
/** PgBouncer gives `protocol_violation` for everything, so only its words tell an outage from a wrong setup. */
const POOLER_OUTAGE = /timeout|crashed|shutting down|no more connections|cannot connect|try again later/i;
const CONNECTION_CODES = [
  // Sockets and name lookups.
  /^E(?:CONN\w+|HOST\w+|NET\w+|AI_AGAIN|PIPE|TIMEDOUT|NOTFOUND)$/,
  // The package `postgres`.
  /^(?:CONNECTION_\w+|\w+_TIMEOUT)$/,
  // Prisma.
  /^(?:DatabaseNotReachable|ConnectionClosed|SocketTimeout)$/,
];
/** `pg`, Knex and Sequelize give these no code. */
const CONNECTION_WORDS = /connection (?:terminated|ended|error)|timeout/i;

/** True if the server rolled the statement back because of another transaction, so that it may succeed at once. */
export function isConflict(error: unknown): boolean {
  return CONFLICTS.includes(findSqlState(error) ?? "");
}

/** True if the server has refused the statement. After any other error, it may have been committed. */
export function isRefusal(error: unknown): boolean {
  const sqlState = findSqlState(error);
  return sqlState !== undefined && !/^(?:08|57)/.test(sqlState);
}

/** True if the backend itself has ended the statement. After any other error, that may still be running. */
export function isAnswer(error: unknown): boolean {
  return findSqlState(error)?.startsWith("08") === false;
}

/** True for the refusal of a standby, or of a session that may not write. */
export function isReadOnly(error: unknown): boolean {
  return findSqlState(error) === READ_ONLY_SQL_TRANSACTION;
}

export function isForbidden(error: unknown): boolean {
  return findSqlState(error) === INSUFFICIENT_PRIVILEGE;
}

export function createTimeoutError(timeoutMs: number): FaultlineError {
  return new FaultlineError(
    "POSTGRES_TIMEOUT",
    `PostgreSQL gave the lock no answer within ${timeoutMs} ms. Check the server, and that the pool has a free connection.`,
    { timeoutMs },
  );
}

/** The error of a library as `POSTGRES_UNAVAILABLE`, which passes by itself, or as `POSTGRES_ERROR`. */
export function explainError(error: unknown, table: SqlTable): FaultlineError {
  if (error instanceof FaultlineError) return error;
  const sqlState = findSqlState(error);
  const reason = findReason(error).replace(/\.$/, "");
  const facts = { table: table.name, sqlState };
  if (isPassing(error))
    return new FaultlineError("POSTGRES_UNAVAILABLE", `the lock cannot use PostgreSQL now: ${reason}.`, facts, {
      cause: error,
    });
  const message = `the lock's statement on ${table.name} failed: ${reason}. ${advise(error, table)}`;
  return new FaultlineError("POSTGRES_ERROR", message, facts, { cause: error });
}

function isPassing(error: unknown): boolean {
  const sqlState = findSqlState(error);
  if (sqlState === PROTOCOL_VIOLATION) return POOLER_OUTAGE.test(findReason(error));
  if (sqlState !== undefined) return PASSING_STATES.test(sqlState) || isConflict(error);
  const hasCode = listErrorCodes(error).some((code) => CONNECTION_CODES.some((pattern) => pattern.test(code)));
  return hasCode || CONNECTION_WORDS.test(findReason(error));
}

function advise(error: unknown, table: SqlTable): string {
  if (isReadOnly(error)) return "Give the lock a pool that leads to the primary, and may write.";
  if (findSqlState(error) === UNDEFINED_TABLE) return "If it was dropped, restore it with its rows.";
  if (!isForbidden(error)) return "Check the settings of the pool, and the columns of that table.";
  const found = table.resolvedName;
  if (found === undefined)
    return `Run "${table.definition}" in a migration, and grant this role SELECT, INSERT and UPDATE on it.`;
  if (findReason(error).includes("row-level security"))
    return `The lock needs all rows: run "CREATE POLICY faultline ON ${found} TO role_name USING (true)" for this role.`;
  return (
    `Grant this role SELECT, INSERT and UPDATE on ${found}, and USAGE on its schema. ` +
    "If its locks are meant to be separate, give it another name in the option table."
  );
}
