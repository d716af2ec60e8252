import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.URL, connectionTimeoutMillis: 2_000, query_timeout: 2_000 });
pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));

export async function order(id) {
  await pool.query(
    `WITH added AS (INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING RETURNING id)
     UPDATE stock SET n = n - 1 FROM added`,
    [id],
  );
}

export async function readStock() {
  return (await pool.query("SELECT n FROM stock")).rows[0].n;
}
