// A transactional outbox. The API stores an order with its message, a relay adds that to a Redis stream and marks it as sent, and a
// consumer inserts a shipment. If the relay loses Redis's answer, it adds the message again.
const { randomUUID } = require("node:crypto");
const { createServer } = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");
const Redis = require("ioredis");
const { Pool } = require("pg");

const [, , mode] = process.argv;
const isGuarded = mode !== "unguarded";
let orders = 0;
const db = new Pool({ host: "db", user: "postgres" }).on("error", () => {});
const redis = new Redis({ host: "bus", autoResendUnfulfilledCommands: false, commandTimeout: 500 }).on(
  "error",
  () => {},
);

async function relay() {
  for (const { id } of (await db.query("SELECT id FROM outbox WHERE NOT sent")).rows) {
    await redis.xadd("orders", "*", "order", id);
    await db.query("UPDATE outbox SET sent = true WHERE id = $1", [id]);
  }
}

let last = "0";
async function consume() {
  const [[, entries] = ["", []]] = (await redis.xread("STREAMS", "orders", last)) ?? [];
  for (const [position, [, order]] of entries) {
    await db.query(`INSERT INTO shipments (id) VALUES ($1)${isGuarded ? " ON CONFLICT DO NOTHING" : ""}`, [
      mode === "numbered" ? order.split("-")[1] : order,
    ]);
    last = position;
  }
}

async function repeat(work) {
  for (;;) await Promise.allSettled([work(), sleep(250)]);
}

db.query(
  `CREATE TABLE outbox (id text, sent bool); CREATE TABLE shipments (id text${isGuarded ? " UNIQUE" : ""})`,
).then(() => {
  repeat(relay);
  repeat(consume);
  createServer(async (_, response) => {
    const id = mode === "numbered" ? `book-${++orders}` : randomUUID();
    await db.query("INSERT INTO outbox (id, sent) VALUES ($1, false)", [id]);
    response.writeHead(202).end(JSON.stringify({ id }));
  }).listen(80);
});
