// Accepts orders into its memory, and charges them later. A kill loses the waiting orders, and a retry may charge an order twice.
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { call, config } from "./parts.mjs";

const waiting = [];

async function charge(order) {
  const isGood = await call("store", "/charges", { body: { order } });
  if (!isGood && config.retries) waiting.push(order);
}

setInterval(() => waiting.splice(0).forEach((order) => void charge(order)), config.flush);
createServer((request, response) => {
  const order = randomUUID();
  request.resume();
  waiting.push(order);
  console.log(`accepted ${order}`);
  response.setHeader("content-type", "application/json").end(JSON.stringify({ order }));
}).listen(80, () => console.log("started"));
