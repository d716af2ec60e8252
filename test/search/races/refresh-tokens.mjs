// Sign-in with tokens in Redis. A refresh token is valid once, but it is read first and deleted later.
import { createHash, randomBytes } from "node:crypto";
import express from "express";
import Redis from "ioredis";
import pg from "pg";

const FIXED = process.env.FIXED === "1";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const redis = new Redis(process.env.REDIS_URL).on("error", console.error);
const app = express().use(express.json());

const hash = (text) => createHash("sha256").update(text).digest("hex");

async function issueTokens(userId, grant) {
  const access = randomBytes(24).toString("base64url");
  const refresh = randomBytes(32).toString("base64url");
  const session = JSON.stringify({ userId, issuedAt: Date.now() });
  await redis
    .multi()
    .set(`access:${hash(access)}`, session, "EX", 900)
    .set(`refresh:${hash(refresh)}`, session, "EX", 30 * 86_400)
    .exec();
  await pool.query("INSERT INTO sign_ins (user_id, grant_type) VALUES ($1, $2)", [userId, grant]);
  return { access, refresh, expiresAt: new Date(Date.now() + 900_000) };
}

async function authenticate(req, res, next) {
  const session = await redis.get(`access:${hash(req.headers.authorization?.replace("Bearer ", "") ?? "")}`);
  if (session === null) return res.status(401).json({ error: "invalid_token" });
  req.userId = JSON.parse(session).userId;
  next();
}

app.post("/users", async (req, res) => {
  const { email, password } = req.body;
  const salt = randomBytes(8).toString("hex");
  const { rows } = await pool.query(
    "INSERT INTO users (email, salt, password_hash) VALUES ($1, $2, $3) ON CONFLICT (email) DO NOTHING RETURNING id",
    [email, salt, hash(salt + password)],
  );
  if (rows.length === 0) return res.status(409).json({ error: "email_taken" });
  await fetch("https://api.mail.example/messages", {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ to: email, template: "welcome" }),
  });
  res.status(201).json(rows[0]);
});

app.post("/login", async (req, res) => {
  const [user] = (await pool.query("SELECT * FROM users WHERE email = $1", [req.body.email])).rows;
  if (user === undefined || user.password_hash !== hash(user.salt + req.body.password))
    return res.status(401).json({ error: "invalid_grant" });
  res.json(await issueTokens(user.id, "password"));
});

app.post("/refresh", async (req, res) => {
  const key = `refresh:${hash(req.body.refresh)}`;
  const session = await redis.get(key); // race: check
  if (session === null) return res.status(401).json({ error: "invalid_grant" });
  const { userId } = JSON.parse(session);
  const { rowCount } = await pool.query("SELECT 1 FROM users WHERE id = $1 AND NOT is_blocked", [userId]);
  const deleted = await redis.del(key); // race: write
  if (rowCount === 0 || (FIXED && deleted === 0)) return res.status(401).json({ error: "invalid_grant" });
  res.json(await issueTokens(userId, "refresh"));
});

app.get("/me", authenticate, async (req, res) => {
  const { rows } = await pool.query("SELECT id, email, created_at FROM users WHERE id = $1", [req.userId]);
  res.json(rows[0]);
});

app.post("/logout", authenticate, async (req, res) => {
  await redis.del(`refresh:${hash(req.body.refresh)}`);
  res.sendStatus(204);
});

app.listen(3000);
