// A shop that keeps orders in Redis, and charges them at a payment provider.
import { randomUUID } from "node:crypto";
import express from "express";
import { Redis } from "ioredis";

export function startShop({ paymentHeaders }) {
  const redis = new Redis(process.env.REDIS_URL ?? "redis://localhost:6379");
  redis.on("error", (error) => console.error(error.message));
  const app = express().use(express.json());

  app.post("/orders", async (request, response) => {
    const id = randomUUID();
    await redis.multi().hset(`order:${id}`, request.body).sadd("unpaid", id).exec();
    response.status(201).json({ id });
  });

  app.post("/orders/:id/pay", async ({ params: { id } }, response) => {
    const order = await redis.hgetall(`order:${id}`);
    if (order.item === undefined) return response.sendStatus(404);
    if (order.charge !== undefined) return response.json({ charge: order.charge });
    const answer = await fetch("https://api.payments.example/charges", {
      method: "POST",
      headers: { "content-type": "application/json", ...paymentHeaders(id) },
      body: JSON.stringify({ order: id, amount: 300 * order.count }),
    }).catch(() => undefined);
    if (!answer?.ok) return response.status(502).json({ error: "the payment failed; try again" });
    const charge = await answer.json();
    await redis.multi().hset(`order:${id}`, "charge", charge.id).srem("unpaid", id).exec();
    response.json({ charge: charge.id });
  });

  // Orders that neither wait for their payment nor have one.
  app.get("/lost", async (_request, response) => {
    const lost = [];
    for (const key of await redis.keys("order:*"))
      if (!(await redis.hexists(key, "charge")) && !(await redis.sismember("unpaid", key.slice(6)))) lost.push(key);
    response.json(lost);
  });
  app.listen(3000);
}
