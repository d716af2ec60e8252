// A correct service: an order takes one item from the stock, and repeating it changes nothing. `STORE` names the file of its server.
import { createServer } from "node:http";

/** Below the time for which a client waits, so that every request is answered. */
const DEADLINE_MS = 3_000;
const store = await import(`./stores/${process.env.STORE}.mjs`);

async function handle({ method, url }) {
  const id = /^\/orders\/([\w-]+)$/.exec(url)?.[1];
  if (id === undefined || method !== "PUT") return { status: 200, body: { left: await store.readStock() } };
  await store.order(id);
  return { status: 200, body: { id } };
}

const server = createServer(async (request, response) => {
  const unavailable = { status: 503, body: {} };
  let timer;
  const deadline = new Promise((resolve) => (timer = setTimeout(resolve, DEADLINE_MS, unavailable)));
  const { status, body } = await Promise.race([handle(request).catch(() => unavailable), deadline]);
  clearTimeout(timer);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(3000);

process.on("SIGTERM", () => server.close(() => process.exit(0)));
