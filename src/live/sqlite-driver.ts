import { copyDatabase } from "../components/replication/sqlite-state-machine.ts";
import { type SqlEngine, SqlError, type SqlParameter, type SqlRow } from "../ports/sql-engine.ts";
import { isWord, type SqlToken, sqlTokens, sqlVerb, statementEnd } from "../ports/sql-text.ts";
import { SqliteClock } from "./sqlite-clock.ts";
import { SqliteConnection, type SqliteConnectionOptions } from "./sqlite-connection.ts";
import { SqliteFile } from "./sqlite-file.ts";
import { allOnce, guarded, plainRow, type SqliteDriver, storedValue, type StoredValue } from "./sqlite-values.ts";

/** Statements whose texts are remembered. */
const TEXTS_MAX = 500;

export interface SqliteEngineOptions extends SqliteConnectionOptions {
  /** Runs after the engine has closed. */
  readonly onClosed?: () => void;
}

/**
 * {@link SqlEngine} on one of the packages, with WAL and a sync for each commit.
 *
 * @throws {SqlError} if the database does not support WAL mode (one in memory does not). It is closed then.
 */
export function sqliteEngine(driver: SqliteDriver, options: SqliteEngineOptions): SqlEngine {
  const connection = new SqliteConnection(driver, options);
  return new DriverSqlEngine(connection, connection, options.onClosed);
}

class DriverSqlEngine implements SqlEngine {
  readonly #drivers: Pick<SqliteConnection, "driver" | "reader">;
  /** Absent in an engine that only lends its methods to a connection of another owner. */
  readonly #connection: SqliteConnection | undefined;
  readonly #onClosed: (() => void) | undefined;
  readonly #texts = new Map<string, StatementText>();
  #clock: SqliteClock | undefined;
  #file: SqliteFile | undefined;
  #isInTransaction = false;
  #isReading = false;
  #isClosed = false;

  constructor(
    drivers: Pick<SqliteConnection, "driver" | "reader">,
    connection?: SqliteConnection,
    onClosed?: () => void,
  ) {
    this.#drivers = drivers;
    this.#connection = connection;
    this.#onClosed = onClosed;
  }

  get file(): SqliteFile | undefined {
    const connection = this.#connection;
    if (connection === undefined) return undefined;
    this.#file ??= new SqliteFile({
      connection: () => this.#do("use the file", () => connection),
      read: (work) => this.#read(work),
      reconnect: (work) => {
        this.#closeClock();
        connection.reconnect(work);
      },
      copyRowsFrom: (other) => copyDatabase({ from: new DriverSqlEngine({ driver: other, reader: other }), to: this }),
    });
    return this.#file;
  }

  exec(sql: string): void {
    this.#do(sql, () => {
      this.#driver.exec(sql);
    });
  }

  run(sql: string, parameters: readonly SqlParameter[] = []): number {
    return this.#do(sql, () => {
      this.#all(sql, parameters);
      // SQLite keeps the last count until the next counted statement.
      return this.#textOf(sql).isCounted ? Number(allOnce(this.#driver, "SELECT changes() AS rows")[0]?.["rows"]) : 0;
    });
  }

  all(sql: string, parameters: readonly SqlParameter[] = []): readonly SqlRow[] {
    return this.#do(sql, () => this.#all(sql, parameters)).map((row) => plainRow(sql, row));
  }

  transaction<T>(work: () => T): T {
    if (this.#isInTransaction) throw new SqlError("BEGIN IMMEDIATE", "a transaction is under way; they do not nest");
    this.exec("BEGIN IMMEDIATE");
    this.#isInTransaction = true;
    try {
      const result = work();
      if (result instanceof Promise)
        throw new SqlError("COMMIT", "a transaction is synchronous, and its work gave a promise");
      this.exec("COMMIT");
      return result;
    } catch (error) {
      this.#rollBack();
      throw error;
    } finally {
      this.#isInTransaction = false;
    }
  }

  withoutClock<T>(work: () => T): T {
    this.#clock ??= guarded("date functions", () => new SqliteClock(this.#driver));
    return this.#clock.forbidden(work);
  }

  withShadowTables<T>(work: () => T): T {
    this.#driver.allowShadowWrites?.(true);
    try {
      return work();
    } finally {
      this.#driver.allowShadowWrites?.(false);
    }
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    try {
      this.#connection?.close();
      this.#closeClock();
    } finally {
      this.#file?.close();
      this.#onClosed?.();
    }
  }

  get #driver(): SqliteDriver {
    return this.#isReading ? this.#drivers.reader : this.#drivers.driver;
  }

  #read<T>(work: () => T): T {
    const wasReading = this.#isReading;
    this.#isReading = true;
    try {
      return work();
    } finally {
      this.#isReading = wasReading;
    }
  }

  #closeClock(): void {
    guarded("close", () => this.#clock?.close());
    this.#clock = undefined;
  }

  #do<T>(sql: string, work: () => T): T {
    if (this.#isClosed) throw new SqlError(sql, "the database is closed");
    const fixed = fixedPragma(sql);
    if (fixed !== undefined) throw new SqlError(sql, `${fixed} is fixed: what is committed has to be durable`);
    if (/wal_(?:auto)?checkpoint/i.test(sql)) this.#file?.onForeignCheckpoint();
    return guarded(sql, work);
  }

  #all(sql: string, parameters: readonly SqlParameter[]): readonly Readonly<Record<string, StoredValue>>[] {
    const text = this.#textOf(sql);
    const values = parameters.map((value) => storedValue(sql, value));
    if (values.length > text.parameters)
      throw new SqlError(sql, `${String(values.length)} values for ${String(text.parameters)} parameters`);
    while (values.length < text.parameters) values.push(null);
    return allOnce(this.#driver, text.sql, values, text.isNumbered);
  }

  #textOf(sql: string): StatementText {
    const known = this.#texts.get(sql);
    if (known !== undefined) return known;
    const text = statementText(sql);
    if (this.#texts.size >= TEXTS_MAX) this.#texts.clear();
    this.#texts.set(sql, text);
    return text;
  }

  #rollBack(): void {
    if (this.#isClosed) return;
    try {
      this.#driver.exec("ROLLBACK");
    } catch {
      // Some failures, a full disk for one, end the transaction themselves.
    }
  }
}

