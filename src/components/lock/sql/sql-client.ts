// The user's own client of PostgreSQL, behind one function.
import { FaultlineError } from "../../../ports/errors.ts";
import { describe, OptionChecks } from "../../../ports/option-checks.ts";

/**
 * Runs a statement, and gives its rows unchecked. {@link readRow} checks them.
 *
 * Every statement of the components is written so that any library can run it. It uses each parameter once and in order, has no `?`
 * and no other `$`, and gives only columns of type `text` whose names are one word.
 */
export type Query = (text: string, values?: readonly string[]) => Promise<readonly unknown[]>;

/**
 * A connection or a pool of PostgreSQL: that of `pg`, that of `postgres`, or a function that runs a statement with the
 * parameters `$1`, `$2` and gives its rows, for any other library.
 */
export type SqlClient =
  | { query(text: string, values: string[]): Promise<{ readonly rows: readonly unknown[] }> }
  | { unsafe(text: string, values: string[]): PromiseLike<readonly unknown[]> }
  | ((text: string, values: string[]) => PromiseLike<readonly unknown[]>);

type Run = (text: string, values: string[]) => PromiseLike<unknown>;

const EXPECTED = "a client of pg or postgres, or a function that runs a statement of PostgreSQL and gives its rows";
const ADAPTERS = "docs/components/postgres.md has adapters for Drizzle, Prisma, Knex, Kysely and Sequelize";
/** Knex says this of a statement without `?`, before it sends anything. */
const KNEX_REFUSAL = /^Expected \d+ bindings, saw 0$/;

/** @param option  The name under which the component was given this client. */
export function toQuery(client: SqlClient, component: string, option = "client"): Query {
  const check = new OptionChecks(component);
  const { query, unsafe, escapeId, queryBuilder, getQueryInterface } = Object(client) as Record<string, unknown>;
  if (typeof escapeId === "function") throw check.invalid(option, `${EXPECTED}; MySQL is not supported`, client);
  // Knex itself is a function, and Sequelize has a method `query`, but both take other arguments.
  const needsAdapter = typeof queryBuilder === "function" || typeof getQueryInterface === "function";
  const method = [unsafe, query, client].find((found) => typeof found === "function") as Run | undefined;
  if (method === undefined || needsAdapter) throw check.invalid(option, `${EXPECTED} (${ADAPTERS})`, client);
  return async (text, values = []) => {
    let result: unknown;
    try {
      result = await method.call(client, text, [...values]);
    } catch (error) {
      if (!KNEX_REFUSAL.test(String((Object(error) as Partial<Error>).message))) throw error;
      result = await method.call(client, text.replace(/\$\d+/g, "?"), [...values]);
    }
    const rows: unknown = Array.isArray(result) ? result : (Object(result) as { rows?: unknown }).rows;
    if (!Array.isArray(rows)) throw unreadableAnswer(component, "a list of rows", describe(result));
    return rows as unknown[];
  };
}

export interface RowShape<Column extends string> {
  readonly component: string;
  /** The pattern of each column's text. */
  readonly columns: Readonly<Record<Column, RegExp>>;
}

export const DIGITS = /^\d+$/;

/** The row of a statement that gives one or none. @throws {FaultlineError} `OPTION_INVALID` for any other answer. */
export function readOptionalRow<Column extends string>(
  rows: readonly unknown[],
  shape: RowShape<Column>,
): Readonly<Record<Column, string>> | undefined {
  return rows.length === 0 ? undefined : readRow(rows, shape);
}

/** The row of a statement that gives exactly one. @throws {FaultlineError} `OPTION_INVALID` for any other answer. */
export function readRow<Column extends string>(
  rows: readonly unknown[],
  { component, columns }: RowShape<Column>,
): Readonly<Record<Column, string>> {
  const [row] = rows;
  const expected = `one row like { ${Object.keys(columns).join(", ")} }`;
  if (Array.isArray(row))
    throw unreadableAnswer(component, expected, "a list in place of a row, as in [rows, metadata]");
  if (rows.length !== 1) throw unreadableAnswer(component, expected, `${rows.length} rows`);
  // The transform `pascal` of postgres gives each name a capital. All our columns are one word in small letters.
  const values = Object.fromEntries(
    Object.entries(Object(row) as object).map(([name, value]) => [name.toLowerCase(), value as unknown]),
  );
  for (const [column, pattern] of Object.entries<RegExp>(columns)) {
    const value = values[column];
    if (typeof value !== "string" || !pattern.test(value))
      throw unreadableAnswer(component, expected, `a row whose ${column} is ${describe(value)}`);
  }
  return values as Record<Column, string>;
}

function unreadableAnswer(component: string, expected: string, got: string): FaultlineError {
  return new FaultlineError(
    "OPTION_INVALID",
    `${component} cannot read the answer of its client; expected ${expected}, but got ${got}. ` +
      `Let the function return only the rows, as plain objects; ${ADAPTERS}.`,
    { option: "client", got },
  );
}
