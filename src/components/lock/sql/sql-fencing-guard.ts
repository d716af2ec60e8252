import { addPorts } from "../../../ports/defaults/ports.ts";
import { FaultlineError } from "../../../ports/errors.ts";
import type { Observer } from "../../../ports/observer.ts";
import { OptionChecks } from "../../../ports/option-checks.ts";
import { parseToken, type FencingToken } from "../fencing-guard.ts";
import { DIGITS, readOptionalRow, readRow, toQuery, type Query, type SqlClient } from "./sql-client.ts";
import { findSqlState } from "./sql-errors.ts";
import { SqlTable } from "./sql-table.ts";

export interface SqlFencingGuardOptions {
  /** The resource that it protects. Guards of one name share their highest token, in all processes. */
  readonly name: string;
  /** Default `faultline_tokens`. */
  readonly table?: string;
  /**
   * Lets the transactions of one token run at the same time, so they must not rely on the guard to exclude each other. A newer
   * token still waits for all of them. Default false: they run one after the other.
   */
  readonly concurrent?: boolean;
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
/** Its key is none that a check uses, so that no further unique index can make a check conflict with it. */
const MARKER = {
  column: "name",
  columns: "name, key, token",
  values: "marker, marker, 0",
  isInUserTransaction: true,
  repeatsConflicts: false,
};
const NO_ACTIVE_TRANSACTION = "25P01";
const TOKEN_ROW = { component: COMPONENT, columns: { token: DIGITS } };

/** One check. `fencing` is decimal text. */
interface Claim {
  readonly table: string;
  readonly name: string;
  readonly key: string;
  readonly fencing: string;
}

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
  readonly #isConcurrent: boolean;

  /** Sends nothing yet. @throws {FaultlineError} `OPTION_INVALID` */
  constructor(options: SqlFencingGuardOptions) {
    const check = new OptionChecks(COMPONENT);
    check.known(options, ["name", "table", "concurrent"]);
    check.required(options, ["name"]);
    check.type("name", options.name, "string");
    check.type("concurrent", options.concurrent, "boolean");
    check.ports(options);
    const { name, table = "faultline_tokens", observer } = addPorts(options, ["observer"]);
    this.#name = name;
    this.#table = new SqlTable(table, { columns: COLUMNS, component: COMPONENT, marker: MARKER });
    this.#observer = observer;
    this.#isConcurrent = options.concurrent ?? false;
  }

  /**
   * Resolves if the transaction may write with this token. An equal token passes.
   *
   * @param client  The connection of the transaction.
   * @param key  For a resource whose parts have separate locks, such as one for each customer.
   * @throws {StaleTokenError} for a token below the highest that was committed.
   * @throws {FaultlineError} `FENCING_TRANSACTION` outside a transaction, `FENCING_TOKEN` for an invalid token, and
   * `OPTION_INVALID` for a client whose answer is not a list of rows.
   */
  async check(client: SqlClient, token: FencingToken, key: string | number = ""): Promise<void> {
    const query = toQuery(client, COMPONENT);
    const facts = { name: this.#name, key: String(key), fencing: String(parseToken(token)) };
    const highest = await this.#table.use(query, async ({ table, formerTables }) => {
      const claim = { ...facts, table };
      await this.#requireTransaction(query, table);
      for (const former of formerTables) await this.#inherit(query, claim, former);
      const isAdmitted = await (this.#isConcurrent ? this.#share(query, claim) : this.#store(query, claim));
      return isAdmitted ? undefined : readRow(await this.#select(query, claim), TOKEN_ROW).token;
    });
    if (highest === undefined) return;
    const refusal = { ...facts, highest };
    this.#observer.point("token.reject", refusal);
    throw new StaleTokenError(refusal);
  }

  /**
   * Copies the token of a key that has no row yet from a former table. It writes the row there, even a missing one, and so waits for a
   * transaction that has passed its check in that table. A missing row gets the token 1, since a constraint may forbid 0.
   */
  async #inherit(query: Query, { table, name, key, fencing }: Claim, former: string): Promise<void> {
    await query(
      `WITH guard_claim AS (SELECT $1::text AS name, $2::text AS key, least($3::numeric, 1) AS token), former AS (
  INSERT INTO ${former} AS stored (name, key, token) SELECT name, key, token FROM guard_claim AS claim
  WHERE NOT EXISTS (SELECT FROM ${table} AS own WHERE own.name = claim.name AND own.key = claim.key)
  ON CONFLICT (name, key) DO UPDATE SET token = stored.token RETURNING name, key, token
) INSERT INTO ${table} (name, key, token) SELECT name, key, token FROM former WHERE token > 0 ON CONFLICT DO NOTHING`,
      [name, key, fencing],
    );
  }