/** One statement, in the words that every package understands alike. */
interface StatementText {
  /** Its parameters are all `?`, or all numbered (`?1`). */
  readonly sql: string;
  readonly parameters: number;
  readonly isNumbered: boolean;
  /** True if SQLite counts the rows that it changes. */
  readonly isCounted: boolean;
}

const COUNTED = ["insert", "replace", "update", "delete"];
const FIXED = ["journal_mode", "locking_mode", "synchronous"];

/** @throws {SqlError} when the text has no statement, or more than one: most packages would run the first and drop the rest. */
function statementText(sql: string): StatementText {
  const tokens = sqlTokens(sql);
  const end = statementEnd(tokens);
  if (end === 0) throw new SqlError(sql, "no statement");
  if (tokens.slice(end).some(({ text }) => text !== ";"))
    throw new SqlError(sql, "more than one statement in one text; run each by itself");
  const isCounted = COUNTED.includes(sqlVerb(tokens));
  const variables = tokens.filter(({ kind }) => kind === "variable");
  if (variables.every(({ text }) => text === "?"))
    return { sql, parameters: variables.length, isNumbered: false, isCounted };
  return { ...numbered(sql, variables), isNumbered: true, isCounted };
}

/** Gives each parameter the number that SQLite gives it (https://www.sqlite.org/lang_expr.html#varparam). */
function numbered(sql: string, variables: readonly SqlToken[]): Pick<StatementText, "sql" | "parameters"> {
  const known = new Map<string, number>();
  let parameters = 0;
  let end = 0;
  let text = "";
  for (const variable of variables) {
    const own = /^\?\d/.test(variable.text) ? Number(variable.text.slice(1)) : known.get(variable.text);
    const number = own ?? parameters + 1;
    if (variable.text !== "?") known.set(variable.text, number);
    parameters = Math.max(parameters, number);
    text += `${sql.slice(end, variable.at)}?${String(number)}`;
    end = variable.at + variable.text.length;
  }
  return { sql: text + sql.slice(end), parameters };
}

/** A setting that an engine's promises rest on and that one of these statements changes. */
function fixedPragma(sql: string): string | undefined {
  if (!/pragma/i.test(sql)) return undefined;
  const tokens = sqlTokens(sql);
  for (const [i, token] of tokens.entries()) {
    if (!isWord(token, "pragma") || (i > 0 && tokens[i - 1]?.text !== ";")) continue;
    const at = tokens[i + 2]?.text === "." ? i + 3 : i + 1;
    const name = tokens[at]?.text.replaceAll(/["'`[\]]/g, "").toLowerCase() ?? "";
    if (FIXED.includes(name) && ["=", "("].includes(tokens[at + 1]?.text ?? "")) return name;
  }
  return undefined;
}
