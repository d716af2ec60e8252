import { setTimeout as sleep } from "node:timers/promises";
import express from "express";

export const app = express().use(express.json());

app.get("/health", (_request, response) => response.sendStatus(app.locals.isStopping ? 503 : 200));

app.post("/quotes", async (request, response) => {
  await sleep(150);
  response.json({ price: 300 * request.body.count });
});
