import { createServer } from "node:http";
createServer(async (request, response) => {
  if (request.url !== "/orders") return response.writeHead(404).end();
  try {
    const answer = await fetch(`http://${process.env.PAY}/charges`, {
      method: "POST",
      signal: AbortSignal.timeout(1000),
    });
    await answer.text();
    response.writeHead(answer.ok ? 201 : 502).end();
  } catch {
    response.writeHead(500).end();
  }
}).listen(3000);
