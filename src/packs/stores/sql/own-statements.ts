// Names the statements of Faultline's own components, whose SQL the user has not written.
import { STATEMENT_START } from "../../../components/lock/postgres/lock-statements.ts";

const MARKER_BLOCK = "DO 'BEGIN DECLARE marker text = convert_from(";

/** The start of each statement, a further part that tells it from others, and its name. The first that fits counts. A record has only 200 characters of a statement. */
const NAMES = [
  [STATEMENT_START, "'former table'", "PostgresLock's lookup in its former table"],
  [STATEMENT_START, "AS former", "PostgresLock's acquire"],
  [STATEMENT_START, "AS ttl", "PostgresLock's extend"],
  [STATEMENT_START, "$2::text AS owner", "PostgresLock's release"],
  [STATEMENT_START, "AS age", "PostgresLock's backend count"],
  [STATEMENT_START, "", "PostgresLock's holder lookup"],
  ["SELECT json_build_object('scope'", "json_build_array(current_database()", "Faultline's table lookup"],
  ["SELECT json_build_array(current_database()", "", "Faultline's table lookup"],
  [MARKER_BLOCK, "", "Faultline's table set-up"],
  // The marker of 0.11.0, in stored runs.
  ["WITH table_marker AS", "INSERT INTO", "Faultline's table set-up"],
  ["WITH table_marker AS", "", "Faultline's table lookup"],
  ["SELECT coalesce(CASE WHEN extract(", "pg_stat_get_bgwriter_stat_reset_time()", "Faultline's table lookup"],
  ["DO 'BEGIN SET LOCAL", "client_min_messages = warning; IF current_setting(", "Faultline's table set-up"],
] as const;

/** The body of a block is a literal. Masked as usual, the block that writes a marker would be of one kind with the user's blocks. */
export function findOwnKind(sql: string): string | undefined {
  return sql.startsWith(MARKER_BLOCK) ? "DO table_marker" : undefined;
}

export function nameOwnStatement(sql: string): string | undefined {
  return NAMES.find(([start, part]) => sql.startsWith(start) && sql.includes(part))?.[2];
}
