import { createServer } from "node:http";
import { bench, call, config, isBenched } from "./parts.mjs";

const { shape, hosts, isSerial } = config;
let turn = 0;

async function takeOrder() {
  // The answer is as good without the cache.
  if (shape === "api-fallback" && !isBenched("side") && !(await call("side", "/cache", { method: "GET" })))
    bench("side");
  const host = hosts[turn++ % hosts.length];
  if (isBenched(host)) return false;
  const isGood = await call(host, "/rows", { isBlocking: isSerial });
  if (!isGood) bench(host);
  return isGood;
}

createServer(async (request, response) => {
  const begunAt = Date.now();
  request.resume();
  response.writeHead((await takeOrder()) ? 200 : 503).end();
  if (Date.now() - begunAt > 50) console.log(`answered ${Date.now() - begunAt}`);
}).listen(80, () => console.log("started"));
