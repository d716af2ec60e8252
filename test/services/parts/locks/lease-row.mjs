import { LEASE_MS } from "./config.mjs";
import { pool } from "./db.mjs";

const LEASE = `${LEASE_MS} milliseconds`;

export async function take(key, owner) {
  const { rowCount } = await pool.query(
    `INSERT INTO leases (key, owner, expires_at) VALUES ($1, $2, now() + $3)
     ON CONFLICT (key) DO UPDATE SET owner = $2, expires_at = now() + $3 WHERE leases.expires_at < now()`,
    [key, owner, LEASE],
  );
  return rowCount === 1;
}

export async function renew(key, owner) {
  const sql = "UPDATE leases SET expires_at = now() + $2 WHERE key = $1 AND owner = $3";
  return (await pool.query(sql, [key, LEASE, owner])).rowCount === 1;
}

export async function giveUp(key, owner) {
  await pool.query("DELETE FROM leases WHERE key = $1 AND owner = $2", [key, owner]);
}
