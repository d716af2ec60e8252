import express from "express";
import pg from "pg";

export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL ?? "postgres://postgres@localhost/shop" });
db.on("error", (error) => console.error(error.message));
export const app = express().use(express.json());

app.post("/customers", async ({ body }, response) => {
  const sql = "INSERT INTO customers (name) VALUES ($1) ON CONFLICT DO NOTHING RETURNING id, token";
  const [customer] = (await db.query(sql, [body.name])).rows;
  response.status(customer === undefined ? 409 : 201).json(customer);
});

async function signedIn(request, response, next) {
  const token = request.get("Authorization")?.replace("Bearer ", "");
  [request.customer] = (await db.query("SELECT id, name, credit FROM customers WHERE token::text = $1", [token])).rows;
  if (request.customer === undefined) return response.sendStatus(401);
  next();
}

app.get("/me", signedIn, ({ customer }, response) => response.json(customer));

app.post("/coupons/:code/redeem", signedIn, async ({ params: { code }, customer }, response) => {
  const [coupon] = (await db.query("SELECT amount FROM coupons WHERE code = $1 AND NOT used", [code])).rows;
  if (coupon === undefined) return response.sendStatus(409);
  await db.query("UPDATE coupons SET used = true WHERE code = $1", [code]);
  await db.query("UPDATE customers SET credit = credit + $1 WHERE id = $2", [coupon.amount, customer.id]);
  response.sendStatus(200);
});
