import { addPorts, ALL_PORTS } from "../../../ports/defaults/ports.ts";
import { OptionChecks } from "../../../ports/option-checks.ts";
import { LockClient, readHolder, type LockClientPorts } from "../lock-client.ts";
import { acquireOptions, type LockHolder, type TransferableLock } from "../lock-port.ts";
import type { SqlClient } from "../sql/sql-client.ts";
import { SqlTable } from "../sql/sql-table.ts";
import { BackendBudget, shareBudget } from "./backend-budget.ts";
import { COLUMNS, COMPONENT, MARKER } from "./lock-statements.ts";
import { findPoolSize, toConnectionSource } from "./pools.ts";
import { PostgresGranter } from "./postgres-granter.ts";

export interface PostgresLockOptions extends LockClientPorts {
  /** A pool of `pg` or `postgres` that leads to the primary, or a function that runs a statement outside any transaction. */
  readonly pool: SqlClient;
  /** The size of the pool behind a function. With it, a locked table cannot pile up backends. Default: the pool's `max`, if it shows one. */
  readonly poolSize?: number;
  /** The same for all clients of a lock. Default `faultline_locks`. */
  readonly table?: string;
  /** Time limit of one request, including the wait for a connection, ms. Keep it below a third of the TTL. Default 2,000. */
  readonly timeoutMs?: number;
}

/** The server's `lock_timeout` can be this long. */
const TIMEOUT_MS_MAX = 1_000_000_000;

/**
 * A distributed lock in a table of PostgreSQL. Each key has one row with its owner, its expiry by the server's clock, and a fencing
 * token that the statement of a grant raises.
 *
 * A request is one statement, and keeps nothing in its session. So a held lock occupies no connection, survives a crash of the server,
 * and works through PgBouncer in transaction mode.
 *
 * @remarks A token is at least the server's time in microseconds, so the tokens also grow after the database has lost commits, unless its
 * clock goes back. Two clients can hold the lock after such a loss.
 * @see Gray & Cheriton 1989 (leases); Kleppmann 2016 (fencing). Checked by the rules in `packs/component-rules/lock`.
 * @example
 * const lock = new PostgresLock({ pool });
 * const result = await lock.using("report:nightly", { ttlMs: 30_000 }, (fencing, signal) => writeReport(fencing, signal));
 */
export class PostgresLock extends LockClient implements TransferableLock {
  readonly #granter: PostgresGranter;

  /** Sends nothing yet. @throws {FaultlineError} `OPTION_INVALID` */
  constructor(given: PostgresLockOptions) {
    const check = new OptionChecks(COMPONENT);
    check.known(given, ["pool", "poolSize", "table", "timeoutMs", "retryMs"]);
    check.required(given, ["pool"]);
    check.delayMs("timeoutMs", given.timeoutMs, { max: TIMEOUT_MS_MAX });
    check.integer("poolSize", given.poolSize);
    const options = addPorts(given, ALL_PORTS);
    const { pool, table = "faultline_locks", timeoutMs = 2_000, clock, timers } = options;
    const poolSize = options.poolSize ?? findPoolSize(pool);
    const granter = new PostgresGranter({
      source: toConnectionSource(pool, clock),
      budget: shareBudget(pool, table, () => new BackendBudget(poolSize, clock)),
      table: new SqlTable(table, { columns: COLUMNS, component: COMPONENT, marker: MARKER }),
      timeoutMs,
      clock,
      timers,
    });
    super(options, granter);
    this.#granter = granter;
  }

  async findHolder(key: string): Promise<LockHolder | undefined> {
    acquireOptions(key, {});
    const found = await this.#granter.findHolder(key);
    return found && { holder: readHolder(found.token), fencing: found.fencing };
  }
}