  /** Stores the token unless it is stale, and locks its row against every other check. */
  async #store(query: Query, { table, name, key, fencing }: Claim): Promise<boolean> {
    const rows = await query(
      `INSERT INTO ${table} AS stored (name, key, token) VALUES ($1, $2, $3::numeric) ON CONFLICT (name, key) ` +
        "DO UPDATE SET token = excluded.token WHERE stored.token <= excluded.token RETURNING token::text",
      [name, key, fencing],
    );
    return (
      readOptionalRow(rows, { component: COMPONENT, columns: { token: new RegExp(`^${fencing}$`) } }) !== undefined
    );
  }

  /**
   * Admits the stored token with a shared lock on its row, which the update for a newer token must wait for.
   *
   * That row lock alone keeps the order of commits. But PostgreSQL lets further shared row locks pass a waiting update, so a busy
   * former holder could keep the new one out for ever. Advisory locks have a fair queue, and are taken first.
   */
  async #share(query: Query, claim: Claim): Promise<boolean> {
    const fencing = BigInt(claim.fencing);
    // The name as it was given, so that the guards of all releases share a queue.
    const queue = JSON.stringify([this.#table.name, claim.name, claim.key]);
    let stored = await this.#findStored(query, claim);
    if (stored < fencing) {
      // One transaction stores a new token. The others wait for it here, and can then share the row.
      await query(
        "SELECT CASE WHEN NOT pg_try_advisory_xact_lock(id) THEN pg_advisory_xact_lock_shared(id)::text END " +
          "FROM hashtextextended($1, 0) AS id",
        [queue + claim.fencing],
      );
      stored = await this.#findStored(query, claim);
    }
    if (stored > fencing) return false;
    if (stored === fencing) {
      await query("SELECT pg_advisory_xact_lock_shared(hashtextextended($1, 0))::text", [queue]);
      stored = await this.#findStored(query, claim, " FOR SHARE");
      if (stored >= fencing) return stored === fencing;
    }
    await query("SELECT pg_advisory_xact_lock(hashtextextended($1, 0))::text", [queue]);
    return await this.#store(query, claim);
  }

  /** @returns −1 if there is none. */
  async #findStored(query: Query, claim: Claim, locking = ""): Promise<bigint> {
    return BigInt(readOptionalRow(await this.#select(query, claim, locking), TOKEN_ROW)?.token ?? -1);
  }

  #select(query: Query, { table, name, key }: Claim, locking = ""): Promise<readonly unknown[]> {
    return query(`SELECT token::text FROM ${table} WHERE name = $1 AND key = $2${locking}`, [name, key]);
  }

  /** PostgreSQL refuses `LOCK` outside a transaction. This mode is the one that the insert takes anyway. */
  async #requireTransaction(query: Query, table: string): Promise<void> {
    try {
      await query(`LOCK TABLE ${table} IN ROW EXCLUSIVE MODE`);
    } catch (error) {
      if (findSqlState(error) !== NO_ACTIVE_TRANSACTION) throw error;
      throw new FaultlineError(
        "FENCING_TRANSACTION",
        `the token for "${this.#name}" was checked outside a transaction, where it protects no write. Pass the connection on which you sent BEGIN, not the pool.`,
        { name: this.#name },
        { cause: error },
      );
    }
  }
}
