// Teams invite people, and a queue sends the mails. An address is looked up and then inserted, so it can be invited twice.
import { randomUUID } from "node:crypto";
import { Queue, Worker } from "bullmq";
import express from "express";
import Redis from "ioredis";
import pg from "pg";

const FIXED = process.env.FIXED === "1";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const connection = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null }).on("error", console.error);
const mails = new Queue("mails", { connection }).on("error", console.error);

async function sendMail({ data }) {
  const answer = await fetch("https://api.mail.example/messages", {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ to: data.email, text: `Join us at https://teams.example/join/${data.id}` }),
  });
  if (!answer.ok) throw new Error(`The mail provider answered ${answer.status}`);
  await pool.query("UPDATE invitations SET mailed_at = now() WHERE id = $1", [data.id]);
}
new Worker("mails", sendMail, { connection }).on("error", console.error);

async function transaction(work) {
  const db = await pool.connect();
  try {
    await db.query("BEGIN");
    const result = await work(db);
    await db.query("COMMIT");
    return result;
  } catch (error) {
    await db.query("ROLLBACK");
    throw error;
  } finally {
    db.release();
  }
}

const app = express().use(express.json());

app.post("/teams", async (req, res) => {
  const { rows } = await pool.query("INSERT INTO teams (name) VALUES ($1) RETURNING *", [req.body.name]);
  res.status(201).json(rows[0]);
});

app.post("/teams/:team/invitations", async (req, res) => {
  const { team } = req.params;
  const email = req.body.email.toLowerCase();
  const id = await transaction(async (db) => {
    if (FIXED) await db.query("SELECT pg_advisory_xact_lock($1, hashtext($2))", [team, email]);
    const known = await db.query("SELECT 1 FROM invitations WHERE team_id = $1 AND email = $2", [team, email]); // race: check
    if (known.rowCount > 0) return undefined;
    const id = randomUUID();
    await db.query("INSERT INTO invitations (id, team_id, email) VALUES ($1, $2, $3)", [id, team, email]); // race: write
    return id;
  });
  if (id === undefined) return res.status(409).json({ error: "already invited" });
  await mails.add("invitation", { id, email }, { attempts: 3 });
  res.status(201).json({ id, email });
});

app.post("/invitations/:id/accept", async (req, res) => {
  const { rows } = await pool.query(
    "UPDATE invitations SET accepted_at = now() WHERE id = $1 AND accepted_at IS NULL RETURNING team_id",
    [req.params.id],
  );
  if (rows.length === 0) return res.sendStatus(410);
  res.json({ team: rows[0].team_id });
});

app.get("/teams/:team/invitations", async (req, res) => {
  const { rows } = await pool.query(
    "SELECT email, accepted_at IS NOT NULL AS accepted FROM invitations WHERE team_id = $1 ORDER BY email",
    [req.params.team],
  );
  res.json(rows);
});

app.listen(3000);
