// Orders that customers cancel and the warehouse ships. An order that is shipped during its cancellation is refunded too.
const { randomBytes, randomUUID } = require("node:crypto");
const express = require("express");
const Redis = require("ioredis");
const { Pool } = require("pg");

const FIXED = process.env.FIXED === "1";
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const redis = new Redis(process.env.REDIS_URL).on("error", console.error);
const app = express().use(express.json());

async function callProvider(path, key, body) {
  const answer = await fetch(`https://api.payments.example${path}`, {
    method: "POST",
    headers: { "content-type": "application/json", "idempotency-key": key },
    body: JSON.stringify(body),
  });
  if (!answer.ok) throw new Error(`The payment provider answered ${answer.status}`);
  return answer.json();
}

const publish = (order, type) => redis.rpush("events", JSON.stringify({ order, type, at: new Date() }));

// Each replica moves events from the queue to the audit log.
setInterval(async () => {
  try {
    for (const text of (await redis.lpop("events", 20)) ?? []) {
      const { order, type, at } = JSON.parse(text);
      await pool.query("INSERT INTO order_events (order_id, type, at) VALUES ($1, $2, $3)", [order, type, at]);
    }
  } catch (error) {
    console.error(error);
  }
}, 250);

app.post("/orders", async (req, res) => {
  const { sku, cents } = req.body;
  const id = randomUUID();
  const charge = await callProvider("/charges", `charge-${id}`, { cents });
  await pool.query("INSERT INTO orders (id, sku, cents, charge_id) VALUES ($1, $2, $3, $4)", [
    id,
    sku,
    cents,
    charge.id,
  ]);
  await publish(id, "paid");
  res.status(201).json({ id, status: "paid" });
});

app.get("/orders/:id", async (req, res) => {
  const { rows } = await pool.query("SELECT * FROM orders WHERE id = $1", [req.params.id]);
  if (rows.length === 0) return res.sendStatus(404);
  res.json(rows[0]);
});

app.post("/orders/:id/cancel", async (req, res) => {
  const { id } = req.params;
  const [order] = (await pool.query("SELECT status, cents, charge_id FROM orders WHERE id = $1", [id])).rows; // race: check
  if (order === undefined) return res.sendStatus(404);
  if (order.status !== "paid") return res.status(409).json({ error: "too late to cancel" });
  const condition = FIXED ? "status = 'paid'" : "status <> 'cancelled'";
  const { rowCount } = await pool.query(`UPDATE orders SET status = 'cancelled' WHERE id = $1 AND ${condition}`, [id]); // race: write
  if (rowCount === 0) return res.status(409).json({ error: "too late to cancel" });
  await callProvider("/refunds", `refund-${id}`, { charge: order.charge_id, cents: order.cents });
  await publish(id, "cancelled");
  res.json({ id, status: "cancelled" });
});

app.post("/warehouse/shipments", async (req, res) => {
  const tracking = `TR${randomBytes(5).toString("hex")}`;
  const { rowCount } = await pool.query(
    "UPDATE orders SET status = 'shipped', tracking = $2, shipped_at = now() WHERE id = $1 AND status = 'paid'",
    [req.body.order, tracking],
  );
  if (rowCount === 0) return res.status(409).json({ error: "the order is not open" });
  await publish(req.body.order, "shipped");
  res.status(201).json({ tracking });
});

app.listen(3000);
