// A correct service for long-list.mjs. Every change also counts in one row, so all pairs of changes meet.
import { createServer } from "node:http";
import pg from "pg";

const pool = new pg.Pool({ connectionString: "postgres://postgres@db/postgres" });

async function handle(method, table, id) {
  if (id === undefined) return (await pool.query(`INSERT INTO ${table} (amount) VALUES (0) RETURNING *`)).rows[0];
  if (method === "GET") return (await pool.query(`SELECT * FROM ${table} WHERE id = $1`, [id])).rows[0];
  const db = await pool.connect();
  await db.query("BEGIN");
  const [{ amount }] = (await db.query(`SELECT amount FROM ${table} WHERE id = $1 FOR UPDATE`, [id])).rows;
  await db.query(`UPDATE ${table} SET amount = $2 WHERE id = $1`, [id, amount + 1]);
  await db.query("UPDATE totals SET changes = changes + 1");
  await db.query("COMMIT").finally(() => db.release());
  return { amount: amount + 1 };
}

createServer(({ method, url }, response) => {
  handle(method, ...url.split("/").slice(1)).then(
    (body) => response.end(JSON.stringify(body)),
    () => response.writeHead(500).end(),
  );
}).listen(80);
