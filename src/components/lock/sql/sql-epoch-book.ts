import { FaultlineError } from "../../../ports/errors.ts";
import { OptionChecks } from "../../../ports/option-checks.ts";
import { DIGITS, readOptionalRow, toQuery, type Query, type SqlClient } from "./sql-client.ts";
import { SqlTable, type Placement } from "./sql-table.ts";

export interface SqlEpochBookOptions {
  /** A pool, or a connection outside any transaction. */
  readonly client: SqlClient;
  /** Default `faultline_epochs`. */
  readonly table?: string;
}

const COMPONENT = "SqlEpochBook";
const COLUMNS = "epoch integer PRIMARY KEY, server text NOT NULL UNIQUE";
/** Its epoch is negative, so it uses up no number. */
const MARKER = {
  column: "server",
  columns: "epoch, server",
  values: "-1 - (hashtext(marker) & 2147483647), marker",
  isInUserTransaction: false,
  repeatsConflicts: false,
};
/** Each lost race means that another server got its epoch. */
const TRIES_MAX = 100;

/**
 * Stores the epochs of a lock's servers in a table of PostgreSQL. Use it as the `epochOf` of clients on several
 * machines.
 *
 * @remarks An epoch is the highest one in the table plus one, under a primary key. A sequence would not do, since its
 * numbers may be committed out of order. The database must not lose a commit.
 * @example
 * const { epochOf } = new SqlEpochBook({ client: pool });
 * const lock = new RedisLock({ redis, epochOf });
 */
export class SqlEpochBook {
  readonly #query: Query;
  readonly #table: SqlTable;

  /** Sends nothing yet. @throws {FaultlineError} `OPTION_INVALID` */
  constructor(options: SqlEpochBookOptions) {
    new OptionChecks(COMPONENT).known(options, ["client", "table"]);
    const { client, table = "faultline_epochs" } = options;
    this.#query = toQuery(client, COMPONENT);
    this.#table = new SqlTable(table, { columns: COLUMNS, component: COMPONENT, marker: MARKER });
  }

  /**
   * The epoch of a server. An unknown server gets the next one. Rejects with the error of the client, and asking again is safe.
   */
  readonly epochOf = (serverId: string): Promise<number> =>
    this.#table.use(this.#query, (placement) => this.#find(serverId, placement));

  async #find(serverId: string, { table, formerTables }: Placement): Promise<number> {
    // A new book continues the former one.
    for (const former of formerTables)
      await this.#query(
        `INSERT INTO ${table} (epoch, server) SELECT epoch, server FROM ${former} ` +
          `WHERE epoch > 0 AND NOT EXISTS (SELECT FROM ${table} WHERE epoch > 0) ORDER BY epoch ON CONFLICT DO NOTHING`,
      );
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const rows = await this.#query(`SELECT epoch::text FROM ${table} WHERE server = $1`, [serverId]);
      const row = readOptionalRow(rows, { component: COMPONENT, columns: { epoch: DIGITS } });
      if (row !== undefined) return Number(row.epoch);
      await this.#query(
        `INSERT INTO ${table} (epoch, server) SELECT coalesce(max(epoch), 0) + 1, $1 FROM ${table} ON CONFLICT DO NOTHING`,
        [serverId],
      );
    }
    throw new FaultlineError(
      "LOCK_EPOCH",
      `${table} shows no epoch after ${TRIES_MAX} inserts. Give SqlEpochBook a client of the primary, outside any transaction.`,
    );
  }
}
