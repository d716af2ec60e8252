// #if fenced
import { SqlEpochBook } from "faultline/components";
// #end
import { pool } from "./db.mjs";
// #if fenced

export const { epochOf } = new SqlEpochBook({ client: pool });
// #end

export async function order(series, count) {
  const { rows } = await pool.query(
    `INSERT INTO series (name, ordered) VALUES ($1, $2)
     ON CONFLICT (name) DO UPDATE SET ordered = series.ordered + $2 RETURNING ordered`,
    [series, count],
  );
  return rows[0].ordered;
}

export async function readSeries(series) {
  const { rows } = await pool.query(
    "SELECT ordered, (SELECT coalesce(max(number), 0) FROM invoices WHERE series = $1) AS issued FROM series WHERE name = $1",
    [series],
  );
  return rows[0] ?? { ordered: 0, issued: 0 };
}

export async function issue(invoice) {
  const values = [invoice.series, invoice.number, invoice.cents];
  // #if unchecked
  await pool.query("INSERT INTO invoices (series, number, cents) VALUES ($1, $2, $3)", values);
  // #end
  // #if queue
  await pool.query(
    "INSERT INTO invoices (series, number, cents, idempotency_key) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING",
    [...values, `${invoice.series}-${invoice.number}`],
  );
  // #end
  // #if fenced
  const { rowCount } = await pool.query(
    `WITH fenced AS (UPDATE series SET token = $4 WHERE name = $1 AND token <= $4 RETURNING name)
     INSERT INTO invoices (series, number, cents) SELECT name, $2, $3 FROM fenced`,
    [...values, invoice.token],
  );
  if (rowCount === 0) throw new Error(`token ${invoice.token} is stale`);
  // #end
}
