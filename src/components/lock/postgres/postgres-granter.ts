import type { Clock } from "../../../ports/clock.ts";
import { toError } from "../../../ports/errors.ts";
import { withinLimit } from "../../../ports/time-limit.ts";
import type { Timers } from "../../../ports/timers.ts";
import type { Asked, Granter } from "../granter.ts";
import { lateError } from "../lock-server.ts";
import { DIGITS, readRow, type Query } from "../sql/sql-client.ts";
import type { SqlTable } from "../sql/sql-table.ts";
import { removeSchema } from "../sql/table-catalog.ts";
import type { BackendBudget } from "./backend-budget.ts";
import {
  COMPONENT,
  COUNT_RUNNING,
  escapeText,
  formatExtend,
  formatFindHolder,
  formatGrant,
  formatRelease,
  unescapeText,
} from "./lock-statements.ts";
import type { ConnectionSource } from "./pools.ts";
import { createTimeoutError, explainError, isConflict, isForbidden, isRefusal } from "./postgres-errors.ts";
import { TableRouter, type LockRequest, type Route } from "./table-router.ts";
import { TokenHistory } from "./token-history.ts";

export interface PostgresGranterOptions {
  readonly source: ConnectionSource;
  readonly budget: BackendBudget;
  readonly table: SqlTable;
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly timers: Timers;
}

/** Times that a statement is sent whose deadline the server found to be over: its clock was not known, or was set meanwhile. */
const LATE_TRIES_MAX = 3;
/** Times that a statement is sent under `REPEATABLE READ` or `SERIALIZABLE`. Each conflict means that another request succeeded. */
const CONFLICT_TRIES_MAX = 100;
/** Pauses before a release that failed is sent again, ms. */
const RELEASE_PAUSES_MS = [100, 400, 1_600];

const EXTEND_ROW = { component: COMPONENT, columns: { now: DIGITS, token: /^\d*$/ } };
const GRANT_ROW = { component: COMPONENT, columns: { ...EXTEND_ROW.columns, last: DIGITS } };
const RELEASE_ROW = { component: COMPONENT, columns: { token: /^\d*$/ } };
const RUNNING_ROW = { component: COMPONENT, columns: { running: DIGITS } };
const HOLDER_ROW = { component: COMPONENT, columns: { owner: /^/, token: /^\d*$/ } };

interface GrantRequest {
  readonly owner: string;
  /** The owner that must hold the lock now; `""` for a free lock. */
  readonly former: string;
  readonly ttlMs: number;
  readonly above: bigint;
}

/** One call, with its connection. */
interface Session extends Route {
  /** When the caller stops waiting, ms of our monotonic clock. */
  readonly giveUpAtMs: number;
}

/** Grants locks in one table. Every call ends within `timeoutMs`, and sends no statement after that. */
export class PostgresGranter implements Granter {
  readonly description;
  readonly #options: PostgresGranterOptions;
  readonly #router: TableRouter;
  readonly #history = new TokenHistory();
  /** The server's clock less ours, ms: at most so much, because the server read its clock after the request was sent. */
  #aheadMs: number | undefined;

  constructor(options: PostgresGranterOptions) {
    this.description = { kind: "postgres", server: options.source.host };
    this.#options = options;
    const { table, timeoutMs, budget } = options;
    this.#router = new TableRouter({ table, timeoutMs, stallMs: budget.findStallMs(timeoutMs) });
  }

  acquire(key: string, token: string, ttlMs: number, above: bigint): Promise<Asked> {
    return this.#grant(key, { owner: token, former: "", ttlMs, above });
  }

  /** A plain `SELECT`, which is much less work for the planner than a grant. */
  async findGrant(key: string): Promise<string | undefined> {
    return (await this.findHolder(key))?.fencing.toString();
  }

  takeOver(key: string, { from, to }: { from: string; to: string }, ttlMs: number): Promise<Asked> {
    return this.#grant(key, { owner: to, former: from, ttlMs, above: 0n });
  }

