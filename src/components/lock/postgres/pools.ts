// Borrows a connection from the user's pool for one request, and gets rid of it if that request is given up.
import type { Clock } from "../../../ports/clock.ts";
import { OptionChecks } from "../../../ports/option-checks.ts";
import { toQuery, type Query, type SqlClient } from "../sql/sql-client.ts";
import { CancelledCommits, type Notice } from "./cancelled-commits.ts";
import { COMPONENT } from "./lock-statements.ts";
import { isReadOnly } from "./postgres-errors.ts";

export interface ConnectionSource {
  /** The server's host name, if the pool shows it. */
  readonly host: string | undefined;
  /** Runs `work` with a connection. After `signal` has aborted, the result may never settle. */
  use<Value>(signal: AbortSignal, work: (query: Query) => Promise<Value>): Promise<Value>;
}

/** @throws {FaultlineError} `OPTION_INVALID` for anything but a pool or a function. */
export function toConnectionSource(pool: SqlClient, clock: Clock): ConnectionSource {
  const query = toQuery(pool, COMPONENT, "pool");
  const { totalCount, connect, escapeLiteral, savepoint, release, reserve, options } = pool as Record<string, unknown>;
  // A grant in somebody's transaction could be rolled back, and nothing would replace a connection that has died.
  if ([escapeLiteral, savepoint, release].some((method) => typeof method === "function"))
    throw new OptionChecks(COMPONENT).invalid("pool", "a pool, and not one connection or a transaction", pool);
  if (typeof totalCount === "number" && typeof connect === "function")
    return new PgSource(pool as unknown as PgPool, clock);
  // Before version 4, a failed cancellation of `postgres` is an unhandled rejection.
  if (typeof reserve === "function" && "cancel_timeout" in Object(options))
    return new PostgresJsSource(pool as unknown as PostgresJsPool);
  return { host: undefined, use: (_signal, work) => work(query) };
}

/** The most connections that a pool of `pg` or `postgres` opens; `undefined` for a function. */
export function findPoolSize(pool: SqlClient): number | undefined {
  const max = Number((pool as { options?: { max?: unknown } }).options?.max);
  return max >= 1 ? max : undefined;
}

interface PgPool {
  readonly options?: {
    readonly host?: string;
    readonly connectionString?: string;
    readonly connectionTimeoutMillis?: number;
  };
  /** Private, and the only way to a client that has not finished connecting. */
  readonly _clients?: readonly PgClient[];
  connect(): Promise<PgClient>;
}

interface PgClient {
  readonly _connecting?: boolean;
  readonly connection?: { readonly stream?: { destroy(): void } };
  query(text: string, values: string[]): Promise<{ readonly rows: readonly unknown[] }>;
  on(event: "error" | "notice", listener: (notice: Notice) => void): void;
  off(event: "error" | "notice", listener: (notice: Notice) => void): void;
  release(destroy: boolean): void;
}

/** A connection that has not been established after this time counts as dead, unless its pool has a limit of its own. */
const CONNECT_MS_MAX = 5_000;

class PgSource implements ConnectionSource {
  readonly host: string | undefined;
  readonly #pool: PgPool;
  readonly #clock: Clock;
  /** When each client was first seen connecting, ms of the monotonic clock. */
  readonly #connectingSince = new WeakMap<PgClient, number>();

  constructor(pool: PgPool, clock: Clock) {
    const { connectionString = "", host } = pool.options ?? {};
    this.host = (URL.canParse(connectionString) && new URL(connectionString).hostname) || host;
    this.#pool = pool;
    this.#clock = clock;
  }

