import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const queue = []; // In memory: a kill loses acknowledged orders.
createServer(async (request, response) => {
  queue.push((await json(request)).id);
  response.writeHead(201).end();
}).listen(3000);

for (;;) {
  await sleep(3_000);
  while (queue.length > 0) {
    try {
      // No idempotency key: a lost answer charges the order again.
      const body = JSON.stringify({ order: queue[0] });
      const headers = { "content-type": "application/json" };
      const response = await fetch("http://pay/charges", {
        method: "POST",
        headers,
        body,
        signal: AbortSignal.timeout(1_000),
      });
      await response.text();
      if (!response.ok) break;
      queue.shift();
    } catch {
      break;
    }
  }
}
