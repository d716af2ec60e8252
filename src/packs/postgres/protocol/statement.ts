import type { Access } from "../../../trace/calls/access.ts";
import type { CallAnswer, CallDetails, CallRequest, CallSecret, Fate, Footprint } from "../../../trace/calls/call.ts";
import { truncate } from "../../../trace/decoder.ts";
import { decodeValue, type ServerError } from "./messages.ts";
import { abbreviate, findAccesses } from "./sql-access.ts";
import { findColumnValues } from "./sql-secrets.ts";
import { findAssignment, findSubject, inlineParameters, isReading } from "./sql-subject.ts";
import { cutStatements, normalizeSql } from "./sql-text.ts";
import { findFootprint } from "./sql-footprint.ts";

export const ROWS_MAX = 5;
/** Length of a parameter or a column for people. */
const VALUE_MAX = 200;
const PARAMETERS_SHOWN = 20;
/** Classes of SQLSTATE that show a server or a connection in trouble, and the error of a transaction that was never rolled back. */
const FAILURE = /^(08|28|3D|53|57|58|XX|25P0[234]|25006)/;
/** Duplicate, excluded and foreign keys, deadlocks and serialization failures, and objects that another session created first. */
const CONFLICT = /^(23505|23P01|23503|23001|40001|40P01|40002|42P0[467]|42710)$/;
/** A cancelled statement, and the time limits of idle sessions and of transactions. */
const TIMEOUT = /^(57014|57P05|25P0[34])$/;
/** A server that starts, stops, or has no free connection. */
const UNAVAILABLE = /^(57P0[123]|53300)$/;
const WAITS = /\bpg_(sleep\w*|advisory_(xact_)?lock\w*)\s*\(/i;

type Values = readonly (string | null)[];

/** A statement with its parameters, or all statements of one simple query. */
export class Statement implements CallRequest {
  readonly sql: string;
  readonly offset: number;
  isPartial = false;
  isTentative = false;
  commits: readonly CallRequest[] | undefined;
  fate: Fate | undefined;
  resolves: CallRequest["resolves"];
  readonly #values: Values;
  #parts: readonly Statement[] | undefined;
  #operation: string | undefined;

  constructor(sql: string, values: Values = [], offset = 0) {
    this.sql = sql;
    this.#values = values;
    this.offset = offset;
  }

  /** Such as `UPDATE accounts SET balance = $2 WHERE id = $1 [7, 950]`. */
  get operation(): string {
    if (this.#operation !== undefined) return this.#operation;
    const shown = formatValues(this.#values.slice(0, PARAMETERS_SHOWN)).map((value) => value ?? "NULL");
    if (this.#values.length > PARAMETERS_SHOWN) shown.push("…");
    return (this.#operation = normalizeSql(this.sql) + (shown.length === 0 ? "" : ` [${shown.join(", ")}]`));
  }

  /** Only a simple query can have several statements, so they have no parameters. */
  get parts(): readonly Statement[] | undefined {
    this.#parts ??= /;\s*\S/.test(this.sql) ? cutStatements(this.sql).map((sql) => new Statement(sql)) : [];
    return this.#parts.length > 1 ? this.#parts : undefined;
  }

  get kind(): string {
    return normalizeSql(this.sql, true);
  }

  get mayWait(): boolean {
    return WAITS.test(this.sql);
  }

  get summary(): string {
    return inlineParameters(normalizeSql(this.sql), formatValues(this.#values));
  }

  get brief(): string {
    return abbreviate(this.summary);
  }

  get accesses(): readonly Access[] {
    return findAccesses(this.summary);
  }

  get control(): CallRequest["control"] {
    const { operation } = this;
    if (/^(COMMIT|END)\b(?! PREPARED)|; COMMIT$/i.test(operation))
      return /^(BEGIN|START)\b/.test(operation) ? undefined : "commit";
    if (/^(BEGIN|START TRANSACTION)\b/.test(operation)) return "begin";
    return /^(ROLLBACK|ABORT)( WORK| TRANSACTION)?$/i.test(operation) ? "rollback" : undefined;
  }

  get assigns(): CallRequest["assigns"] {
    return findAssignment(this.summary);
  }

  get change(): CallRequest["change"] {
    return /^INSERT /i.test(this.operation) ? "creates" : undefined;
  }

  get isRead(): boolean {
    return isReading(normalizeSql(this.sql));
  }

  get subject(): CallRequest["subject"] {
    return findSubject(normalizeSql(this.sql), formatValues(this.#values));
  }

  get footprint(): Footprint {
    return findFootprint(this.kind);
  }

  get details(): CallDetails {
    return { text: this.sql, parameters: formatValues(this.#values) };
  }

  findSecrets(answer?: Pick<CallAnswer, "details">): CallSecret[] {
    const { columns = [], rows = [] } = (answer?.details ?? {}) as { columns?: string[]; rows?: Values[] };
    const read = rows.flatMap((row) => columns.map((name, i) => ({ name, value: row[i] ?? "" })));
    return [...findColumnValues(this.sql, (n) => this.field(`$${n}`)), ...read];
  }

  /** `$1` and so on, or `args.N`, counted from 0. */
  field(name: string): string | undefined {
    const decode = (value: string | null): string => (value === null ? "NULL" : decodeValue(value));
    if (name === "") return JSON.stringify([normalizeSql(this.sql), ...this.#values.map(decode)]);
    const [, fromOne, fromZero] = /^(?:\$(\d+)|args\.(\d+))$/.exec(name) ?? [];
    const value = this.#values[fromOne === undefined ? Number(fromZero) : Number(fromOne) - 1];
    return value === undefined ? undefined : decode(value);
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
  const { tags, columns, rows, error, undone } = reply;
  const tag = tags.at(-1);
  const count = /\d+$/.exec(tag ?? "")?.[0];
  const shown = rows.map(formatValues);
  const details: CallDetails = {
    ...(tag !== undefined && { tag }),
    ...(count !== undefined && { rowCount: Number(count) }),
    ...(rows.length > 0 && { rows: shown, ...(columns && { columns }) }),
    ...(error && { sqlstate: error.sqlstate, message: error.message }),
    ...(transaction && { transaction }),
  };
  if (error !== undefined)
    return { request, text: truncate(`${error.sqlstate} ${error.message}`), ...classifyError(error), details };
  if (undone !== undefined) return { request, text: undone, outcome: "rejected", details };
  const text = truncate(describeResult(tags, shown));
  // The COMMIT of a failed transaction answers ROLLBACK.
  const isUndone = request.commits !== undefined && !tags.includes("COMMIT");
  const changesNothing = tags.length > 0 && tags.every((one) => /^(INSERT 0|UPDATE|DELETE|MERGE) 0$/.test(one));
  return { request, text, outcome: isUndone || changesNothing ? "rejected" : "ok", details };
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
  return UNAVAILABLE.test(sqlstate) ? { outcome, isUnavailable: true } : { outcome };
}

/** Such as `SELECT 2: (7, 950), (8, 1050)`. */
export function describeResult(tags: readonly string[], rows: readonly Values[]): string {
  const shown = rows.map((row) => `(${row.map((value) => value ?? "NULL").join(", ")})`).join(", ");
  return `${tags.join("; ") || (shown === "" ? "ok" : "rows")}${shown === "" ? "" : `: ${shown}`}`;
}

export function formatValues(values: Values): Values {
  // A character has at most four bytes. The cut may fall inside the last one, which is then dropped.
  const cut = (bytes: string): string =>
    bytes.length > 4 * VALUE_MAX ? bytes.slice(0, 4 * VALUE_MAX + 8).replace(/[\xc0-\xff][\x80-\xbf]*$/, "") : bytes;
  return values.map((bytes) => (bytes === null ? null : truncate(decodeValue(cut(bytes)), VALUE_MAX)));
}
