// Pays out under a lock in Redis. PostgreSQL numbers the lives of that Redis, and refuses the writes of a former holder.
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import pg from "pg";
import { LOCK_REDIS_OPTIONS, RedisLock, SqlEpochBook, SqlFencingGuard } from "faultline/components/lock";

const { REDIS_URL = "redis://redis", DATABASE_URL = "postgres://postgres@db/bank" } = process.env;

const pool = new pg.Pool({ connectionString: DATABASE_URL, connectionTimeoutMillis: 5000, query_timeout: 5000 });
pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));

const redis = new Redis(REDIS_URL, LOCK_REDIS_OPTIONS).on("error", () => {});
const { epochOf } = new SqlEpochBook({ client: pool });
const lock = new RedisLock({ redis, epochOf });
const guard = new SqlFencingGuard({ name: "payouts" });

async function pay(fencing: bigint): Promise<void> {
  const client = await pool.connect();
  try {
    await client.query("BEGIN");
    // A paused holder would otherwise keep the guard's row, and with it the next holder, for as long as its pause lasts.
    // PgBouncer refuses this setting as an option of the pool.
    await client.query("SET LOCAL idle_in_transaction_session_timeout = '1s'");
    await guard.check(client, fencing);
    await client.query("INSERT INTO payouts (token) VALUES ($1)", [fencing]);
    await client.query("COMMIT");
    client.release();
  } catch (error) {
    // Closing the connection rolls its transaction back.
    client.release(true);
    throw error;
  }
}

async function payBatch(fencing: bigint, signal: AbortSignal): Promise<void> {
  for (let left = 5; left > 0 && !signal.aborted; left--) {
    await pay(fencing);
    await sleep(200);
  }
}

for (;;) {
  await lock.using("payouts", { ttlMs: 1000 }, payBatch).catch((error: unknown) => console.log(String(error)));
  await sleep(300);
}
