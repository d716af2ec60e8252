// Acknowledges each order, and then charges it.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const { PAY, BUG, SCALE } = process.env;

async function charge(id) {
  const headers = BUG === "no-key" ? {} : { "idempotency-key": id };
  for (;;) {
    const signal = AbortSignal.timeout(500 * Number(SCALE));
    const request = { method: "POST", headers, body: JSON.stringify({ order: id }), signal };
    const answer = await fetch(`http://${PAY}/charges`, request).catch(() => undefined);
    await answer?.text().catch(() => {});
    if (answer?.ok || BUG === "no-retry") return;
    await sleep(300 * Number(SCALE));
  }
}

createServer(async (request, response) => {
  const { id } = await json(request).catch(() => ({}));
  response.writeHead(201).end();
  if (id !== undefined) await charge(id);
}).listen(80);
