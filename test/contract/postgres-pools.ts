// The pools with which the tests of PostgresLock reach a server on loopback.
import pg from "pg";
import postgres from "postgres";
import { expect, onTestFinished, vi } from "vitest";
import { PostgresLock, type Acquisition, type HeldLock, type SqlClient } from "../../src/components/lock/index.ts";
import { FaultyLink } from "./faulty-link.ts";

/** Far above the server's clock. After a request with `FROM_AHEAD`, the tokens of its key count the grants. */
export const AHEAD = 2n ** 60n;
export const FROM_AHEAD = { above: AHEAD };

export interface PoolSettings {
  readonly port: number;
  readonly user?: string;
  readonly database?: string;
  readonly max?: number;
}

const DEFAULTS = { host: "127.0.0.1", user: "postgres", database: "postgres" };

/** It has no time limit of its own, and ends with the test. */
export function openPg(settings: PoolSettings & pg.PoolConfig): pg.Pool {
  const pool = new pg.Pool({ ...DEFAULTS, ...settings }).on("error", () => undefined);
  // Not awaited, because a connection may be dead.
  onTestFinished(() => void pool.end());
  return pool;
}

export function openPostgresJs(
  settings: PoolSettings & { onnotice?: (notice: postgres.Notice) => void },
): postgres.Sql {
  const sql = postgres({
    ...DEFAULTS,
    cancel_timeout: 0.5,
    backoff: () => 0.05,
    onnotice: () => undefined,
    ...settings,
  });
  onTestFinished(() => sql.end({ timeout: 0 }));
  return sql;
}

export function openFunction(settings: PoolSettings & pg.PoolConfig): SqlClient {
  const pool = openPg(settings);
  return async (text, values) => (await pool.query<object>(text, values)).rows;
}

export const POOLS = { pg: openPg, postgres: openPostgresJs, "a function": openFunction };

/** A link that can break at a statement that grants a lock. */
export async function openLink(port: number): Promise<FaultyLink> {
  const link = await FaultyLink.to(port, /INSERT INTO/);
  onTestFinished(() => link.close());
  return link;
}

/** Runs a statement on a connection of its own. */
export async function askOnce(port: number, text: string): Promise<Record<string, unknown>[]> {
  const client = new pg.Client({ ...DEFAULTS, port });
  await client.on("error", () => undefined).connect();
  return (await client.query<Record<string, unknown>>(text).finally(() => client.end())).rows;
}

/** Kills one process of the server. It then ends all the others, drops its memory, and recovers from its log. */
export async function crashServer(port: number): Promise<void> {
  const findWriter = async (): Promise<unknown> =>
    (await askOnce(port, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'"))[0]?.["pid"];
  const writer = await findWriter();
  expect.assert(typeof writer === "number");
  process.kill(writer, "SIGKILL");
  await expect.poll(async () => (await findWriter()) ?? writer, { timeout: 20_000 }).not.toBe(writer);
}

/** Asks for a lock whose first connection refuses writes as a standby does, while later ones accept them. */
export async function acquireAfterSwitchOver(port: number, open: (user: string) => SqlClient): Promise<Acquisition> {
  const table = nameTable();
  const user = `user_of_${table}`;
  await askOnce(port, `CREATE ROLE ${user} LOGIN SUPERUSER; ALTER ROLE ${user} SET default_transaction_read_only = on`);
  const lock = new PostgresLock({ pool: open(user), table, timeoutMs: 20_000 });
  expect(refused(await lock.acquire("job")).message).toContain("leads to the primary");
  await askOnce(port, `ALTER ROLE ${user} RESET ALL`);
  return lock.acquire("job", { ...FROM_AHEAD, waitMs: 10_000 });
}

/** Collects the warnings of the process until the test ends. */
export function watchWarnings(): unknown[] {
  const warnings: unknown[] = [];
  const spy = vi.spyOn(process, "emitWarning").mockImplementation((warning) => void warnings.push(warning));
  onTestFinished(() => spy.mockRestore());
  return warnings;
}

let tables = 0;

/** The name of a table that does not exist yet. */
export function nameTable(): string {
  return `locks_${++tables}`;
}

export function granted(got: Acquisition): HeldLock {
  if (got.outcome !== "granted") throw got.outcome === "busy" ? new Error("The lock is busy.") : got.error;
  onTestFinished(() => void got.lock.offer());
  return got.lock;
}

export function refused(got: Acquisition): Error {
  if (got.outcome !== "unavailable") throw new Error(`Expected the lock to be unavailable, but it is ${got.outcome}.`);
  return got.error;
}
