// The tables and sequences of one database, read and written by a superuser's session. Only changed rows are transferred.
import type { StoredItem } from "../../../../lab/pack/store.ts";
import { parseExactJson } from "../../../../data/exact-json.ts";
import type { Plain } from "../../../../data/plain.ts";

/** Runs SQL, and returns the rows of its last query. @throws if the server fails or waits. */
export type Query = (sql: string) => readonly (readonly string[])[];

export interface Row extends StoredItem {
  /** As PostgreSQL writes a record, which it reads back without loss. */
  readonly text: string;
}

export interface Table {
  readonly name: string;
  /** Quoted, with its schema. */
  readonly sqlName: string;
  readonly key: readonly string[];
  /** Those that an INSERT may set, quoted. */
  readonly columns: string;
}

export interface TableContent {
  /** Differs whenever a row was added, changed or removed. */
  readonly fingerprint: string;
  /** By `ctid` and `xmin`. */
  readonly versions: ReadonlyMap<string, Row>;
  /** By primary key, or else by content. */
  readonly rows: ReadonlyMap<string, Row>;
}

export interface DatabaseContent {
  readonly tables: ReadonlyMap<Table, TableContent>;
  /** The last value by quoted name; empty for a sequence that is unused. */
  readonly sequences: ReadonlyMap<string, string>;
}

const USER_TABLES = `FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind = 'r' AND nspname !~ '^pg_|^information_schema$'`;
const LIST_TABLES = `SELECT relname, format('%I.%I', nspname, relname),
  (SELECT coalesce(json_agg(attname ORDER BY attnum), '[]') FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey)
    WHERE indrelid = c.oid AND indisprimary),
  (SELECT string_agg(quote_ident(attname), ',') FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '')
  ${USER_TABLES} ORDER BY 2`;
/** The oldest transaction that still runs, and a value that changes with the set of tables. */
const READ_STATE = `SELECT txid_snapshot_xmin(txid_current_snapshot()) % 4294967296, sum(c.oid::bigint + relnatts) ${USER_TABLES}`;
const READ_SEQUENCES = `SELECT oid::regclass, pg_sequence_last_value(oid) FROM pg_class
  WHERE relkind = 'S' AND relpersistence <> 't' ORDER BY oid`;
/** A rollback fires no trigger and checks no foreign key. No setting of the database may disturb it. */
const SETTINGS = `SET session_replication_role = replica; SET synchronous_commit = off; SET search_path = pg_catalog; SET jit = off;
  SET max_parallel_workers_per_gather = 0; SET statement_timeout = 0; SET standard_conforming_strings = on; SET extra_float_digits = 3;
  SET default_transaction_isolation = 'read committed'; SET default_transaction_read_only = off;
  PREPARE state AS ${READ_STATE}; PREPARE sequences AS ${READ_SEQUENCES}; PREPARE fingerprints AS SELECT`;

export class DatabaseTables {
  readonly #query: Query;
  #tables: readonly Table[] = [];
  #schema: string | undefined;
  #known: ReadonlyMap<Table, TableContent> = new Map();
  /** Rows of older transactions are in {@link #known}. */
  #horizon = "0";

  constructor(query: Query) {
    this.#query = query;
    query(SETTINGS);
  }

