// Inserts rows on the primary until the standby is promoted, and then looks for each confirmed row there.
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

async function connect(host) {
  const client = new pg.Client({ host, user: "postgres", query_timeout: 1000 });
  await client.connect();
  return client;
}

const primary = await connect("db1");
const standby = await connect("db2");
await primary.query("CREATE TABLE orders (id int)");

const confirmed = [];
for (let id = 1; (await standby.query("SELECT pg_is_in_recovery() AS follows")).rows[0].follows; id++) {
  try {
    await primary.query("INSERT INTO orders VALUES ($1)", [id]);
    confirmed.push(id);
  } catch {
    // An order without an answer may be lost.
  }
  await sleep(250);
}

const kept = (await standby.query("SELECT id FROM orders")).rows.map(({ id }) => id);
const lost = confirmed.filter((id) => !kept.includes(id));
console.log(`${lost.length} of ${confirmed.length} confirmed orders are lost`);
process.exit(lost.length === 0 ? 0 : 1);
