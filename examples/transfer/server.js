import express from "express";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", (error) => console.log(`lost an idle connection: ${error.message}`));
pool.on("connect", (client) => client.on("error", () => {}));
// Without FOR UPDATE, two transactions can read the same balance, and the second write undoes the first.
const read = `SELECT id, balance FROM accounts WHERE id IN ($1, $2) ORDER BY id ${process.env.LOCK ?? ""}`;

const app = express().use(express.json());
app.post("/transfers", async ({ body: { from, to, amount } }, response) => {
  const db = await pool.connect();
  try {
    await db.query("BEGIN");
    const { rows } = await db.query(read, [from, to]);
    for (const { id, balance } of rows)
      await db.query("UPDATE accounts SET balance = $2 WHERE id = $1", [id, balance + (id === to ? amount : -amount)]);
    await db.query("COMMIT");
    db.release();
    response.sendStatus(201);
  } catch (error) {
    // The pool closes this connection, which rolls its transaction back.
    db.release(error);
    response.sendStatus(503);
  }
});
app.listen(3000);
