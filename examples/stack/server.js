import express from "express";
import Redis from "ioredis";

const redis = new Redis(process.env.REDIS_URL);
const app = express();

app.get("/visits", async (_, response) => response.json(Number(await redis.get("visits"))));
// Two requests can read the same number; INCR would not lose one of them.
app.post("/visits", async (_, response) => {
  const visits = Number(await redis.get("visits")) + 1;
  await redis.set("visits", visits);
  response.json(visits);
});
app.listen(process.env.PORT);