  async extend(key: string, token: string, ttlMs: number): Promise<boolean> {
    const { timeoutMs } = this.#options;
    const values = [escapeText(key), escapeText(token), String(ttlMs)];
    const { row } = await this.#call({ key: escapeText(key), mayGrant: false }, (session) =>
      this.#sendInTime(key, session, async (deadline) => {
        const rows = await session.send(formatExtend, [...values, deadline, String(timeoutMs)]);
        return readRow(rows, EXTEND_ROW);
      }),
    );
    return row.token !== "";
  }

  /** After a failure it is repeated for a moment: a broken connection is soon replaced, and others need not wait for the TTL. */
  release(key: string, token: string): Promise<boolean> {
    return this.#release(key, token, RELEASE_PAUSES_MS);
  }

  /** The token that holds a lock, and its fencing token. Rejects without an answer. */
  async findHolder(key: string): Promise<{ readonly token: string; readonly fencing: bigint } | undefined> {
    const request = { key: escapeText(key), mayGrant: false };
    const row = readRow(await this.#call(request, ({ send }) => send(formatFindHolder, [request.key])), HOLDER_ROW);
    if (row.token === "") return undefined;
    return { token: unescapeText(row.owner), fencing: BigInt(row.token) };
  }

  async #grant(key: string, { owner, former, ttlMs, above }: GrantRequest): Promise<Asked> {
    const { timeoutMs } = this.#options;
    const noteGrant = this.#history.expectGrant(key);
    let sent = 0;
    try {
      const { row, askedAtMs } = await this.#call({ key: escapeText(key), mayGrant: true }, (session) =>
        this.#sendInTime(key, session, async (deadline) => {
          sent++;
          // In a former table, a free lock is not granted. The owner only gets a grant again whose answer was lost.
          const holder = session.isFormer && former === "" ? owner : former;
          const values = [escapeText(key), escapeText(owner), escapeText(holder), String(above), String(ttlMs)];
          const rows = await session.send(formatGrant, [...values, deadline, String(timeoutMs)]);
          return readRow(rows, GRANT_ROW);
        }),
      );
      if (row.token === "") return { outcome: "busy", grant: row.last };
      const fencing = BigInt(row.token);
      noteGrant(fencing);
      return { outcome: "granted", fencing, askedAtMs };
    } catch (error) {
      return { outcome: "unavailable", error: toError(error), mayBeGranted: sent > 0 && !isRefusal(error) };
    }
  }

  async #release(key: string, token: string, [pauseMs, ...laterPausesMs]: readonly number[]): Promise<boolean> {
    const { timeoutMs, timers } = this.#options;
    const values = [escapeText(key), escapeText(token), String(timeoutMs)];
    try {
      const rows = await this.#call({ key: escapeText(key), mayGrant: false }, ({ send }) =>
        send(formatRelease, values),
      );
      return readRow(rows, RELEASE_ROW).token !== "";
    } catch (error) {
      const repeat = (): void => void this.#release(key, token, laterPausesMs).catch(() => undefined);
      if (pauseMs !== undefined) timers.create("lock release", repeat).arm(pauseMs);
      throw error;
    }
  }

  /** Sends a statement with the moment at which its caller gives up, as the server's clock will show it. */
  async #sendInTime<Row extends { readonly now: string; readonly token: string }>(
    key: string,
    { giveUpAtMs }: Session,
    send: (deadline: string) => Promise<Row>,
  ): Promise<{ readonly row: Row; readonly askedAtMs: number }> {
    for (let tries = 0; tries < LATE_TRIES_MAX; tries++) {
      const askedAtMs = this.#options.clock.monotonic();
      const deadlineMs = this.#aheadMs === undefined ? 0 : Math.ceil(giveUpAtMs + this.#aheadMs);
      const row = await send(String(deadlineMs));
      const nowMs = Number(row.now);
      this.#aheadMs = nowMs - askedAtMs;
      if (row.token !== "" || nowMs <= deadlineMs) return { row, askedAtMs };
    }
    throw lateError(key);
  }

  #call<Value>(request: LockRequest, work: (session: Session) => Promise<Value>): Promise<Value> {
    const { source, budget, timeoutMs, clock, timers } = this.#options;
    const giveUpAtMs = clock.monotonic() + timeoutMs;
    const countRunning = (ageMs: number): Promise<number> => this.#countRunning(ageMs);
    return this.#limit((signal) =>
      budget.use({ signal, timers, countRunning }, (track) =>
        source.use(signal, (send) => {
          const query = repeatOnConflict(track(send), signal);
          return this.#router.use(query, request, (route) => work({ ...route, giveUpAtMs }));
        }),
      ),
    );
  }

  async #countRunning(ageMs: number): Promise<number> {
    const { source, table, timeoutMs } = this.#options;
    // A statement may have reached its backend only after it was given up.
    const values = [removeSchema(table.name), String(Math.floor(ageMs - timeoutMs))];
    try {
      const rows = await this.#limit((signal) => source.use(signal, (query) => query(COUNT_RUNNING, values)));
      return Number(readRow(rows, RUNNING_ROW).running);
    } catch (error) {
      // A role that may not read pg_stat_activity would never get its slots back.
      if (isForbidden(error)) return 0;
      throw error;
    }
  }

  /** Aborts `work` and rejects after `timeoutMs`. Explains any error. */
  async #limit<Value>(work: (signal: AbortSignal) => Promise<Value>): Promise<Value> {
    const { table, timeoutMs, timers } = this.#options;
    const abort = new AbortController();
    const working = work(abort.signal);
    const giveUp = (): Error => {
      const error = createTimeoutError(timeoutMs);
      abort.abort(error);
      return error;
    };
    try {
      return await withinLimit(working, { timers, name: "lock request", limitMs: timeoutMs, createError: giveUp });
    } catch (error) {
      throw explainError(error, table);
    }
  }
}

/** One statement cannot choose its isolation level, so it must cope with the default of its session. */
function repeatOnConflict(send: Query, signal: AbortSignal): Query {
  return async (text, values) => {
    for (let tries = 1; ; tries++) {
      signal.throwIfAborted();
      try {
        return await send(text, values);
      } catch (error) {
        if (!isConflict(error) || tries === CONFLICT_TRIES_MAX) throw error;
      }
    }
  };
}
