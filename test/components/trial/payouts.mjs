// Pays out of accounts in PostgreSQL, with one lock for each account. A row keeps the highest fencing token that has changed it.
import { setTimeout as sleep } from "node:timers/promises";
import { LOCK_REDIS_OPTIONS, RedisLock } from "faultline/components";
import { Redis } from "ioredis";
import pg from "pg";

const { MISUSE } = process.env;
const pool = new pg.Pool({
  connectionString: "postgres://postgres@db/bank",
  connectionTimeoutMillis: 1000,
  query_timeout: 1000,
});
pool.on("error", () => {});

async function epochOf(server) {
  const sql = "INSERT INTO epochs (server) VALUES ($1) ON CONFLICT (server) DO UPDATE SET server = $1 RETURNING epoch";
  return (await pool.query(sql, [server])).rows[0].epoch;
}

const redis = new Redis("redis://redis", LOCK_REDIS_OPTIONS).on("error", () => {});
const locks = new RedisLock({ redis, epochOf, timeoutMs: 300 });

function pay(account, token) {
  const check = MISUSE === "sql-without-token-check" ? "" : " AND token <= $2";
  return pool.query(`UPDATE accounts SET paid = paid + 1, token = $2 WHERE id = $1${check}`, [account, String(token)]);
}

async function payInstalments(account, lock) {
  for (let instalment = 0; instalment < 8; instalment++) {
    if (MISUSE !== "checks-lock-once" && !lock.isHeld()) return;
    try {
      await pay(account, lock.fencing);
    } catch (error) {
      if (MISUSE === "retries-in-background") retryLater(account, lock.fencing, 8 - instalment);
      throw error;
    }
    await sleep(250);
  }
}

function retryLater(account, token, count) {
  setTimeout(async () => {
    for (let left = count; left > 0; left--) await pay(account, token).catch(() => sleep(250));
  }, 1500);
}

const lastTokens = new Map();

async function settle(account) {
  const got = await locks.acquire(`account:${account}`, { ttlMs: 1000 });
  if (got.lock === undefined) {
    if (MISUSE === "works-when-lock-unavailable" && got.outcome === "unavailable")
      await payInstalments(account, { isHeld: () => true, fencing: lastTokens.get(account) ?? 0 });
    return;
  }
  lastTokens.set(account, got.lock.fencing);
  if (MISUSE === "no-release-after-error") {
    await payInstalments(account, got.lock);
    await got.lock.release();
    return;
  }
  try {
    await payInstalments(account, got.lock);
  } finally {
    await got.lock.release();
  }
}

for (let turn = 0; ; turn++) {
  await settle(1 + (turn % 2)).catch((error) => console.log(`payout failed: ${error.message}`));
  await sleep(200);
}
