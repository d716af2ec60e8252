import { warnOnce } from "../../../defaults/warn.ts";
import { FaultlineError } from "../../../ports/errors.ts";
import { OptionChecks } from "../../../ports/option-checks.ts";
import type { Query } from "./sql-client.ts";
import { findSqlState } from "./sql-errors.ts";
import {
  addSchema,
  createTable,
  findTables,
  formatDefinition,
  hasCommitted,
  waitForCreator,
  type FoundTable,
  type Lookup,
  type TableSpec,
} from "./table-catalog.ts";

/** An identifier of PostgreSQL that needs no quotes, perhaps with its schema. */
const TABLE_NAME = /^(?:[a-z_][a-z0-9_]{0,62}\.)?[a-z_][a-z0-9_]{0,62}$/;
/** undefined_table and invalid_schema_name. */
const MISSING = ["42P01", "3F000"];

/**
 * Chooses the table that a component's statements name. A second table, or a new one, would start the tokens again, so:
 *
 * - The database's only table of this name is used with its schema, whatever the session's `search_path` is.
 * - If there are several, each may have its users. The `search_path` of each statement then chooses, and we warn.
 * - A missing table is created, unless this client has seen it before.
 */
export class SqlTable {
  /** As the user gave it. */
  readonly name: string;
  readonly #spec: TableSpec;
  /** The tables that were found in each database. A guard gets a client with each check, so it may meet several. */
  readonly #seen = new Map<string, readonly FoundTable[]>();
  /** The name for statements, once it needs no further lookup. */
  #resolved: string | undefined;

  constructor(name: string, { columns, component }: Omit<TableSpec, "name">) {
    if (typeof name !== "string" || !TABLE_NAME.test(name))
      throw new OptionChecks(component).invalid("table", "a name of lower-case letters, digits and _", name);
    this.name = name;
    this.#spec = { name, columns, component };
  }

  /** The statement that creates it. */
  get definition(): string {
    return formatDefinition(this.#spec);
  }

  /** The name that statements use; `undefined` while the table has not been found. */
  get resolvedName(): string | undefined {
    return this.#resolved;
  }

  /**
   * Runs statements on the table. It looks before it creates, so a role without that right can use a table from a migration.
   *
   * @throws {FaultlineError} `POSTGRES_ERROR` for a table that was dropped.
   */
  async use<Value>(query: Query, work: (table: string) => Promise<Value>): Promise<Value> {
    const table = this.#resolved ?? (await this.#resolve(query));
    try {
      return await work(table);
    } catch (error) {
      if (MISSING.includes(findSqlState(error) ?? "")) this.#resolved = undefined;
      throw error;
    }
  }

  async #resolve(query: Query): Promise<string> {
    let lookup = await findTables(query, this.#spec);
    const { database, path } = lookup;
    const seen = this.#seen.get(database) ?? [];
    const followsPath = lookup.tables.length > 1 || seen.length > 1;
    const isCandidate = ({ schema }: FoundTable): boolean => !followsPath || path.includes(schema);
    if (!lookup.tables.some(isCandidate)) {
      const used = await this.#findCommitted(query, seen.filter(isCandidate));
      // A concurrent call may have committed that table only after our lookup.
      if (used !== undefined) await waitForCreator(query, this.#spec);
      else await createTable(query, this.#spec, lookup);
      lookup = await findTables(query, this.#spec);
      if (used !== undefined && !lookup.tables.some(isCandidate)) throw this.#createDroppedError(used.schema);
    }
    return this.#choose(lookup, followsPath ? seen : []);
  }

  /** A guard creates its table in the user's transaction, which may have been rolled back. */
  async #findCommitted(query: Query, tables: readonly FoundTable[]): Promise<FoundTable | undefined> {
    for (const table of tables)
      if (table.creator === null || (await hasCommitted(query, table.creator, this.#spec))) return table;
    return undefined;
  }

  /** @param earlier  Tables to remember, even if they are gone. */
  #choose({ database, tables }: Lookup, earlier: readonly FoundTable[]): string {
    const all = [...new Map([...earlier, ...tables].map((table) => [table.schema, table])).values()];
    const [first, second] = all;
    if (first === undefined) return this.name;
    this.#seen.set(database, all);
    if (second !== undefined) this.#warnOfSeveral([first.schema, second.schema]);
    const name = second === undefined ? addSchema(first.schema, this.name) : this.name;
    const isFinal = this.#seen.size === 1 && tables.every(({ creator }) => creator === null);
    this.#resolved = isFinal ? name : undefined;
    return name;
  }

  #warnOfSeveral(schemas: readonly string[]): void {
    const message =
      `${this.#spec.component} found a table ${this.name} in several schemas, such as ${schemas.join(" and ")}. ` +
      "Each connection uses the one on its search_path, and clients of different tables do not see each other. " +
      "Give the option table with its schema.";
    warnOnce(new Error(message));
  }

  #createDroppedError(schema: string): FaultlineError {
    const table = addSchema(schema, this.name);
    const message =
      `the table ${table} is gone. ${this.#spec.component} does not create it again, because its numbers would start over. ` +
      "Restore it with its rows, and tell your migration tool to keep it.";
    return new FaultlineError("POSTGRES_ERROR", message, { table });
  }
}
