// The databases of a PostgreSQL server, for the SQL store. Each needs a session of its own.
import { FIRST_MARK, MARK_DISTANCE, QueryFailure } from "../../sql/store.ts";
import type { Contents, Counters, Dialect, StoredTable } from "../../sql/store.ts";
import type { QueryResult } from "../protocol/simple-session.ts";
import { DatabaseTables, type DatabaseContent, type Query } from "./database-tables.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

/** Opens a superuser's session inside the server. Its function returns `undefined` if a statement has to wait, which ends the session. */
export type OpenSession = (database: string) => (sql: string) => QueryResult | undefined;

interface PostgresContents extends Contents {
  readonly databases: ReadonlyMap<string, DatabaseContent>;
}

const LIST_DATABASES = "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1";

export class PostgresDialect implements Dialect<PostgresContents> {
  readonly #open: OpenSession;
  #databases: Map<string, DatabaseTables> | undefined;

  constructor(open: OpenSession) {
    this.#open = open;
  }

  read(): PostgresContents {
    const databases = new Map([...this.#connect()].map(([name, tables]) => [name, tables.read()]));
    const tables: StoredTable[] = [];
    const counters = new Map<string, bigint>();
    for (const [database, content] of databases) {
      for (const [{ name, sqlName }, { rows }] of content.tables)
        tables.push({ name, fullName: `${database} ${sqlName}`, rows });
      for (const [name, last] of content.sequences) counters.set(`${database} ${name}`, BigInt(last) + 1n);
    }
    return { databases, tables, counters };
  }

  restore({ databases }: PostgresContents): boolean {
    const present = this.#connect();
    return [...databases].every(([name, content]) => present.get(name)?.restore(content) === true);
  }

  markCounters(): Counters {
    const marks = new Map<string, bigint>();
    for (const [database, tables] of this.#connect())
      for (const [name, last] of tables.markSequences(FIRST_MARK, MARK_DISTANCE))
        marks.set(`${database} ${name}`, last + 1n);
    return marks;
  }

  reset(): void {
    this.#databases = undefined;
  }

  #connect(): ReadonlyMap<string, DatabaseTables> {
    if (this.#databases !== undefined) return this.#databases;
    const first = this.#createQuery("postgres");
    const names = first(LIST_DATABASES).map(([name = ""]) => name);
    return (this.#databases = new Map(
      names.map((name) => [name, new DatabaseTables(name === "postgres" ? first : this.#createQuery(name))]),
    ));
  }

  #createQuery(database: string): Query {
    const run = this.#open(database);
    return (sql) => {
      const result = run(sql);
      if (result === undefined || result.error !== undefined) throw new QueryFailure(result?.error?.message);
      return result.rows.map((row) => row.map((bytes) => decodeUtf8(bytes ?? "")));
    };
  }
}
