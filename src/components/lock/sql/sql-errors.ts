// Finds the error of the server or the socket inside the error of any library.

/** The fields of a library's error that matter here. */
interface ErrorFields {
  readonly message?: unknown;
  readonly code?: unknown;
  readonly cause?: unknown;
  /** Sequelize. */
  readonly original?: unknown;
  /** Prisma. */
  readonly originalCode?: unknown;
  readonly kind?: unknown;
  readonly meta?: { readonly driverAdapterError?: unknown };
}

/** The classes of PostgreSQL's error codes. Those of Node.js, such as `EPIPE`, and of Prisma, such as `P2010`, do not match. */
const SQL_STATE = /^(?:\d[\dA-Z]|F0|HV|P0|XX)[\dA-Z]{3}$/;
const DEPTH_MAX = 8;

/** The error and those that it wraps, the outermost first. */
function listCauses(error: unknown): ErrorFields[] {
  const causes: ErrorFields[] = [];
  for (let next = error; typeof next === "object" && next !== null && causes.length < DEPTH_MAX;) {
    const fields: ErrorFields = next;
    causes.push(fields);
    next = fields.original ?? fields.meta?.driverAdapterError ?? fields.cause;
  }
  return causes;
}

/** The codes of an error and of those that it wraps. */
export function listErrorCodes(error: unknown): string[] {
  const codes = listCauses(error).flatMap(({ code, originalCode, kind }) => [code, originalCode, kind]);
  return codes.filter((code) => typeof code === "string");
}

/** `undefined` for an error that did not come from the server. */
export function findSqlState(error: unknown): string | undefined {
  return listErrorCodes(error).find((code) => SQL_STATE.test(code));
}

/** The innermost message, without the statement and the parameters that Drizzle and Knex put around it. */
export function findReason(error: unknown): string {
  const messages = listCauses(error).flatMap(({ message }) => (typeof message === "string" && message.trim()) || []);
  return (messages.at(-1) ?? listErrorCodes(error).at(-1) ?? String(error)).replace(/^(?:WITH|SELECT|DO) .* - /s, "");
}
