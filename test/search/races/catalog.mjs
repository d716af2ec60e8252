// Products behind a cache. A reader can fill the cache with a price that a writer has just replaced and evicted.
import express from "express";
import Redis from "ioredis";
import pg from "pg";

const FIXED = process.env.FIXED === "1";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const redis = new Redis(process.env.REDIS_URL).on("error", console.error);
const app = express().use(express.json());

/** Reads a product and caches it. In the fixed version, a writer waits until the cache is filled. */
async function loadProduct(id) {
  const db = await pool.connect();
  try {
    await db.query("BEGIN");
    const select = `SELECT id, name, cents, updated_at FROM products WHERE id = $1 ${FIXED ? "FOR SHARE" : ""}`;
    const [product] = (await db.query(select, [id])).rows; // race: check
    if (product !== undefined) await redis.set(`product:${id}`, JSON.stringify(product), "EX", 3600); // race: write
    await db.query("COMMIT");
    return product;
  } catch (error) {
    await db.query("ROLLBACK");
    throw error;
  } finally {
    db.release();
  }
}

app.post("/products", async (req, res) => {
  const { name, cents } = req.body;
  const { rows } = await pool.query("INSERT INTO products (name, cents) VALUES ($1, $2) RETURNING *", [name, cents]);
  res.status(201).location(`/products/${rows[0].id}`).json(rows[0]);
});

app.get("/products", async (req, res) => {
  const { rows } = await pool.query("SELECT id, name, cents FROM products ORDER BY name, id LIMIT 50");
  res.json(rows);
});

app.get("/products/:id", async (req, res) => {
  const { id } = req.params;
  const cached = await redis.get(`product:${id}`);
  const product = cached === null ? await loadProduct(id) : JSON.parse(cached);
  if (product === undefined) return res.sendStatus(404);
  await redis.zincrby("views", 1, id);
  res.json(product);
});

app.put("/products/:id/price", async (req, res) => {
  const { rowCount } = await pool.query(
    `WITH changed AS (UPDATE products SET cents = $2, updated_at = now() WHERE id = $1 RETURNING id, cents)
     INSERT INTO price_history (product_id, cents) SELECT id, cents FROM changed`,
    [req.params.id, req.body.cents],
  );
  if (rowCount === 0) return res.sendStatus(404);
  await redis.del(`product:${req.params.id}`);
  res.sendStatus(204);
});

app.get("/popular", async (req, res) => {
  res.json((await redis.zrevrange("views", 0, 9)).map(Number));
});

app.listen(3000);
