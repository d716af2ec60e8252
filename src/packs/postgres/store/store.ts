// All databases of a server as one store.
import type { Store, StoreDump, StoredItem } from "../../../lab/pack/store.ts";
import { decodeUtf8 } from "../../sql/values.ts";
import type { QueryResult } from "../protocol/simple-session.ts";
import { DatabaseTables, type DatabaseContent, type Query } from "./database-tables.ts";

/** Opens a superuser's session inside the server. Its function returns `undefined` if a statement has to wait, which ends the session. */
export type OpenSession = (database: string) => (sql: string) => QueryResult | undefined;

interface PostgresDump extends StoreDump {
  readonly databases: ReadonlyMap<string, DatabaseContent>;
}

/** Marked ids have eight digits, and so fit an `integer`. */
const FIRST_MARK = 70_000_000;
const MARK_DISTANCE = 10_000;
const LIST_DATABASES = "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1";

class QueryFailure extends Error {}

export class PostgresStore implements Store<PostgresDump> {
  readonly holds = "rows";
  readonly #open: OpenSession;
  #databases: Map<string, DatabaseTables> | undefined;
  /** By database and sequence. */
  #marks = new Map<string, ReadonlyMap<string, bigint>>();

  constructor(open: OpenSession) {
    this.#open = open;
  }

  dump(): PostgresDump | undefined {
    return this.#attempt((all) => {
      const databases = new Map([...all].map(([name, tables]) => [name, tables.read()]));
      return { databases, places: listPlaces(databases), issuedIds: this.#listIssuedIds(databases) };
    });
  }

  restore({ databases }: PostgresDump): boolean {
    this.#marks = new Map();
    const restore = (all: ReadonlyMap<string, DatabaseTables>): boolean =>
      [...databases].every(([name, content]) => all.get(name)?.restore(content) === true);
    return this.#attempt(restore) === true;
  }

  markIds(): void {
    this.#attempt((all) => {
      this.#marks = new Map([...all].map(([name, tables]) => [name, tables.markSequences(FIRST_MARK, MARK_DISTANCE)]));
    });
  }

  #attempt<Result>(work: (databases: ReadonlyMap<string, DatabaseTables>) => Result): Result | undefined {
    try {
      return work((this.#databases ??= this.#connect()));
    } catch (error) {
      if (!(error instanceof QueryFailure)) throw error;
      this.#databases = undefined;
      return undefined;
    }
  }

  #connect(): Map<string, DatabaseTables> {
    const first = this.#createQuery("postgres");
    const names = first(LIST_DATABASES).map(([name = ""]) => name);
    return new Map(
      names.map((name) => [name, new DatabaseTables(name === "postgres" ? first : this.#createQuery(name))]),
    );
  }

  #createQuery(database: string): Query {
    const run = this.#open(database);
    return (sql) => {
      const result = run(sql);
      if (result === undefined || result.error !== undefined) throw new QueryFailure(result?.error?.message);
      return result.rows.map((row) => row.map((bytes) => decodeUtf8(bytes ?? "")));
    };
  }

  #listIssuedIds(databases: PostgresDump["databases"]): string[] {
    return [...this.#marks].flatMap(([database, marks]) =>
      [...marks].flatMap(([name, mark]) => {
        const count = Number(BigInt(databases.get(database)?.sequences.get(name) ?? 0) - mark);
        return Array.from({ length: Math.min(count, MARK_DISTANCE) }, (_, i) => `${mark + BigInt(i + 1)}`);
      }),
    );
  }
}

/** Statements seldom name a schema, so tables of one name are one place. */
function listPlaces(databases: PostgresDump["databases"]): StoreDump["places"] {
  const places = new Map<string, ReadonlyMap<string, StoredItem>>();
  for (const [database, { tables }] of databases)
    for (const [{ name, sqlName }, { rows }] of tables) {
      const other = places.get(name);
      const own = (): [string, StoredItem][] => [...rows].map(([id, row]) => [`${database} ${sqlName} ${id}`, row]);
      places.set(name, other === undefined ? rows : new Map([...other, ...own()]));
    }
  return places;
}
