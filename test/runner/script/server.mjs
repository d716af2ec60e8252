// A service for scripts. It starts slowly, and echoes its requests.
import { channel } from "node:diagnostics_channel";
import { createServer } from "node:http";
import { hostname } from "node:os";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";

Array.prototype.ownToNodes = true;
await sleep(300);

createServer(async (request, response) => {
  const body = await buffer(request);
  const { pathname, searchParams } = new URL(request.url, "http://any");
  await sleep(Number(searchParams.get("wait")));
  if (pathname === "/crash") throw new Error("The handler broke.");
  if (pathname === "/spin") for (;;);
  if (pathname === "/moved") return response.writeHead(302, { location: "/name" }).end();
  if (pathname === "/empty") return response.writeHead(204).end();
  if (pathname === "/bytes") return response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync(body));
  const { method, headers } = request;
  response.setHeader("set-cookie", ["a=1", "b=2"]);
  response.end(
    JSON.stringify({ host: hostname(), now: Date.now(), method, type: headers["content-type"], body: `${body}` }),
  );
}).listen(80);

channel("faultline").publish({ state: "phase", value: "serving" });
