import { READS_CLOCK } from "../ports/sql-engine.ts";
import type { SqliteDriver, SqliteStatement, StoredValue } from "./sqlite-values.ts";

/** Not `julianday`: the function of a user cannot give a REAL without a fraction with every package. */
const FUNCTIONS = ["date", "time", "datetime", "unixepoch", "strftime", "timediff"];

/** Its text alone reaches SQLite, with some of the packages by `toString()`. */
class ReadsClockError extends Error {
  override toString(): string {
    return this.message;
  }
}

/**
 * Replacements for SQLite's date and time functions in one database. They can be set to use neither clock nor time
 * zone.
 *
 * Their arguments decide if they read the clock, and may come from anywhere: a parameter, a column, a trigger. SQLite's
 * own functions compute the results, in a database in memory. Seconds without a fraction are an INTEGER, also with
 * `'subsec'`.
 */
export class SqliteClock {
  readonly #own: SqliteDriver;
  readonly #statements = new Map<string, SqliteStatement>();
  #isForbidden = false;

  constructor(database: SqliteDriver) {
    this.#own = database.open(":memory:");
    for (const name of FUNCTIONS) database.define(name, (values) => this.#call(name, values));
  }

  forbidden<T>(work: () => T): T {
    const before = this.#isForbidden;
    this.#isForbidden = true;
    try {
      return work();
    } finally {
      this.#isForbidden = before;
    }
  }

  close(): void {
    for (const statement of this.#statements.values()) statement.close();
    this.#own.close();
  }

  #call(name: string, values: readonly StoredValue[]): StoredValue {
    if (this.#isForbidden && readsClock(name, values)) {
      const how = values.map((value) => (typeof value === "string" ? `'${value}'` : String(value))).join(", ");
      throw new ReadsClockError(`${name}(${how}) ${READS_CLOCK}`);
    }
    const sql = `SELECT ${name}(${values.map(() => "?").join(", ")}) AS value`;
    let statement = this.#statements.get(sql);
    if (statement === undefined) this.#statements.set(sql, (statement = this.#own.prepare(sql, false)));
    const value = statement.all(values)[0]?.["value"] ?? null;
    return typeof value === "number" && Number.isSafeInteger(value) ? BigInt(value) : value;
  }
}

/** https://www.sqlite.org/lang_datefunc.html: no time value is the same as `'now'`; `'subsec'` may stand for both. */
function readsClock(name: string, values: readonly StoredValue[]): boolean {
  const texts = (name === "strftime" ? values.slice(1) : values).map(textOf);
  const [time = "now", ...rest] = texts;
  if (["now", "subsec", "subsecond"].includes(time)) return name !== "strftime" || values.length > 0;
  return rest.some((text) => ["localtime", "utc"].includes(text) || (name === "timediff" && text === "now"));
}

function textOf(value: StoredValue): string {
  return (value instanceof Uint8Array ? new TextDecoder().decode(value) : String(value)).toLowerCase();
}
