import { OptionChecks } from "../../../ports/option-checks.ts";
import { readRow, type Query } from "./sql-client.ts";
import { findSqlState } from "./sql-errors.ts";

/** An identifier of PostgreSQL that needs no quotes, perhaps with its schema. */
const TABLE_NAME = /^(?:[a-z_][a-z0-9_]{0,62}\.)?[a-z_][a-z0-9_]{0,62}$/;
const UNDEFINED_TABLE = "42P01";

/** A table that is created at its first use. */
export class SqlTable {
  readonly name: string;
  readonly #columns: string;
  readonly #component: string;
  #exists = false;

  constructor(name: string, { columns, component }: { readonly columns: string; readonly component: string }) {
    if (typeof name !== "string" || !TABLE_NAME.test(name))
      throw new OptionChecks(component).invalid("table", "a name of lower-case letters, digits and _", name);
    this.name = name;
    this.#columns = columns;
    this.#component = component;
  }

  /** The statement that creates it. */
  get definition(): string {
    return `CREATE TABLE IF NOT EXISTS ${this.name} (${this.#columns})`;
  }

  /** Runs statements on the table. It looks before it creates, so a role without that right can use a table from a migration. */
  async use<Value>(query: Query, work: () => Promise<Value>): Promise<Value> {
    if (!this.#exists) await this.#create(query);
    try {
      return await work();
    } catch (error) {
      // The transaction that created it may have been rolled back.
      if (findSqlState(error) === UNDEFINED_TABLE) this.#exists = false;
      throw error;
    }
  }

  async #create(query: Query): Promise<void> {
    const rows = await query("SELECT (to_regclass($1) IS NOT NULL)::text AS found", [this.name]);
    const { found } = readRow(rows, { component: this.#component, columns: { found: /^(?:true|false)$/ } });
    this.#exists = found === "true";
    if (this.#exists) return;
    // Without the lock, one of two concurrent `CREATE TABLE IF NOT EXISTS` fails.
    const lock = `PERFORM pg_advisory_xact_lock(hashtext('${this.name}'))`;
    const block = `BEGIN SET LOCAL client_min_messages = warning; ${lock}; ${this.definition}; END`;
    // Sequelize would rewrite the usual quotes `$$`.
    await query(`DO '${block.replaceAll("'", "''")}'`);
  }
}
