// Gift cards, bought at a payment provider. A purchase reads the balance and writes the new one, so one of two is free.
import { randomBytes } from "node:crypto";
import express from "express";
import Redis from "ioredis";
import pg from "pg";

const FIXED = process.env.FIXED === "1";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const redis = new Redis(process.env.REDIS_URL).on("error", console.error);
const app = express().use(express.json());

app.post("/login", async (req, res) => {
  const { rows } = await pool.query("SELECT id FROM customers WHERE email = $1", [req.body.email]);
  if (rows.length === 0) return res.sendStatus(401);
  const sid = randomBytes(16).toString("hex");
  await redis.set(`session:${sid}`, rows[0].id, "EX", 3600);
  res.cookie("sid", sid, { httpOnly: true }).sendStatus(204);
});

app.use(async (req, res, next) => {
  const sid = /sid=(\w+)/.exec(req.headers.cookie ?? "")?.[1];
  req.customer = await redis.getex(`session:${sid}`, "EX", 3600);
  if (req.customer === null) return res.sendStatus(401);
  next();
});

app.post("/cards", async (req, res) => {
  const answer = await fetch("https://api.payments.example/charges", {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ customer: req.customer, cents: req.body.cents }),
  });
  if (!answer.ok) return res.sendStatus(402);
  const charge = await answer.json();
  const { rows } = await pool.query(
    "INSERT INTO cards (code, customer_id, charge_id, cents) VALUES ($1, $2, $3, $4) RETURNING code, cents",
    [randomBytes(6).toString("hex").toUpperCase(), req.customer, charge.id, req.body.cents],
  );
  res.status(201).json(rows[0]);
});

app.post("/cards/:code/purchases", async (req, res) => {
  const { item, cents } = req.body;
  const db = await pool.connect();
  try {
    await db.query("BEGIN");
    const select = `SELECT id, cents FROM cards WHERE code = $1 ${FIXED ? "FOR UPDATE" : ""}`;
    const [card] = (await db.query(select, [req.params.code])).rows; // race: check
    if (card === undefined || card.cents < cents) {
      await db.query("ROLLBACK");
      return res.status(422).json({ error: "insufficient balance" });
    }
    const left = card.cents - cents;
    await db.query("UPDATE cards SET cents = $2, updated_at = now() WHERE id = $1", [card.id, left]); // race: write
    const insert = "INSERT INTO purchases (card_id, item, cents) VALUES ($1, $2, $3) RETURNING id, created_at";
    const { rows } = await db.query(insert, [card.id, item, cents]);
    await db.query("COMMIT");
    res.status(201).json({ ...rows[0], left });
  } catch (error) {
    await db.query("ROLLBACK");
    throw error;
  } finally {
    db.release();
  }
});

app.get("/cards/:code", async (req, res) => {
  const { rows } = await pool.query("SELECT code, cents, updated_at FROM cards WHERE code = $1", [req.params.code]);
  if (rows.length === 0) return res.sendStatus(404);
  res.json(rows[0]);
});

app.listen(3000);
