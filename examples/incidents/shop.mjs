import { createServer } from "node:http";

async function charge(order) {
  for (let attempt = 1; attempt <= 2; attempt++) {
    try {
      const headers = { "content-type": "application/json" };
      const options = { method: "POST", headers, body: JSON.stringify({ order }), signal: AbortSignal.timeout(500) };
      const response = await fetch("http://pay/charges", options);
      await response.text();
      if (response.ok) return true;
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
  return false;
}

createServer(async (request, response) => {
  response.writeHead((await charge(request.url.split("/").at(-1))) ? 201 : 503).end();
})
  .on("error", (error) => console.error(error))
  .listen(80);
