// Takes each request of the lock to the right table, without a round trip of its own.
//
// The router guesses that a connection has the scope of the last one. The statement checks that guess, and does nothing if it is wrong.
// Where the path cannot matter, it checks only that the connection's path leads to the same table.
// After a new table has replaced another, a key stays in the former table for as long as it is held there, and then moves with its token.
import { warnOnce } from "../../../ports/defaults/warn.ts";
import { FaultlineError } from "../../../ports/errors.ts";
import { readRow, type Query } from "../sql/sql-client.ts";
import type { Placement, SqlTable } from "../sql/sql-table.ts";
import { SCOPE, waitForWriters } from "../sql/table-catalog.ts";
import { COMPONENT, formatFindInFormer, formatMove, type Target } from "./lock-statements.ts";
import { isForbidden } from "./postgres-errors.ts";

/** So many recent scopes are listed in a statement, so that a pool with a few different paths needs no second try. */
const SCOPES_MAX = 16;
/** Behind a function, each try may get a connection with another scope. */
const TRIES_MAX = 100;

const BOOLEAN = /^(?:true|false)$/;
const ADMISSION_ROW = { component: COMPONENT, columns: { scope: SCOPE, expected: BOOLEAN, stalled: BOOLEAN } };
const MOVE_ROW = { component: COMPONENT, columns: { stays: BOOLEAN } };

export interface LockRequest {
  /** As it is stored. */
  readonly key: string;
  /** Only such a request writes a marker or moves a key, so `findHolder` needs no right to write. */
  readonly mayGrant: boolean;
}

export interface Route {
  /** True if the key is still in a former table, where nobody may get it anew. */
  readonly isFormer: boolean;
  /** Sends a statement, and adds its last parameter. */
  readonly send: (format: (target: Target) => string, values: readonly string[]) => Promise<readonly unknown[]>;
}

/** Ends a try whose statement has met another scope. It never leaves the router. */
class WrongScope extends Error {
  readonly scope: string;
  constructor(scope: string) {
    super(`The connection has the scope ${scope}.`);
    this.scope = scope;
  }
}

export interface TableRouterOptions {
  readonly table: SqlTable;
  readonly timeoutMs: number;
  readonly stallMs: number | undefined;
}

export class TableRouter {
  readonly #options: TableRouterOptions;
  /** The latest first. */
  #recent: readonly Placement[] = [];
  /** Those whose former tables can get no further grant from a client of this scope. */
  readonly #drained = new WeakSet<Placement>();

  constructor(options: TableRouterOptions) {
    this.#options = options;
  }

  async use<Value>(query: Query, request: LockRequest, work: (route: Route) => Promise<Value>): Promise<Value> {
    const { table } = this.#options;
    let placement = this.#recent[0] ?? (await table.resolve(query));
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const tried = placement;
      const others = this.#recent.filter(({ scope }) => scope !== tried.scope);
      this.#recent = [tried, ...others].slice(0, SCOPES_MAX);
      try {
        return await work(await this.#route(query, request, tried));
      } catch (error) {
        placement = await this.#chooseAgain(query, tried, error);
      }
    }
    throw table.createUnsteadyError();
  }

  /** Throws the error, unless a wrong guess explains it. */
  async #chooseAgain(query: Query, tried: Placement, error: unknown): Promise<Placement> {
    const { table } = this.#options;
    if (error instanceof WrongScope) return table.findKnown(error.scope) ?? (await table.resolve(query));
    // The table may be that of another path or role.
    if (!table.forgetIfMissing(tried, error) && !isForbidden(error)) throw error;
    this.#recent = this.#recent.filter((placement) => placement !== tried);
    const placement = await table.resolve(query);
    if (describePlacement(placement) === describePlacement(tried)) throw error;
    return placement;
  }

  async #route(query: Query, request: LockRequest, placement: Placement): Promise<Route> {
    const { table } = this.#options;
    const { lookup, servesAnyPath } = placement;
    // PostgreSQL refuses a statement that names a forbidden function, even if it would not call it.
    const stallMs = lookup.maySeeActivity ? this.#options.stallMs : undefined;
    if (request.mayGrant) await table.mark(query, placement);
    const former = await this.#findFormer(query, request, placement);
    const target = { table: former ?? this.#nameInStatement(placement), name: table.name, stallMs };
    const scopes = this.#listScopes(request, placement);
    const listed = [...scopes, ...(servesAnyPath ? [lookup.destination] : [])].join(" ");
    const send: Route["send"] = async (format, values) => {
      const rows = await query(format(target), [...values, listed]);
      const { scope, expected, stalled } = readRow(rows, ADMISSION_ROW);
      if (expected === "false") throw new WrongScope(scope);
      if (stalled === "true") throw createStalledError();
      if (!scopes.includes(scope)) {
        // The next statement may get yet another connection, so this marker can only follow the request.
        const shared = table.share(placement, scope);
        if (request.mayGrant) await table.mark(query, shared);
      }
      return rows;
    };
    return { isFormer: former !== undefined, send };
  }

  /** The former table that still has the key, if any. */
  async #findFormer(query: Query, { key, mayGrant }: LockRequest, placement: Placement): Promise<string | undefined> {
    const { table, formerTables } = placement;
    if (mayGrant && !this.#drained.has(placement)) {
      // A grant that began before the new table existed may still be running.
      for (const former of formerTables) await drain(query, former);
      this.#drained.add(placement);
    }
    for (const former of formerTables) {
      const rows = await (mayGrant
        ? query(formatMove({ table, former }), [key, String(this.#options.timeoutMs)])
        : query(formatFindInFormer({ table, former }), [key]));
      if (readRow(rows, MOVE_ROW).stays === "true") return former;
    }
    return undefined;
  }

  /** Without a schema, one statement serves all tenants. */
  #nameInStatement({ table, followsPath }: Placement): string {
    return followsPath ? this.#options.table.name : table;
  }

  /** The scope of the placement, and the recent ones that would get the very same statement, and need nothing before it. */
  #listScopes({ mayGrant }: LockRequest, placement: Placement): string[] {
    const isAlike = (other: Placement): boolean =>
      this.#nameInStatement(other) === this.#nameInStatement(placement) &&
      other.formerTables.length + placement.formerTables.length === 0 &&
      (other.unmarked.size === 0 || !mayGrant);
    return [...new Set([placement, ...this.#recent.filter(isAlike)].map(({ scope }) => scope))];
  }
}

/** A role with grants on single columns may write to a table, but not lock it. */
async function drain(query: Query, former: string): Promise<void> {
  try {
    await waitForWriters(query, former);
  } catch (error) {
    if (!isForbidden(error)) throw error;
    const message =
      `${COMPONENT} may not lock its former table ${former}, so it can miss a grant that began there just as the new table was created. ` +
      "Grant this role UPDATE on that whole table.";
    warnOnce(new Error(message));
  }
}

function describePlacement({ scope, table, formerTables, lookup }: Placement): string {
  return JSON.stringify([scope, table, formerTables, lookup.maySeeActivity]);
}

function createStalledError(): FaultlineError {
  return new FaultlineError(
    "POSTGRES_UNAVAILABLE",
    "an earlier commit of the lock is still waiting for the synchronous standby. Check that standby.",
  );
}
