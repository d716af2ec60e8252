// Only new orders need the backend. The price list has a fallback, and an unknown order gets a 404.
import { createServer } from "node:http";

const orders = new Set();
const ask = (path, method) =>
  fetch(`http://backend${path}`, { method }).then(
    ({ ok }) => ok,
    () => false,
  );

async function answer({ method, url }) {
  if (url === "/prices") return (await ask("/prices", "GET")) || process.env.FALLBACK !== "no" ? 200 : 503;
  if (method !== "POST") return orders.has(url) ? 200 : 404;
  if (!(await ask("/orders", "POST"))) return 503;
  orders.add(url);
  return 200;
}

createServer(async (request, response) => {
  const id = request.url.split("/").at(-1);
  response.writeHead(await answer(request), { "content-type": "application/json" }).end(JSON.stringify({ id }));
}).listen(80);
