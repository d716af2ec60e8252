// Fails unless both servers of PostgreSQL have the same stock, and it fits their orders.
import assert from "node:assert";
import pg from "pg";

async function read(host) {
  const client = new pg.Client({ host, user: "postgres" });
  await client.connect();
  const { rows } = await client.query("SELECT n, (SELECT count(*)::int FROM orders) AS orders FROM stock");
  await client.end();
  return rows[0];
}

const primary = await read("db");
assert.equal(primary.n + primary.orders, 1000);
assert.deepEqual(await read("standby"), primary);
