import { addPorts } from "../../../defaults/ports.ts";
import { FaultlineError } from "../../../ports/errors.ts";
import type { Observer } from "../../../ports/observer.ts";
import { OptionChecks } from "../../../ports/option-checks.ts";
import { parseToken, type FencingToken } from "../fencing-guard.ts";
import { sqlStateOf, SqlTable, toQuery, type Query, type SqlClient } from "./sql-client.ts";

export interface SqlFencingGuardOptions {
  /** The resource that it protects. Guards of one name share their highest token, in all processes. */
  readonly name: string;
  /** Default `faultline_tokens`. */
  readonly table?: string;
  readonly observer?: Observer;
}

/**
 * Thrown by a fencing guard for a write whose token is too old, because a newer holder has already written. `facts`
 * holds `name`, `key`, `fencing` and `highest`.
 */
export class StaleTokenError extends FaultlineError {
  static override readonly className: string = "StaleTokenError";
  constructor(facts: {
    readonly name: string;
    readonly key: string;
    readonly fencing: string;
    readonly highest: string;
  }) {
    const { name, fencing, highest } = facts;
    const message = `"${name}" has accepted the fencing token ${highest}, so it refuses ${fencing}. Roll back, and stop this work.`;
    super("FENCING_STALE", message, facts);
  }
}

const COMPONENT = "SqlFencingGuard";
const COLUMNS = "name text, key text, token numeric(20) NOT NULL, PRIMARY KEY (name, key)";
const NO_ACTIVE_TRANSACTION = "25P01";

/**
 * A `FencingGuard` in PostgreSQL, whose check is part of the caller's transaction.
 *
 * The check stores the token, and so locks its row until the commit. A newer holder's check waits for that. So the
 * writes of an older token are committed before those of a newer one, or not at all.
 *
 * @see Kleppmann 2016, How to do distributed locking. Checked by `no-stale-token`.
 * @example
 * const guard = new SqlFencingGuard({ name: "invoices" });
 * await client.query("BEGIN");
 * await guard.check(client, fencing);
 * await client.query("INSERT INTO invoices (customer) VALUES ($1)", [customer]);
 * await client.query("COMMIT");
 */
export class SqlFencingGuard {
  readonly #name: string;
  readonly #table: SqlTable;
  readonly #observer: Observer;

  /** Sends nothing yet. @throws {FaultlineError} `OPTION_INVALID` */
  constructor(options: SqlFencingGuardOptions) {
    const check = new OptionChecks(COMPONENT);
    check.required(options, ["name"]);
    check.type("name", options.name, "string");
    check.ports(options);
    const { name, table = "faultline_tokens", observer } = addPorts(options, ["observer"]);
    this.#name = name;
    this.#table = new SqlTable(table, { columns: COLUMNS, component: COMPONENT });
    this.#observer = observer;
  }

  /**
   * Resolves if the transaction may write with this token. An equal token passes.
   *
   * @param client  The connection of the transaction.
   * @param key  For a resource whose parts have separate locks, such as one for each customer.
   * @throws {StaleTokenError} for a token below the highest that was committed.
   * @throws {FaultlineError} `FENCING_TRANSACTION` outside a transaction, and `FENCING_TOKEN` for an invalid token.
   */
  async check(client: SqlClient, token: FencingToken, key: string | number = ""): Promise<void> {
    const query = toQuery(client, COMPONENT);
    const fields = { name: this.#name, key: String(key), fencing: String(parseToken(token)) };
    const values = [fields.name, fields.key, fields.fencing];
    const table = this.#table.name;
    const stored = await this.#table.use(query, async () => {
      await this.#requireTransaction(query);
      return await query(
        `INSERT INTO ${table} AS stored (name, key, token) VALUES ($1, $2, $3) ON CONFLICT (name, key) ` +
          "DO UPDATE SET token = excluded.token WHERE stored.token <= excluded.token RETURNING name",
        values,
      );
    });
    if (stored.length > 0) return;
    const [row] = await query(`SELECT token::text FROM ${table} WHERE name = $1 AND key = $2`, values.slice(0, 2));
    const refusal = { ...fields, highest: String(row?.["token"]) };
    this.#observer.point("token.reject", refusal);
    throw new StaleTokenError(refusal);
  }

  /** PostgreSQL refuses `LOCK` outside a transaction. This mode is the one that the insert takes anyway. */
  async #requireTransaction(query: Query): Promise<void> {
    try {
      await query(`LOCK TABLE ${this.#table.name} IN ROW EXCLUSIVE MODE`);
    } catch (error) {
      if (sqlStateOf(error) !== NO_ACTIVE_TRANSACTION) throw error;
      throw new FaultlineError(
        "FENCING_TRANSACTION",
        `the token for "${this.#name}" was checked outside a transaction, where it protects no write. Pass the connection on which you sent BEGIN, not the pool.`,
        { name: this.#name },
        { cause: error },
      );
    }
  }
}
