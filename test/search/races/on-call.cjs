// A rota with an audit log, in which one engineer must stay on call. Two who leave at once each count on the other.
const { randomUUID } = require("node:crypto");
const Fastify = require("fastify");
const { Pool } = require("pg");

const FIXED = process.env.FIXED === "1";
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const app = Fastify({ genReqId: () => randomUUID() });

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

function audit(db, request, action) {
  const values = [request.id, request.engineer.id, action, new Date()];
  return db.query("INSERT INTO audit_log (request_id, engineer_id, action, at) VALUES ($1, $2, $3, $4)", values);
}

app.decorateRequest("engineer", null);
app.addHook("preHandler", async (request, reply) => {
  const { rows } = await pool.query(
    "UPDATE engineers SET last_seen_at = now() WHERE api_key = $1 RETURNING id, rota_id",
    [request.headers["x-api-key"]],
  );
  if (rows.length === 0) return reply.code(401).send({ error: "unknown key" });
  request.engineer = rows[0];
});

app.post("/shift/start", async (request) => {
  await transaction(async (db) => {
    const { rowCount } = await db.query(
      "INSERT INTO shifts (engineer_id, rota_id) VALUES ($1, $2) ON CONFLICT DO NOTHING",
      [request.engineer.id, request.engineer.rota_id],
    );
    if (rowCount > 0) await audit(db, request, "shift.start");
  });
  return { onCall: true };
});

app.post("/shift/end", async (request, reply) => {
  const { id, rota_id: rota } = request.engineer;
  const hasLeft = await transaction(async (db) => {
    if (FIXED) await db.query("SELECT 1 FROM rotas WHERE id = $1 FOR UPDATE", [rota]);
    const others = await db.query("SELECT 1 FROM shifts WHERE rota_id = $1 AND engineer_id <> $2", [rota, id]); // race: check
    if (others.rowCount === 0) return false;
    const { rowCount } = await db.query("DELETE FROM shifts WHERE engineer_id = $1", [id]); // race: write
    if (rowCount > 0) await audit(db, request, "shift.end");
    return true;
  });
  return hasLeft ? { onCall: false } : reply.code(409).send({ error: "nobody else is on call" });
});

app.get("/rota", async (request) => {
  const { rows } = await pool.query(
    "SELECT name, since FROM shifts s JOIN engineers e ON e.id = engineer_id WHERE s.rota_id = $1 ORDER BY name",
    [request.engineer.rota_id],
  );
  return rows;
});

app.get("/audit", async () => (await pool.query("SELECT * FROM audit_log ORDER BY id DESC LIMIT 20")).rows);

app.listen({ host: "0.0.0.0", port: 3000 });