  read(): DatabaseContent {
    const [horizon = "0", schema = ""] = this.#query("EXECUTE state")[0] ?? [];
    if (schema !== this.#schema) this.#listTables();
    this.#schema = schema;
    const fingerprints = this.#query("EXECUTE fingerprints")[0] ?? [];
    const tables = new Map(this.#tables.map((table, i) => [table, this.#readTable(table, fingerprints[i] ?? "")]));
    this.#known = tables;
    this.#horizon = horizon;
    const sequences = new Map(this.#query("EXECUTE sequences").map(([name = "", last = ""]) => [name, last]));
    return { tables, sequences };
  }

  /** @returns false if tables were created, altered or dropped since. */
  restore(wanted: DatabaseContent): boolean {
    const present = this.read();
    if (present.tables.size !== wanted.tables.size) return false;
    const statements: string[] = [];
    for (const [table, content] of wanted.tables) {
      const now = present.tables.get(table);
      if (now === undefined) return false;
      if (now !== content) statements.push(...formatChanges(table, now, content));
    }
    for (const [name, last] of wanted.sequences) {
      if (present.sequences.get(name) === last) continue;
      const start = `(SELECT seqstart FROM pg_sequence WHERE seqrelid = ${quote(name)}::regclass), false`;
      statements.push(`SELECT setval(${quote(name)}, ${last === "" ? start : last})`);
    }
    if (statements.length > 0) this.#query(statements.join(";"));
    return true;
  }

  /** Lets each sequence that is large enough go on far above its values. @returns the last value before those, by name. */
  markSequences(first: number, distance: number): Map<string, bigint> {
    const rows = this.#query(`SELECT name, setval(name, mark) FROM (
      SELECT seqrelid::regclass AS name, seqmax, ${first} + ${distance} * row_number() OVER (ORDER BY seqrelid)
        + coalesce(pg_sequence_last_value(seqrelid), seqstart)::numeric AS mark_value, seqincrement
      FROM pg_sequence JOIN pg_class ON oid = seqrelid WHERE relpersistence <> 't') s, LATERAL (SELECT least(mark_value, seqmax)::bigint AS mark) m
      WHERE seqincrement > 0 AND mark_value + ${distance} < seqmax`);
    return new Map(rows.map(([name = "", mark = "0"]) => [name, BigInt(mark)]));
  }

  #listTables(): void {
    this.#tables = this.#query(LIST_TABLES).map(([name = "", sqlName = "", key = "[]", columns = ""]) => ({
      name,
      sqlName,
      key: JSON.parse(key) as string[],
      columns,
    }));
    const all = this.#tables.map(
      ({ sqlName }) => `(SELECT count(*) || ' ' || sum(xmin::text::bigint) FROM ONLY ${sqlName})`,
    );
    this.#query(`DEALLOCATE fingerprints; PREPARE fingerprints AS SELECT ${all.join(", ")}`);
  }

  #readTable(table: Table, fingerprint: string): TableContent {
    const known = this.#known.get(table);
    if (known?.fingerprint === fingerprint) return known;
    const read = (horizon: string): ReturnType<Query> => {
      const ifNew = (value: string): string => `CASE WHEN t.xmin::text::bigint >= ${horizon} THEN ${value} END`;
      const columns = `t.ctid || ' ' || t.xmin, ${ifNew("ROW(t.*)::text")}, ${ifNew("to_jsonb(t.*)")}`;
      return fingerprint === "" ? [] : this.#query(`SELECT ${columns} FROM ONLY ${table.sqlName} t`);
    };
    let found = read(known === undefined ? "0" : this.#horizon);
    // VACUUM FULL moves old rows.
    if (found.some(([version = "", text]) => text === "" && known?.versions.has(version) !== true)) found = read("0");
    const versions = new Map<string, Row>();
    const rows = new Map<string, Row>();
    for (const [version = "", text = "", json = ""] of found) {
      const row = known?.versions.get(version) ?? createRow(table, text, json);
      let id = row.key === null ? row.text : JSON.stringify(row.key);
      while (rows.has(id)) id += "+";
      versions.set(version, row);
      rows.set(id, row);
    }
    return { fingerprint, versions, rows };
  }
}

function createRow({ key }: Table, text: string, json: string): Row {
  const value = parseExactJson(json) as Readonly<Record<string, Plain>>;
  return {
    text,
    value,
    key: key.length === 0 ? null : Object.fromEntries(key.map((name) => [name, value[name] ?? null])),
  };
}

/** The statements that turn one content of a table into another. */
function formatChanges({ sqlName, columns }: Table, present: TableContent, wanted: TableContent): string[] {
  const lacking = new Map<string, number>();
  for (const { text } of wanted.versions.values()) lacking.set(text, (lacking.get(text) ?? 0) + 1);
  const surplus: string[] = [];
  for (const [version, { text }] of present.versions) {
    const count = lacking.get(text) ?? 0;
    if (count === 0) surplus.push(quote(version.split(" ")[0] ?? ""));
    else lacking.set(text, count - 1);
  }
  const missing = [...lacking].flatMap(([text, count]) => Array.from({ length: count }, () => quote(text)));
  const source = `SELECT ${columns} FROM unnest(ARRAY[${missing.join()}]::${sqlName}[])`;
  return [
    ...(surplus.length === 0 ? [] : [`DELETE FROM ONLY ${sqlName} WHERE ctid = ANY (ARRAY[${surplus.join()}]::tid[])`]),
    ...(missing.length === 0 ? [] : [`INSERT INTO ${sqlName} (${columns}) OVERRIDING SYSTEM VALUE ${source}`]),
  ];
}

function quote(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
