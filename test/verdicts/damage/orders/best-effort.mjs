import { createServer } from "node:http";
import { json } from "node:stream/consumers";
const post = (url, body, headers) =>
  fetch(url, {
    method: "POST",
    body: JSON.stringify(body),
    headers: { "content-type": "application/json", ...headers },
    signal: AbortSignal.timeout(1_000),
  }).then(
    async (r) => (await r.text(), r.ok),
    () => false,
  );
createServer(async (request, response) => {
  const { id } = await json(request);
  const isPaid = await post("http://pay/charges", { order: id }, { "idempotency-key": id });
  if (isPaid) void post("http://stats/events", { order: id }); // Best effort, on purpose.
  response.writeHead(isPaid ? 201 : 503).end();
}).listen(3000);
