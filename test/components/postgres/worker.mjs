// A correct service that needs only PostgreSQL: a job under a lock, and one that the leader of an election runs. Both write through a guard.
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
import { LockElection, PostgresLock, SqlFencingGuard } from "faultline/components/lock";

const pool = new pg.Pool({ connectionString: "postgres://postgres@db/app", max: 4, query_timeout: 3000 });
pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
const lock = new PostgresLock({ pool, timeoutMs: 400, retryMs: 150 });
const guards = {
  invoices: new SqlFencingGuard({ name: "invoices" }),
  reminders: new SqlFencingGuard({ name: "reminders", concurrent: true }),
};

/** Never rejects. */
async function write(table, fencing) {
  const client = await pool.connect().catch(() => undefined);
  try {
    await client?.query("BEGIN; SET LOCAL idle_in_transaction_session_timeout = 1000");
    await guards[table].check(client, fencing);
    await client.query(`INSERT INTO ${table} (token) VALUES ($1)`, [fencing]);
    await client.query("COMMIT");
    client.release();
  } catch {
    client?.release(true);
  }
}

async function sendInvoices(fencing, signal) {
  for (let left = 4; left > 0 && !signal.aborted; left--) {
    await write("invoices", fencing);
    await sleep(600);
  }
}

async function remind() {
  const election = new LockElection({ lock, key: "reminders", ttlMs: 1500 });
  for (;;) {
    if (election.isLeaderElected()) await write("reminders", election.epoch);
    await sleep(900);
  }
}

void remind();
for (;;) {
  await lock.using("invoices", { ttlMs: 1500, waitMs: 30_000 }, sendInvoices);
  await sleep(400);
}
