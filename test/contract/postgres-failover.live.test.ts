// What a standby, and a failover to it, do to a PostgresLock.
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { PostgresLock } from "../../src/components/lock/index.ts";
import { startServer } from "../differential/postgres-server.ts";
import { granted, nameTable, openLink, openPg, refused } from "./postgres-pools.ts";

const PATIENT = { timeout: 20_000 };

let primary: Awaited<ReturnType<typeof startServer>>;
beforeAll(async () => void (primary = await startServer({}, false)));
afterAll(() => primary.stop());

/** A standby that has the first grant of `job`, and gets its log through a link that can break. */
async function startStandby() {
  const table = nameTable();
  const primaryPool = openPg({ port: primary.port });
  const onPrimary = new PostgresLock({ pool: primaryPool, table, timeoutMs: 500 });
  await granted(await onPrimary.acquire("job", { waitMs: 20_000 })).release();
  const link = await openLink(primary.port);
  const standby = await startServer({}, false, link.port);
  onTestFinished(() => standby.stop());
  const pool = openPg({ port: standby.port });
  const readStates = async () => (await primaryPool.query<object>("SELECT state FROM pg_stat_replication")).rows;
  await expect.poll(readStates, PATIENT).toEqual([{ state: "streaming" }]);
  const promote = () => pool.query("SELECT pg_promote()");
  return { link, primaryPool, onPrimary, onStandby: new PostgresLock({ pool, table }), promote };
}

it("grants nothing on a standby, and gives a larger token after a failover that lost its grant", async () => {
  const { link, onPrimary, onStandby, promote } = await startStandby();
  expect(refused(await onStandby.acquire("job")).message).toMatch(/^POSTGRES_ERROR: .*read-only.*leads to the primary/);
  link.breakNow("black hole");
  const first = granted(await onPrimary.acquire("job"));
  await promote();
  const second = granted(await onStandby.acquire("job"));
  expect(first.isHeld()).toBe(true);
  expect(second.fencing).toBeGreaterThan(first.fencing);
  // The old primary is back, and knows nothing of its successor's grant.
  await first.release();
  expect(granted(await onPrimary.acquire("job")).fencing).toBeGreaterThan(second.fencing);
});

it("grants only what a synchronous standby has, so that a failover keeps the holder and its token", async () => {
  const { link, primaryPool, onPrimary, onStandby, promote } = await startStandby();
  await primaryPool.query("ALTER SYSTEM SET synchronous_standby_names = '*'");
  await primaryPool.query("SELECT pg_reload_conf()");
  const readStates = async () => (await primaryPool.query<object>("SELECT sync_state FROM pg_stat_replication")).rows;
  await expect.poll(readStates, PATIENT).toEqual([{ sync_state: "sync" }]);
  const held = granted(await onPrimary.acquire("job", { holder: "a" }));
  link.breakNow("black hole");
  expect(refused(await onPrimary.acquire("other")).message).toMatch(/^POSTGRES_(TIMEOUT|UNAVAILABLE)/);
  await promote();
  expect(await onStandby.acquire("job")).toEqual({ outcome: "busy" });
  expect(await onStandby.findHolder("job")).toEqual({ holder: "a", fencing: held.fencing });
});
