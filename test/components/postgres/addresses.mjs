// Gives each host a free address. `early` chooses it before the lock, and `guarded` also tests that it is still free.
import { createServer } from "node:http";
import pg from "pg";
import { PostgresLock } from "faultline/components/lock";

const mode = process.argv[2];
const pool = new pg.Pool({ connectionString: "postgres://postgres@db/postgres" });
const lock = new PostgresLock({ pool });
const choose = async () =>
  (await pool.query("SELECT id FROM addresses WHERE host IS NULL ORDER BY id LIMIT 1")).rows[0].id;

createServer(async (request, response) => {
  const early = mode === "locked" ? undefined : await choose();
  await lock.using("addresses", { ttlMs: 10_000, waitMs: 5000 }, async () => {
    const guard = mode === "guarded" ? " AND host IS NULL" : "";
    await pool.query(`UPDATE addresses SET host = $1 WHERE id = $2${guard}`, [request.url, early ?? (await choose())]);
  });
  response.end();
}).listen(80);
