// The meaning of a response: its outcome, and its words for people.
import type { CallAnswer, CallDetails, CallRequest } from "../../../../trace/calls/call.ts";
import { truncate } from "../../../../trace/decoder.ts";
import { describeResult, formatValues } from "../../sql/values.ts";
import type { ServerError } from "./packets.ts";
import type { Response, Result } from "./response.ts";
import { Statement } from "./statement.ts";

export const DEADLOCK = 1213;
export const LOCK_WAIT_TIMEOUT = 1205;
export const SYNTAX_ERROR = 1064;
/** A row that has changed since the snapshot, with MariaDB's `innodb_snapshot_isolation`. */
export const RECORD_CHANGED = 1020;
const DUPLICATE = [1022, 1062, 1586];
/** Foreign keys, NOWAIT, and objects that another session created first. */
const CONFLICT = [RECORD_CHANGED, 1216, 1217, 1451, 1452, 3572, 1007, 1050, 1060, 1061];
/** An interrupted statement, and the time limits of statements and of idle sessions. */
const TIMEOUT = [LOCK_WAIT_TIMEOUT, 1317, 1969, 3024, 4031];
/** A server that stops, or has no free connection. */
const UNAVAILABLE = [1040, 1053, 1203, 1226];
/** Errors of the disk, of memory and of a commit; a server that only reads; too many prepared statements. */
const FAILURE = [1021, 1026, 1030, 1114, 1037, 1038, 1041, 1180, 1290, 1792, 1836, 1461];
const COUNTED = /^(INSERT|REPLACE|UPDATE|DELETE|LOAD)$/;

/** A statement that the server has completed. */
export interface Completion {
  readonly statement: Statement;
  /** Its last one. A procedure returns rows before it. */
  readonly result: Result;
}

/** Gives each result of a response to its statement. */
export function listCompletions(request: Statement, { results }: Response): Completion[] {
  const parts = request.parts ?? [request];
  const completions: Completion[] = [];
  for (const result of results) {
    const statement = parts[completions.length];
    if (statement !== undefined && (result.fields.length === 0 || statement.verb !== "CALL"))
      completions.push({ statement, result });
  }
  return completions;
}

export function hasChangedNothing({ statement, result }: Completion): boolean {
  return result.count === 0 && COUNTED.test(statement.verb);
}

/** @param isInTransaction  The state of the connection after the response. */
export function createAnswer(request: CallRequest, response: Response, isInTransaction: boolean): CallAnswer {
  const { results, error } = response;
  const completions = request instanceof Statement ? listCompletions(request, response) : [];
  const tags = completions.map(formatTag);
  const last = completions.at(-1)?.result;
  const { fields = [], rows = [] } = results.findLast((result) => result.fields.length > 0) ?? {};
  const shown = rows.map(formatValues);
  const tag = tags.at(-1);
  const insertId = last?.insertId ?? 0;
  const details: CallDetails = {
    ...(tag !== undefined && { tag }),
    ...(last !== undefined && /\d$/.test(tag ?? "") && { rowCount: last.count }),
    ...(insertId > 0 && { insertId }),
    ...(rows.length > 0 && { rows: shown, columns: fields.map(({ name }) => name) }),
    ...(error && { errno: error.errno, sqlstate: error.sqlstate, message: error.message }),
    transaction: isInTransaction ? "open" : "idle",
  };
  if (error !== undefined)
    return { request, text: truncate(`${error.errno} ${error.message}`), ...classifyError(error, request), details };
  const text = truncate(describeResult(tags, shown));
  const outcome = completions.length > 0 && completions.every(hasChangedNothing) ? "rejected" : "ok";
  return { request, text, outcome, details };
}

/** Such as `UPDATE 1`. */
function formatTag({ statement: { verb, role }, result: { fields, count } }: Completion): string {
  if (COUNTED.test(verb)) return `${verb} ${count}`;
  return fields.length > 0 ? `SELECT ${count}` : role === "begin" ? "BEGIN" : verb || "ok";
}

function classifyError({ errno, isFatal }: ServerError, request: CallRequest): Omit<CallAnswer, "request" | "text"> {
  // MariaDB has one number for NOWAIT and for the time limit. A fault that stops the holder causes only the latter.
  const isLocked = errno === LOCK_WAIT_TIMEOUT && /\bNOWAIT\b/.test(request.kind);
  if (isLocked || CONFLICT.includes(errno)) return { outcome: "rejected", isConflict: true };
  // The second is a deadlock of GET_LOCK.
  if (errno === DEADLOCK || errno === 3058) return { outcome: "rejected", isConflict: true, conflict: "deadlock" };
  if (DUPLICATE.includes(errno)) return { outcome: "rejected", isConflict: true, conflict: "duplicate" };
  if (TIMEOUT.includes(errno)) return { outcome: "failed", isTimeout: true };
  if (UNAVAILABLE.includes(errno)) return { outcome: "failed", isUnavailable: true };
  return isFatal || FAILURE.includes(errno) ? { outcome: "failed" } : { outcome: "rejected", isError: true };
}
