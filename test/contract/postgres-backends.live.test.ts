// What a PostgresLock leaves on a server that keeps its statements waiting.
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { PostgresLock, type PostgresLockOptions } from "../../src/components/lock/index.ts";
import { startServer } from "../differential/postgres-server.ts";
import { hasPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import {
  AHEAD,
  askOnce,
  FROM_AHEAD,
  granted,
  nameTable,
  openFunction,
  openLink,
  openPg,
  openPostgresJs,
  refused,
} from "./postgres-pools.ts";
import { longCount } from "../long-count.ts";

const PATIENT = { timeout: 20_000 };

let server: Awaited<ReturnType<typeof startServer>>;
let port: number;
const ask = (text: string) => askOnce(port, text);
beforeAll(async () => {
  server = await startServer({}, false);
  port = server.port;
  await ask("CREATE ROLE lesser LOGIN; GRANT ALL ON SCHEMA public TO lesser");
});
afterAll(() => server.stop());

/** Makes the server wait. @returns A function that ends this. */
type Obstacle = (table: string) => Promise<() => Promise<unknown>>;

async function setStandby(name: string): Promise<void> {
  await ask(`ALTER SYSTEM SET synchronous_standby_names = '${name}'`);
  await ask("SELECT pg_reload_conf()");
  await expect
    .poll(() => ask("SHOW synchronous_standby_names"), PATIENT)
    .toEqual([{ synchronous_standby_names: name }]);
  // It is the checkpointer that tells the backends.
  await ask("CHECKPOINT");
}

const loseStandby: Obstacle = async () => {
  await setStandby("away");
  onTestFinished(() => setStandby(""));
  return () => setStandby("");
};

const lockTable: Obstacle = async (table) => {
  const pool = openPg({ port, max: 1, idleTimeoutMillis: 0, application_name: "test" });
  await pool.query(`BEGIN; LOCK TABLE ${table}`);
  return () => pool.query("ROLLBACK");
};

interface Load {
  readonly max: number;
  readonly timeoutMs: number;
  readonly durationMs: number;
}

const SHORT: Load = { max: 2, timeoutMs: 150, durationMs: 900 };
const FULL: Load = { max: 10, timeoutMs: 2_000, durationMs: longCount({ release: 15_000, full: 60_000 }) };

const CLIENTS = Object.entries<(load: Load) => PostgresLockOptions>({
  pg: ({ max }) => ({ pool: openPg({ port, max }) }),
  postgres: ({ max }) => ({ pool: openPostgresJs({ port, max }) }),
  "an adapter": ({ max, timeoutMs }) => ({
    pool: openFunction({ port, max, query_timeout: timeoutMs }),
    poolSize: max,
  }),
});

/** Asks for new keys during an obstacle, with one lasting lock and with new ones. @returns The most backends that they had. */
async function measure(
  options: PostgresLockOptions,
  obstacle: Obstacle,
  { timeoutMs, durationMs }: Load,
): Promise<number> {
  const admin = openPg({ port, application_name: "test" });
  const backends = "SELECT FROM pg_stat_activity WHERE backend_type = 'client backend' AND application_name <> 'test'";
  const count = async () => (await admin.query(backends)).rows.length;
  await expect.poll(count, PATIENT).toBe(0);
  const table = nameTable();
  const createLock = () => new PostgresLock({ ...options, table, timeoutMs });
  const lock = createLock();
  await granted(await lock.acquire("before", { waitMs: 20_000 })).release();
  const end = await obstacle(table);
  const requests = [];
  let most = 0;
  for (const untilMs = performance.now() + durationMs; performance.now() < untilMs;) {
    for (const client of [lock, createLock()]) requests.push(client.acquire(`order ${requests.length}`));
    await sleep(timeoutMs / 10);
    most = Math.max(most, await count());
  }
  for (const got of await Promise.all(requests))
    expect(refused(got).message).toMatch(/^POSTGRES_(TIMEOUT|UNAVAILABLE)/);
  await end();
  granted(await lock.acquire("after", { waitMs: 20_000 }));
  return most;
}

describe.each([
  ["a missing standby", loseStandby],
  ["a locked table", lockTable],
])("with %s, the backends stay within twice the pool's size", (_, obstacle) => {
  it.each(CLIENTS)("for %s", async (_, open) => {
    expect(await measure(open(SHORT), obstacle, SHORT)).toBeLessThanOrEqual(2 * SHORT.max);
  });

  it.each(CLIENTS)(`for %s, through ${FULL.durationMs / 1_000} s`, { timeout: 120_000 }, async (name, open) => {
    const most = await measure(open(FULL), obstacle, FULL);
    console.log(`${name}: at most ${most} backends`);
    expect(most).toBeLessThanOrEqual(2 * FULL.max);
  });

  it("for a role that cannot see its own statements", async () => {
    const pool = openPg({ port, max: SHORT.max, options: "-c role=lesser" });
    expect(await measure({ pool }, obstacle, SHORT)).toBeLessThanOrEqual(2 * SHORT.max);
  });

  it.skipIf(!hasPgBouncer)("behind PgBouncer, whose pool has 3", async () => {
    const bouncer = await startPgBouncer(port);
    onTestFinished(() => bouncer.stop());
    expect(await measure({ pool: openPg({ port: bouncer.port, max: 3 }) }, obstacle, SHORT)).toBeLessThanOrEqual(6);
  });
});

describe("behind an adapter without poolSize", () => {
  const measureAdapter = (load: Load): Promise<number> =>
    measure({ pool: openFunction({ port, max: load.max, query_timeout: load.timeoutMs }) }, loseStandby, load);

  it("a missing standby keeps the backends within twice the pool's size", async () => {
    expect(await measureAdapter({ ...SHORT, timeoutMs: 400, durationMs: 2_000 })).toBeLessThanOrEqual(2 * SHORT.max);
  });

  it.each([3, 20])(
    `so it does for a pool of %i, through ${FULL.durationMs / 1_000} s`,
    { timeout: 120_000 },
    async (max) => {
      const most = await measureAdapter({ ...FULL, max });
      console.log(`an adapter with ${max} connections and no poolSize: at most ${most} backends`);
      expect(most).toBeLessThanOrEqual(2 * max);
    },
  );
});

it("outlives a dead connection with a role that may not count the backends", async () => {
  await ask("REVOKE SELECT ON pg_stat_activity FROM public");
  onTestFinished(() => ask("GRANT SELECT ON pg_stat_activity TO public").then(() => undefined));
  const link = await openLink(port);
  const pool = openPg({ port: link.port, user: "lesser", max: 1 });
  const lock = new PostgresLock({ pool, table: nameTable(), timeoutMs: 300 });
  await granted(await lock.acquire("job", { ...FROM_AHEAD, waitMs: 20_000 })).release();
  link.breakNow("half open");
  expect(granted(await lock.acquire("job", { waitMs: 5_000 })).fencing).toBe(AHEAD + 2n);
});

it.each(CLIENTS.slice(0, 2))(
  "does not count a commit of %s whose wait for the standby was cancelled",
  async (name, open) => {
    await ask("ALTER ROLE postgres SET client_min_messages = error");
    onTestFinished(() => ask("ALTER ROLE postgres RESET client_min_messages").then(() => undefined));
    const table = nameTable();
    const lock = new PostgresLock({ ...open(FULL), table, timeoutMs: 20_000 });
    const held = granted(await lock.acquire("held", { ttlMs: 60_000, autoExtend: false }));
    await loseStandby(table);
    const cancelWaits = async <Value>(request: Promise<Value>): Promise<Value> => {
      const cancel = () => ask("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
      await expect.poll(() => Promise.race([request.then(() => "ended"), cancel()]), PATIENT).toBe("ended");
      return request;
    };
    expect(refused(await cancelWaits(lock.acquire(name))).message).toContain("standby was cancelled");
    const leftMs = held.leftMs();
    await cancelWaits(held.extend());
    expect(held.leftMs()).toBeLessThan(leftMs);
  },
);

it("passes the notices of postgres on to the application", async () => {
  const notices: unknown[] = [];
  const pool = openPostgresJs({ port, onnotice: (notice) => void notices.push(notice["message"]) });
  await new PostgresLock({ pool, table: nameTable() }).findHolder("job");
  await pool.unsafe("DO 'BEGIN RAISE NOTICE ''hello''; END'");
  expect(notices).toEqual(["hello"]);
});