  async use<Value>(signal: AbortSignal, work: (query: Query) => Promise<Value>): Promise<Value> {
    const client = await this.#connect(signal);
    if (signal.aborted) client.release(false);
    signal.throwIfAborted();
    const commits = new CancelledCommits();
    let isReleased = false;
    const release = (destroy: boolean): void => {
      if (isReleased) return;
      isReleased = true;
      client.release(destroy);
      client.off("error", ignore);
      client.off("notice", commits.onNotice);
    };
    // The statement rejects with the same error. Without a listener, it would also end the process.
    client.on("error", ignore);
    client.on("notice", commits.onNotice);
    signal.addEventListener("abort", () => release(true));
    try {
      const value = await work(commits.watch(toQuery(client, COMPONENT)));
      release(false);
      return value;
    } finally {
      // As `pool.query` does after an error. The next connection may then reach a new primary.
      release(true);
    }
  }

  async #connect(signal: AbortSignal): Promise<PgClient> {
    const onAbort = (): void => this.#endStuckClients();
    signal.addEventListener("abort", onAbort);
    try {
      return await this.#pool.connect();
    } finally {
      signal.removeEventListener("abort", onAbort);
    }
  }

  /** By default `pg` waits for ever for a server that has accepted a connection and then vanished, and the pool has one place less. */
  #endStuckClients(): void {
    if (this.#pool.options?.connectionTimeoutMillis) return;
    const nowMs = this.#clock.monotonic();
    for (const client of this.#pool._clients ?? []) {
      if (client._connecting !== true) continue;
      const sinceMs = this.#connectingSince.get(client) ?? nowMs;
      this.#connectingSince.set(client, sinceMs);
      if (nowMs - sinceMs >= CONNECT_MS_MAX) client.connection?.stream?.destroy();
    }
  }
}

interface Cancellable<Value> {
  signal(signal: AbortSignal): PromiseLike<Value>;
}

interface PostgresJsPool {
  readonly options: { readonly host: readonly string[]; onnotice?: ((notice: Notice) => unknown) | false };
  typed(value: string, oid: number): unknown;
  reserve(): Cancellable<{ unsafe(text: string, values: unknown[]): Cancellable<unknown[]>; release(): void }>;
}

const TEXT_OID = 25;

const watchedPools = new WeakMap<PostgresJsPool, CancelledCommits>();

/** `postgres` has one listener for the notices of a whole pool, so a cancelled commit fails all our statements that are under way. */
function watchNotices(pool: PostgresJsPool): CancelledCommits {
  const watched = watchedPools.get(pool);
  if (watched !== undefined) return watched;
  const commits = new CancelledCommits();
  // The driver's default.
  const onnotice = pool.options.onnotice ?? ((notice: Notice) => console.log(notice));
  pool.options.onnotice = (notice) => {
    commits.onNotice(notice);
    return onnotice && onnotice(notice);
  };
  watchedPools.set(pool, commits);
  return commits;
}

/**
 * `postgres` closes a connection whose cancellation gets no answer. The connection is reserved, so that no pipelined statement of the
 * application is cancelled or lost with ours.
 */
class PostgresJsSource implements ConnectionSource {
  readonly host: string | undefined;
  readonly #pool: PostgresJsPool;
  readonly #commits: CancelledCommits;

  constructor(pool: PostgresJsPool) {
    const [host, another] = pool.options.host;
    this.host = another === undefined ? host : undefined;
    this.#commits = watchNotices(pool);
    this.#pool = pool;
  }

  async use<Value>(signal: AbortSignal, work: (query: Query) => Promise<Value>): Promise<Value> {
    const reserved = await this.#pool.reserve().signal(signal);
    // The driver would spend a round trip on asking for the types.
    const addType = (value: string): unknown => this.#pool.typed(value, TEXT_OID);
    const query: Query = async (text, values = []) => await reserved.unsafe(text, values.map(addType)).signal(signal);
    try {
      return await work(this.#commits.watch(query));
    } catch (error) {
      // The driver has no method that closes one connection. The next one may reach the primary.
      if (isReadOnly(error)) await query("SELECT pg_terminate_backend(pg_backend_pid())").catch(ignore);
      throw error;
    } finally {
      reserved.release();
    }
  }
}

function ignore(): void {}
