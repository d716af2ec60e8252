// The databases of a MySQL server, for the SQL store. Only the tables that have changed are transferred.
import type { SqlResult } from "../../sql/client.ts";
import { FIRST_MARK, MARK_DISTANCE, QueryFailure } from "../../sql/store.ts";
import type { Contents, Counters, Dialect } from "../../sql/store.ts";
import type { Session } from "../../../../hosts/threaded/server-kind.ts";
import { quoteName, quoteText } from "../protocol/dialect.ts";
import { Operator } from "../server/operator.ts";
import { createRows, formatChanges, formatFingerprint, formatSelect, type Rows } from "./rows.ts";
import { listTables, readCounters, readSchemaMark, type ReadRows, type Table } from "./tables.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

interface Content {
  readonly fingerprint: string;
  readonly rows: Rows;
}

interface MysqlContents extends Contents {
  readonly byTable: ReadonlyMap<Table, Content>;
}

const INT_MAX = 2_000_000_000n;
const SQL_MODE = "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'";
/** A rollback checks no foreign key, and no setting of the server may disturb it. MariaDB skips the comment. */
const SETTINGS = `SET NAMES utf8mb4; ${SQL_MODE}; SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE;
  SET autocommit = 1, foreign_key_checks = 0, time_zone = '+00:00', lock_wait_timeout = 1, innodb_lock_wait_timeout = 1,
  sql_safe_updates = 0, sql_select_limit = 18446744073709551615 /*!80000 , information_schema_stats_expiry = 0 */`;

export class MysqlDialect implements Dialect<MysqlContents> {
  readonly #operator: Operator;
  readonly #read: ReadRows = (sql) => this.#query(sql).rows.map((row) => row.map((bytes) => decodeUtf8(bytes ?? "")));
  /** Each definition of a table has one object, by its JSON. */
  readonly #definitions = new Map<string, Table>();
  #schema: { mark: string; readonly tables: readonly Table[] } | undefined;
  #known: MysqlContents["byTable"] = new Map();

  constructor(connect: () => Session) {
    this.#operator = new Operator(connect, { setup: SETTINGS });
  }

  read(): MysqlContents {
    const byTable = this.#readTables();
    const tables = [...byTable].map(([{ name, sqlName }, { rows }]) => ({ name, fullName: sqlName, rows }));
    return { byTable, tables, counters: readCounters(this.#read) };
  }

  restore({ byTable, counters }: MysqlContents): boolean {
    const present = this.#readTables();
    if (present.size !== byTable.size || [...byTable.keys()].some((table) => !present.has(table))) return false;
    const changed = [...byTable].filter(([table, { fingerprint }]) => present.get(table)?.fingerprint !== fingerprint);
    const changes = changed.flatMap(([table, { rows }]) =>
      formatChanges(table, (present.get(table) as Content).rows, rows),
    );
    const tables = changed.map(([table]) => table);
    if (changes.length > 0) this.#write(tables, changes);
    this.#known = byTable;
    const now = readCounters(this.#read);
    this.#setCounters([...counters].filter(([name, next]) => now.get(name) !== next));
    return true;
  }

  markCounters(): Counters {
    const counters = readCounters(this.#read);
    const marks = this.#listTables()
      .filter(({ columns }) => columns.some(({ isWideCounter }) => isWideCounter))
      .map(
        ({ sqlName }, i) =>
          [sqlName, BigInt(FIRST_MARK + MARK_DISTANCE * (i + 1)) + (counters.get(sqlName) ?? 1n)] as const,
      )
      .filter(([, mark]) => mark < INT_MAX);
    this.#setCounters(marks);
    return new Map(marks);
  }

  reset(): void {
    // The end of the session rolls its transaction back.
    this.#operator.close();
    this.#schema = undefined;
  }

  #query(sql: string): SqlResult {
    const result = this.#operator.query(sql);
    if (result.error !== undefined) throw new QueryFailure(result.error.message);
    return result;
  }

  #listTables(): readonly Table[] {
    const mark = readSchemaMark(this.#read);
    if (this.#schema?.mark === mark) return this.#schema.tables;
    const tables = listTables(this.#read).map((table) => {
      // The server rewrites the text of a trigger when it is created again.
      const key = JSON.stringify({ ...table, triggers: table.triggers.map(({ name }) => name) });
      if (!this.#definitions.has(key)) this.#definitions.set(key, table);
      return this.#definitions.get(key) as Table;
    });
    return (this.#schema = { mark, tables }).tables;
  }

  #readTables(): MysqlContents["byTable"] {
    const tables = this.#listTables();
    const [fingerprints = []] = tables.length === 0 ? [] : this.#read(`SELECT ${tables.map(formatFingerprint).join()}`);
    const read = (table: Table, fingerprint = ""): Content => {
      const known = this.#known.get(table);
      if (known?.fingerprint === fingerprint) return known;
      return {
        fingerprint,
        rows: fingerprint === "" ? new Map() : createRows(table, this.#query(formatSelect(table)), known?.rows),
      };
    };
    return (this.#known = new Map(tables.map((table, i) => [table, read(table, fingerprints[i])])));
  }

  /** No session can switch triggers off, so they are dropped for the time of the changes. */
  #write(tables: readonly Table[], changes: readonly string[]): void {
    const triggers = tables.flatMap(({ database, triggers }) =>
      triggers.map((trigger) => ({ ...trigger, use: `USE ${quoteName(database)}` })),
    );
    for (const { use, name } of triggers) this.#query(`${use}; DROP TRIGGER ${quoteName(name)}`);
    for (const sql of ["BEGIN", ...changes, "COMMIT"]) this.#query(sql);
    for (const { use, sqlMode, definition } of triggers)
      for (const sql of [`${use}; SET sql_mode = ${quoteText(sqlMode)}`, definition, SQL_MODE]) this.#query(sql);
    if (triggers.length > 0) this.#acceptSchema();
  }

  #setCounters(counters: readonly (readonly [string, bigint])[]): void {
    for (const [name, next] of counters) this.#query(`ALTER TABLE ${name} AUTO_INCREMENT = ${next}`);
    if (counters.length > 0) this.#acceptSchema();
  }

  /** The store's own statements have changed no definition. */
  #acceptSchema(): void {
    if (this.#schema !== undefined) this.#schema.mark = readSchemaMark(this.#read);
  }
}
