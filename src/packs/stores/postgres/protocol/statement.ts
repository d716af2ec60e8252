import type { CallAnswer, CallDetails, CallRequest } from "../../../../trace/calls/call.ts";
import { truncate } from "../../../../trace/decoder.ts";
import { SqlStatement } from "../../sql/statement.ts";
import { cutStatements } from "../../sql/text.ts";
import { describeResult, formatValues, type Values } from "../../sql/values.ts";
import type { ServerError } from "./messages.ts";

/** Classes of SQLSTATE that show a server or a connection in trouble, and the error of a transaction that was never rolled back. */
const FAILURE = /^(08|28|3D|53|57|58|XX|25P0[234]|25006)/;
/** Duplicate, excluded and foreign keys, deadlocks and serialization failures, and objects that another session created first. */
const CONFLICT = /^(23505|23P01|23503|23001|40001|40P01|40002|42P0[467]|42710)$/;
/** A cancelled statement, and the time limits of idle sessions and of transactions. */
const TIMEOUT = /^(57014|57P05|25P0[34])$/;
/** A server that starts, stops, or has no free connection. */
const UNAVAILABLE = /^(57P0[123]|53300)$/;
const WAITS = /\bpg_(sleep\w*|advisory_(xact_)?lock\w*)\s*\(/i;

/** A statement with its parameters, or all statements of one simple query. */
export class Statement extends SqlStatement {
  #parts: readonly Statement[] | undefined;

  /** Only a simple query can have several statements, so they have no parameters. */
  get parts(): readonly Statement[] | undefined {
    this.#parts ??= /;\s*\S/.test(this.sql) ? cutStatements(this.sql).map((sql) => new Statement(sql)) : [];
    return this.#parts.length > 1 ? this.#parts : undefined;
  }

  get mayWait(): boolean {
    return WAITS.test(this.sql);
  }
}

/** The server's messages about one request. */
export interface Reply {
  /** Of each statement, such as `UPDATE 1`. */
  readonly tags: string[];
  columns?: readonly string[] | undefined;
  /** The first rows, as bytes. */
  rows: Values[];
  error?: ServerError | undefined;
  /** Why it had no effect although it has no error of its own. */
  undone?: "skipped" | "rolled back";
}

export type TransactionStatus = "idle" | "open" | "failed";

export function createAnswer(request: CallRequest, reply: Reply, transaction?: TransactionStatus): CallAnswer {
  const { tags, rows, error, undone } = reply;
  const shown = rows.map(formatValues);
  const details = createDetails(reply, shown, transaction);
  if (error !== undefined)
    return { request, text: truncate(`${error.sqlstate} ${error.message}`), ...classifyError(error), details };
  if (undone !== undefined) return { request, text: undone, outcome: "rejected", details };
  const text = truncate(describeResult(tags, shown));
  // The COMMIT of a failed transaction answers ROLLBACK.
  const isUndone = request.commits !== undefined && !tags.includes("COMMIT");
  const changesNothing = tags.length > 0 && tags.every((one) => /^(INSERT 0|UPDATE|DELETE|MERGE) 0$/.test(one));
  return { request, text, outcome: isUndone || changesNothing ? "rejected" : "ok", details };
}

/** Every answer has details, so they are assigned: spreading each optional field costs more than decoding the answer. */
function createDetails({ tags, columns, error }: Reply, rows: Values[], transaction?: TransactionStatus): CallDetails {
  const details: Record<string, CallDetails[string]> = {};
  const tag = tags.at(-1);
  const count = /\d+$/.exec(tag ?? "")?.[0];
  if (tag !== undefined) details["tag"] = tag;
  if (count !== undefined) details["rowCount"] = Number(count);
  if (rows.length > 0) details["rows"] = rows;
  if (rows.length > 0 && columns !== undefined) details["columns"] = columns;
  if (error !== undefined) Object.assign(details, { sqlstate: error.sqlstate, message: error.message });
  if (transaction !== undefined) details["transaction"] = transaction;
  return details;
}

export function classifyError({ sqlstate, message, isFatal }: ServerError): Omit<CallAnswer, "request" | "text"> {
  const outcome = isFatal || FAILURE.test(sqlstate) ? "failed" : "rejected";
  // One code stands for NOWAIT and for lock_timeout.
  const isLocked = sqlstate === "55P03";
  if (TIMEOUT.test(sqlstate) || (isLocked && message.includes("timeout")))
    return { outcome: "failed", isTimeout: true };
  if (sqlstate === "40P01") return { outcome, isConflict: true, conflict: "deadlock" };
  if (sqlstate === "23505" || sqlstate === "23P01") return { outcome, isConflict: true, conflict: "duplicate" };
  if (CONFLICT.test(sqlstate) || isLocked) return { outcome, isConflict: true };
  if (UNAVAILABLE.test(sqlstate)) return { outcome, isUnavailable: true };
  return outcome === "rejected" ? { outcome, isError: true } : { outcome };
}
