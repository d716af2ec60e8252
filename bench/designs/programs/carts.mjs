// Express keeps carts as sets in Redis, and takes forms. The mistake: it answers first, and writes a batch each second.
import express from "express";
import { hasMistake } from "./parts.mjs";
import { connectRedis } from "./redis.mjs";

const redis = connectRedis();
const pending = [];
if (hasMistake) setInterval(() => pending.splice(0).forEach((entry) => redis.sadd(...entry).catch(() => {})), 1_000);

express()
  .use(express.urlencoded())
  .post("/carts/:cart/items", async ({ params, body }, response) => {
    if (hasMistake) pending.push([params.cart, body.sku]);
    else await redis.sadd(params.cart, body.sku);
    response.sendStatus(204);
  })
  .get("/carts/:cart", async ({ params }, response) =>
    response.json({ items: (await redis.smembers(params.cart)).sort() }),
  )
  .use((_error, _request, response, _next) => response.sendStatus(503))
  .listen(80);
